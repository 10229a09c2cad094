/** Resolves a preset into an ordinary schedule whose faults begin while the system works. */

import { Digest } from '../../model/data/digest.ts';
import { type Random, shuffled } from '../../model/data/random-choice.ts';
import type { NodeId } from '../../model/machine/effects.ts';
import type { Fault, PartitionShape, Schedule } from '../../model/situation/faults.ts';
import type { Instance } from '../../model/system/instance.ts';
import type { AnySystem } from '../../model/system/system.ts';
import { failingNodes } from '../faults/failing-nodes.ts';
import { linksOfShape } from '../faults/partitions.ts';
import { type PresetSettings, presetSchedule, presetSettings } from '../faults/presets.ts';
import { createStreams } from '../kernel/random.ts';
import { toMicroseconds } from '../kernel/sampling.ts';
import type { RunOptions } from '../options.ts';
import { preparedFor, prepareSystem } from '../prepared.ts';
import { scenarioOf, workloadOf } from '../run-settings.ts';
import { clientsAmong } from '../topology/roles.ts';
import { type Rehearsal, rehearse, type WorkEvent } from './rehearsal.ts';
import { drawTarget, isDuring, type Target } from './target.ts';

/** The shares of the runs whose faults stay at the start, and that aim at any work, also between requests. */
const shares = { start: 0.05, anyWork: 0.15 };
/** The other runs aim at one of so many first requests. */
const maxRequests = 10;

/**
 * The faults and settings that a preset adds to the run with these options. The length of an outage does not depend on
 * the system's timeouts, since a sweep of a timeout would then compare different outages.
 */
export function resolvePreset(
  system: AnySystem,
  name: string,
  options: RunOptions,
): PresetSettings & { readonly faults: Schedule } {
  const { seed } = options;
  const scenario = scenarioOf(system, options.scenario, options.parameters)?.scenario;
  const declared = prepareSystem(system, { ...scenario?.parameters, ...options.parameters });
  const prepared = preparedFor(declared, workloadOf(scenario, options));
  const { instance } = prepared;
  let faults = presetSchedule(instance, name, seed);
  // Each of its faults is optional, so it can draw none.
  for (let again = 1; name === 'chaos' && faults.length === 0; again++)
    faults = presetSchedule(instance, name, `${seed}/${again}`);
  const [first = faults[0]] = faults
    .filter((fault) => !isBackground(fault))
    .sort((a, b) => (a.atMs ?? 0) - (b.atMs ?? 0));
  if (name === 'swarm' || first === undefined)
    return { ...presetSettings(instance, name, seed), faults };
  const random = createStreams(seed, new Digest()).stream('aim', name);
  // Many systems have no primary at the start.
  const phase = name === 'primaries' ? 1 : random();
  if (phase < shares.start) return { faults };
  const isInRequest = phase >= shares.start + shares.anyWork;
  const index = Math.floor(random() * maxRequests);
  const rehearsal = rehearse(prepared, options, isInRequest ? index + 1 : maxRequests);
  const { requests } = rehearsal;
  const request = isInRequest ? requests[index % requests.length] : undefined;
  const target = drawTarget(instance, first, rehearsal, request, random);
  if (target === undefined) return { faults };
  const aim = { instance, rehearsal, first, target, random };
  return { faults: retargeted(retimed(faults, aim), aim) };
}

interface Aim {
  readonly instance: Instance;
  readonly rehearsal: Rehearsal;
  /** The fault that must disturb the target. */
  readonly first: Fault;
  readonly target: Target;
  readonly random: Random;
}

const backgroundMs = 1000;

/** Whether the fault is a condition of a whole second, such as message loss, rather than an incident. */
const isBackground = (fault: Fault): boolean =>
  fault.atMs === 0 && 'forMs' in fault && fault.forMs === backgroundMs;

