/** Picks the event of a rehearsal, and the node, at which a fault is aimed. */

import type { Random } from '../../model/data/random-choice.ts';
import type { NodeId } from '../../model/machine/effects.ts';
import type { Fault } from '../../model/situation/faults.ts';
import type { Instance } from '../../model/system/instance.ts';
import { failingNodes } from '../faults/failing-nodes.ts';
import type { RequestObservation } from '../metrics/requests.ts';
import { clientsAmong } from '../topology/roles.ts';
import type { Rehearsal, WorkEvent } from './rehearsal.ts';

export interface Target {
  readonly event: WorkEvent;
  readonly node: NodeId;
}

/** The shares of the faults that are aimed at a client, and of the others that are aimed at a leader. */
const shares = { client: 0.1, leader: 0.5 };

/** Prefers an event during `request`, if one is given. Undefined if the system has done nothing. */
export function drawTarget(
  instance: Instance,
  fault: Fault,
  rehearsal: Rehearsal,
  request: RequestObservation | undefined,
  random: Random,
): Target | undefined {
  const { events, requests } = rehearsal;
  const crashable = ['crash', 'lost-force'].includes(fault.fault) && failingNodes(instance);
  let targets: readonly Target[] = events
    .flatMap((event) => [event.node, event.from].map((node) => ({ event, node })))
    .filter(({ node }) => !crashable || crashable.includes(node));
  const prefer = (isPreferred: (target: Target) => boolean): void => {
    const preferred = targets.filter(isPreferred);
    if (preferred.length > 0) targets = preferred;
  };
  const drawBy = (keyOf: (target: Target) => string): void => {
    const keys = [...new Set(targets.map(keyOf))].sort();
    const key = keys[Math.floor(random() * keys.length)];
    prefer((target) => keyOf(target) === key);
  };
  const clients = clientsAmong(instance, rehearsal);
  const [isForClient, isForLeader] = [random() < shares.client, random() < shares.leader];
  prefer((target) => disturbs(fault, target));
  if (fault.fault === 'crash' && fault.loseDisk === true) {
    // The loss of an empty disk is an ordinary crash.
    const writes = events.filter(({ type }) => type === 'durable').reverse();
    const firstWriteUs = new Map(writes.map(({ node, atUs }) => [node, atUs]));
    prefer(({ event, node }) => event.atUs > (firstWriteUs.get(node) ?? Infinity));
  }
  prefer(({ node }) => clients.includes(node) === isForClient);
  if (request !== undefined) {
    prefer(({ event }) => requests.some((other) => isDuring(other, event)));
    prefer(({ event }) => event.leaders.length > 0);
    prefer(({ event }) => isDuring(request, event));
  }
  if (isForLeader) prefer(({ event, node }) => event.leaders.includes(node));
  // Each node and type of message has the same chance, or heartbeats and polls would attract most faults.
  drawBy(({ node }) => instance.system.pairedWith?.streamName(node) ?? node);
  drawBy(({ event }) => event.name);
  // Without requests, late repetitions are mostly those of an idle system.
  const place = random();
  return targets[
    Math.floor((requests.length > 0 ? place : place * place * place) * targets.length)
  ];
}

export const isDuring = ({ startedUs, atUs }: RequestObservation, event: WorkEvent): boolean =>
  startedUs < event.atUs && event.atUs <= atUs;

/** Whether this fault of the node would disturb the event. */
function disturbs(fault: Fault, { event, node }: Target): boolean {
  const crossesLink = event.from !== event.node;
  switch (fault.fault) {
    case 'crash':
      return true;
    case 'pause':
    case 'slow':
      return node === event.node;
    case 'slow-disk':
    case 'failed-write':
    case 'lost-force':
      return event.type === 'durable';
    case 'clock-jump':
      return event.type === 'fire';
    case 'partition':
      if (fault.shape === 'primaries') return crossesLink && event.leaders.includes(node);
      return crossesLink && (fault.direction !== 'out' || node === event.from);
    default:
      return crossesLink;
  }
}
