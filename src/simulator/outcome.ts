/** How a run ended: what its last state shows, and what only the run itself knows. */

import { truthOf } from '../model/data/user-functions.ts';
import type { NodeId } from '../model/machine/effects.ts';
import { crashed } from '../model/node/node-run.ts';
import { viewOf } from '../model/relation/state-view.ts';
import type { Instance } from '../model/system/instance.ts';
import { needsAllNodes } from '../model/system/needs-all-nodes.ts';
import type { Property } from '../model/system/property.ts';
import type { State } from '../model/system/state.ts';
import type { AnySystem } from '../model/system/system.ts';
import type { View } from '../model/system/view.ts';
import type { Unstarted } from './horizon.ts';
import type { Metrics } from './metrics/metrics.ts';
import type { Outcome } from './options.ts';
import { quietMs } from './quiet-time.ts';
import { livenessOf, unfinishedIn } from './unfinished.ts';

export interface Ending {
  readonly outcome: Outcome;
  /** Why the run is blocked, what is stuck, or why nobody can tell how it would go on. */
  readonly reason: string | undefined;
}

/**
 * How the run ended, by its last state. `isSuspended`: nodes were paused, or slow and needed, or messages were held
 * until the end, so that it could not go on, which the last state does not show.
 */
export function endingOf(instance: Instance, end: View, isSuspended = false): Ending {
  const { system } = instance;
  const settled = isSettled(system, end);
  const work = settled === true ? undefined : unfinishedIn(instance, end);
  if (settled !== false && work === undefined) return { outcome: 'recovered', reason: undefined };
  const reason: string | undefined = system.blocked?.(end);
  if (reason !== undefined) return { outcome: 'blocked', reason };
  if (isSuspended) return { outcome: 'blocked', reason: suspendedWords };
  if (work !== undefined && work.waitsFor === undefined)
    return { outcome: 'stuck', reason: work.what };
  if (work !== undefined && system.blocked === undefined)
    return { outcome: 'blocked', reason: `${work.what}: ${work.waitsFor}` };
  const missing = system.blocked === undefined ? needsAllNodes(end) : undefined;
  return missing === undefined
    ? { outcome: 'stuck', reason }
    : { outcome: 'unknown', reason: `${missing}, ${mayItWait}` };
}

const mayItWait =
  'and the system has no `blocked` that says whether it may wait then (needsAllNodes: it may)';

/** Whether nothing is left to wait for; undefined where the system does not say it. */
export function isSettled(system: AnySystem, view: View): boolean | undefined {
  if (system.settled === undefined) return undefined;
  return truthOf(system.settled(view), `settled of "${system.name}"`);
}

/** Whether the system says that it has not settled, or, if it says nothing, a process has unfinished work. */
export function isWaiting(instance: Instance, view: View): boolean {
  return !(isSettled(instance.system, view) ?? unfinishedIn(instance, view) === undefined);
}

const suspendedWords = 'a node is paused or too slow, or messages are held until the end';

/**
 * Whether the system needs nodes that are slow until the end: it would be blocked if they were down. A node that is
 * slower than the timeouts of the others can keep a quorum from forming forever.
 */
export function needsSlowNodes(instance: Instance, end: State, slow: readonly NodeId[]): boolean {
  if (slow.length === 0) return false;
  const indexes = slow.map((id) => instance.node(id).index);
  const nodes = end.nodes.map((one, index) =>
    one.up && indexes.includes(index) ? crashed(one) : one,
  );
  return endingOf(instance, viewOf(instance, { ...end, nodes })).outcome === 'blocked';
}

/** What a simulation knows of its end. */
export interface RunEnd {
  /** Nothing was left that could happen. */
  readonly isOver: boolean;
  readonly isSuspended: boolean;
  /** Virtual time of the end, and of the last fault, loss or operation, in microseconds. */
  readonly now: number;
  readonly disturbedAt: number;
  /** It ended where a property was violated. */
  readonly isCutShort: boolean;
  /** What was planned and lies beyond the horizon. */
  readonly beyond: Unstarted | undefined;
}

/**
 * How a run ended. Its outcome is unknown where something planned lies beyond the horizon, where the last
 * fault or operation came shortly before it, and where a system without `settled` has something open.
 */
export function endingOfRun(instance: Instance, end: View, run: RunEnd, metrics: Metrics): Ending {
  const { system } = instance;
  const shown = endingOf(instance, end, run.isSuspended);
  // Who still waited when the run was ended might have gone on.
  if (run.isCutShort)
    return system.settled === undefined || shown.outcome === 'stuck'
      ? { outcome: 'unknown', reason: 'the run ends at its first violation' }
      : shown;
  if (shown.outcome === 'blocked') return shown;
  if (run.beyond?.isPaused === true) return { outcome: 'blocked', reason: suspendedWords };
  if (run.beyond !== undefined)
    return { outcome: 'unknown', reason: `${horizonWords(run)}, before ${run.beyond.what}` };
  const reason =
    shown.outcome === 'stuck'
      ? unrestAtEnd(instance, run)
      : system.settled === undefined
        ? openAtEnd(instance, end, run, metrics)
        : undefined;
  return reason === undefined ? shown : { outcome: 'unknown', reason };
}

/** A system may need some time after a fault, a loss or a new operation. */
function unrestAtEnd(instance: Instance, run: RunEnd): string | undefined {
  const calmMs = (run.now - run.disturbedAt) / 1000;
  if (run.isOver || calmMs >= quietMs(instance)) return undefined;
  return `${horizonWords(run)}, only ${calmMs} ms after the last fault or operation; a later horizon would tell`;
}

/** What is open at the end of a run whose system does not say when it has settled. */
function openAtEnd(
  instance: Instance,
  end: View,
  run: RunEnd,
  { operations, messages }: Metrics,
): string | undefined {
  const when = run.isOver ? 'nothing more can happen' : horizonWords(run);
  const ended = operations.returned + operations.errors;
  const open = operations.arrived - ended;
  // Machines that mark the end of no operation do not say which are open.
  if (ended > 0 && open > 0)
    return `${when}, and ${open} operation${open === 1 ? ' has' : 's have'} no answer`;
  const goals = (instance.properties as readonly Property[]).filter(
    (one) => one.kind === 'alwaysPossible',
  );
  const missed = goals.find(
    ({ from, premise, goal }) =>
      (from?.(end) ?? true) && (premise?.(end) ?? true) && goal(end) !== true,
  );
  if (missed !== undefined) return `${when}, and "${missed.name}" is not reached`;
  if (run.isSuspended) return suspendedWords;
  // Every operation has ended, and the processes that accept work have none left.
  if (ended > 0 && livenessOf(instance).length > 0) return undefined;
  // Without a goal nobody can tell what a lost message or a node that is down has left undone.
  const isDisturbed = messages.dropped > 0 || end.all.some(({ up }) => !up);
  return run.isOver && (goals.length > 0 || !isDisturbed)
    ? undefined
    : `${when}, and the system does not say when it has settled`;
}

function horizonWords({ now }: RunEnd): string {
  return `the run ended at its horizon of ${now / 1000} ms`;
}