/** Incidents keep their lengths and distances, and the first begins just before the target. */
function retimed(faults: Schedule, { instance, rehearsal, first, target, random }: Aim): Schedule {
  const { atUs, afterUs } = target.event;
  const lengthUs = toMicroseconds(('forMs' in first ? first.forMs : undefined) ?? backgroundMs);
  const leadUs = Math.floor(random() * Math.min(atUs - afterUs, lengthUs / 2));
  // A disk lies until its node crashes, which must be after the write.
  const endUs =
    (
      rehearsal.requests.find((request) => isDuring(request, target.event)) ??
      rehearsal.events.at(-1)
    )?.atUs ?? atUs;
  const shiftUs =
    first.fault === 'lost-force'
      ? atUs + 1 + Math.floor(random() * (endUs - atUs)) - lengthUs
      : atUs - leadUs - toMicroseconds(first.atMs ?? 0);
  // A fault during the preparation of real services would postpone all others.
  const readyUs = (instance.system.execution && rehearsal.events[0]?.atUs) ?? 0;
  const period = (fromUs: number, untilUs: number) => ({
    atMs: fromUs / 1000,
    forMs: (untilUs - fromUs) / 1000,
  });
  return faults.map((fault) => {
    if (isBackground(fault))
      return { ...fault, ...period(...backgroundPeriod(rehearsal, target.event, readyUs)) };
    if (fault.fault === 'lost-force') return { ...fault, ...period(readyUs, shiftUs + lengthUs) };
    return { ...fault, atMs: (toMicroseconds(fault.atMs ?? 0) + shiftUs) / 1000 };
  });
}

/** A second around the event, or longer if its request is. It begins with a request, if there is one. */
function backgroundPeriod({ requests }: Rehearsal, event: WorkEvent, readyUs: number) {
  const lengthUs = toMicroseconds(backgroundMs);
  const earliestUs = Math.min(event.afterUs, event.atUs - lengthUs / 2);
  const starts = requests
    .filter(({ startedUs, atUs }) => startedUs < event.atUs && atUs >= event.atUs - lengthUs / 2)
    .map(({ startedUs }) => startedUs);
  const fromUs = starts.length > 0 ? Math.min(...starts) : Math.max(readyUs, earliestUs);
  const { atUs } = requests.find((request) => isDuring(request, event)) ?? event;
  return [fromUs, Math.max(fromUs + lengthUs, atUs + 1)] as const;
}

/** The node of the first fault and the target change places. Further faults of a client node go to the target too. */
function retargeted(faults: Schedule, aim: Aim): Schedule {
  const { instance, rehearsal, first, target } = aim;
  const drawn =
    'node' in first ? first.node : 'groups' in first ? first.groups?.[0]?.[0] : undefined;
  const clients = clientsAmong(instance, rehearsal);
  const hasOneNode = faults.some(({ fault }) => fault === 'lost-force' || fault === 'read-error');
  const swapped = (id: NodeId): NodeId =>
    id === drawn ? target.node : id === target.node ? (drawn ?? id) : id;
  return faults.map((fault) => {
    if ('node' in fault) {
      const node =
        hasOneNode || clients.includes(swapped(fault.node)) ? target.node : swapped(fault.node);
      const mayFail = fault.fault !== 'crash' || failingNodes(instance).includes(node);
      return mayFail ? { ...fault, node } : fault;
    }
    if (fault.fault !== 'partition' && fault.fault !== 'hold') return fault;
    const { groups, shape } = fault;
    if (groups !== undefined) return { ...fault, groups: groups.map((ids) => ids.map(swapped)) };
    if (shape === undefined || shape === 'primaries') return fault;
    return { ...fault, nodes: cuttingOrder(shape, aim) };
  });
}

/** A random order of the nodes in which the shape cuts the link of the target, if it cuts any. */
function cuttingOrder(shape: PartitionShape, { instance, target, random }: Aim): readonly NodeId[] {
  const ids = instance.nodes.map(({ id }) => id);
  const order = [...shuffled(ids, random)];
  const links = linksOfShape(instance, shape, order);
  const places = links[Math.floor(random() * links.length)]?.map((id) => order.indexOf(id)) ?? [];
  for (const [end, place] of places.entries()) {
    const id = end === 0 ? target.event.from : target.event.node;
    order[order.indexOf(id)] = order[place] as NodeId;
    order[place] = id;
  }
  return order;
}
