/** The horizon (time limit) of a run, and what is planned after it. */
import { findProcess, isNodeBlocked } from '../model/node/node.ts';
import { nextOperation } from '../model/relation/node-step.ts';
import type { Fault } from '../model/situation/faults.ts';
import type { PlannedOperation } from '../model/situation/scenario.ts';
import type { Simulation } from './events/simulation.ts';
import type { RunSettings } from './run-settings.ts';

/** A fault or operation that was still pending at the horizon. */
export interface PendingAtHorizon {
  readonly what: string;
  /** Whether the affected node is paused until the end, so that a later horizon would not help. */
  readonly isPaused: boolean;
}

/** A fault or operation with a scheduled time. */
interface PlannedEvent {
  /** A description that completes the sentence "the run ended before ...". */
  readonly what: string;
  readonly atMs: number;
}

/**
 * Extends the default or scenario time limit: if a fault or operation is planned after the limit, the limit is counted
 * from the last such event. Used only if the caller gave no horizon.
 */
export function extendHorizon(settings: RunSettings): RunSettings {
  const last = lastPlanned(settings);
  return last === undefined || last.atMs < settings.horizonMs
    ? settings
    : { ...settings, horizonMs: last.atMs + settings.horizonMs };
}

/**
 * What was pending at the horizon: the last scheduled fault or operation, or else an operation that could have
 * started.
 */
export function beyondHorizon(
  settings: RunSettings,
  { instance, state, pausedNodes: paused, execution }: Simulation,
): PendingAtHorizon | undefined {
  const last = lastPlanned(settings);
  if (last !== undefined && last.atMs > settings.horizonMs)
    return { what: last.what, isPaused: false };
  let unstarted: PendingAtHorizon | undefined;
  for (const [index, node] of state.nodes.entries()) {
    const definition = instance.nodes[index];
    if (definition === undefined || !node.up || isNodeBlocked(node)) continue;
    const isPaused = paused.includes(definition.id);
    for (const [position, { address, stepper }] of definition.processes.entries()) {
      const operation = nextOperation(definition, node, position);
      const running = findProcess(node, address);
      if (
        operation === undefined ||
        !running ||
        !stepper.handles(running.state, operation, execution.readingOf(index))
      )
        continue;
      unstarted = { what: `the operation ${operation.type} of ${address} was started`, isPaused };
      if (!isPaused) return unstarted;
    }
  }
  return unstarted;
}

export function lastPlanned({
  faults,
  operations = [],
  workload = [],
}: RunSettings): PlannedEvent | undefined {
  // After a `heal` no further fault begins.
  const healings = faults.filter(({ fault }) => fault === 'heal').map(({ atMs = 0 }) => atMs);
  const healedMs = Math.min(Number.POSITIVE_INFINITY, ...healings);
  const planned: PlannedEvent[] = [
    ...faults.flatMap(lastStartOf).filter(({ atMs }) => atMs <= healedMs),
    ...plannedOperations(operations),
    ...workload.map(({ fromMs = 0 }, index) => ({
      what: `the beginning of loop ${index + 1} at ${fromMs} ms`,
      atMs: fromMs,
    })),
  ];
  return planned.reduce<PlannedEvent | undefined>(
    (last, event) => (last === undefined || event.atMs > last.atMs ? event : last),
    undefined,
  );
}

/**
 * The start time of the last occurrence of a fault. Empty for a crash that is triggered by a crash point instead of a
 * time.
 */
function lastStartOf(fault: Fault): readonly PlannedEvent[] {
  if ('point' in fault && fault.point !== undefined) return [];
  const { everyMs = 0, times = 1 } = ('repeat' in fault ? fault.repeat : undefined) ?? {};
  const atMs = (fault.atMs ?? 0) + everyMs * (times - 1);
  const nodeSuffix = 'node' in fault ? ` of ${fault.node}` : '';
  return [{ what: `the fault "${fault.fault}"${nodeSuffix} at ${atMs} ms`, atMs }];
}

/**
 * Lists the operations with their start times. For an operation without a time, the earliest start is the sum of the
 * pauses before it.
 */
function plannedOperations(operations: readonly PlannedOperation[]): readonly PlannedEvent[] {
  const lastStartMs = new Map<string, number>();
  return operations.map(({ process, operation: { type }, atMs, afterMs = 0 }) => {
    const earliest = atMs ?? (lastStartMs.get(process) ?? 0) + afterMs;
    lastStartMs.set(process, earliest);
    return { what: `the operation ${type} of ${process} at ${earliest} ms`, atMs: earliest };
  });
}
