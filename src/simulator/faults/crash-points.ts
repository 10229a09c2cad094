/**
 * Crash points, such as "crashes immediately before its second COMMIT". Steps are pure, so each step is dry-run first;
 * its effects show whether and where the crash point lies in the step.
 */
import { type Address, type NodeId, nodeOfAddress } from '../../model/machine/effects.ts';
import type { Executed } from '../../model/node/node.ts';
import type { TraceEntry } from '../../model/relation/trace.ts';
import type {
  CrashFault,
  CrashPoint,
  KillFault,
  NamedPoint,
} from '../../model/situation/faults.ts';

/** The faults that crash a node. */
export type FatalFault = CrashFault | KillFault;

/** Counts down to a crash point on one node. */
export interface CrashCountdown {
  readonly point: CrashPoint;
  /** How many more matching events must occur until the crash, including the one that triggers it. */
  readonly remaining: number;
  /**
   * If the triggering record is written but not yet durable: the number of forced writes that must complete before the
   * crash. Otherwise 0.
   */
  readonly awaitsDurable: number;
}

/** A planned crash with its counter. */
export interface PlannedCrash {
  readonly fault: FatalFault;
  readonly countdown: CrashCountdown;
}

export function planCrash(fault: FatalFault): PlannedCrash {
  const { point } = fault;
  if (point === undefined) throw new Error('invariant broken: the crash has no point');
  return { fault, countdown: { point, remaining: point.nth, awaitsDurable: 0 } };
}

/** Where in a step the node crashes. */
export type CrashPosition =
  /** Before the node receives the message. */
  | { readonly when: 'beforeStep' }
  /** After this number of sends and writes of the step. */
  | { readonly when: 'within'; readonly crashAfter: number }
  /** After the whole step. */
  | { readonly when: 'afterStep' };

/** A dry run of a step, without the crash. */
export interface DryRun {
  /** The type of the message that the step handles, if it handles one. */
  readonly received: string | undefined;
  /** Whether the step counts towards a crash point with `any: 'decision'`. Every step except a restart does. */
  readonly isDecision: boolean;
  /** Whether the step is an immediate choice, which no crash can precede. */
  readonly isImmediate?: boolean;
  readonly effects: readonly Executed[];
  /** The number of sends and writes in the step. */
  readonly points: number;
  /** Forced writes in progress before the step. */
  readonly writesInProgress: number;
}

/** The crash position, if the crash point is in the step, and the countdown after the step. */
export interface CountdownResult {
  readonly position: CrashPosition | undefined;
  readonly next: CrashCountdown;
}

/** Searches a step for the crash point, and advances the countdown. */
export function findCrashPoint(countdown: CrashCountdown, step: DryRun): CountdownResult {
  const { point } = countdown;
  let { remaining, awaitsDurable } = countdown;
  const advance = (position?: CrashPosition): CountdownResult => ({
    position,
    next: { point, remaining, awaitsDurable },
  });
  if (awaitsDurable > 0) {
    for (const { type } of step.effects) {
      if (type !== 'durable' && type !== 'failed') continue;
      awaitsDurable--;
      // The write failed, so the crash point after this record is never reached.
      if (type === 'failed' && awaitsDurable === 0) remaining = Number.POSITIVE_INFINITY;
    }
    if (awaitsDurable > 0 || remaining === Number.POSITIVE_INFINITY) return advance();
    // A crash "after" a forced write happens once the record is durable, but before the effects that waited for it.
    return advance(beforeEffects(step));
  }
  if (countsHandledEvent(point, step) && --remaining === 0) {
    if (point.moment === 'after') return advance({ when: 'afterStep' });
    return advance(step.isImmediate === true ? beforeEffects(step) : { when: 'beforeStep' });
  }
  let effectCount = 0;
  let { writesInProgress } = step;
  for (const effect of step.effects) {
    if (effect.type === 'durable' || effect.type === 'failed') writesInProgress--;
    else if (isForced(effect)) writesInProgress++;
    if (pointName(effect) === undefined) continue;
    if (matchesEffect(point, effect) && --remaining === 0) {
      if (point.moment === 'before') return advance({ when: 'within', crashAfter: effectCount });
      if (isForced(effect)) {
        awaitsDurable = writesInProgress;
        return advance();
      }
      return advance(
        effectCount + 1 < step.points
          ? { when: 'within', crashAfter: effectCount + 1 }
          : { when: 'afterStep' },
      );
    }
    effectCount++;
  }
  return advance();
}

/** The position before the first send or write of a step. */
function beforeEffects({ points }: DryRun): CrashPosition {
  return points > 0 ? { when: 'within', crashAfter: 0 } : { when: 'afterStep' };
}

/** Whether the crash point counts handled events rather than effects. */
function countsHandledEvent(
  { message, any }: CrashPoint,
  { received, isDecision }: DryRun,
): boolean {
  if (any === 'decision') return isDecision;
  if (received === undefined) return false;
  return any === 'receive' || received === message;
}

function matchesEffect({ message, any }: CrashPoint, effect: Executed): boolean {
  if (any === 'send') return effect.type === 'send';
  if (any === 'write') return effect.type === 'write' || effect.type === 'replace';
  return any === undefined && pointName(effect) === message;
}

/** A crash that is due in the current step. */
export interface DueCrash {
  readonly fault: FatalFault;
  readonly position: CrashPosition;
}

/**
 * Finds the first crash that is due in a step, and returns it with the remaining planned crashes. Their countdowns
 * advance by the effects before that crash; crashes with the same crash point happen together. `runStep` dry-runs the
 * step up to a given number of sends and writes.
 */
export function firstCrashIn(
  crashes: readonly PlannedCrash[],
  runStep: (crashAfter: number | undefined) => Pick<DryRun, 'effects' | 'points'>,
  stepInfo: Omit<DryRun, 'effects' | 'points'>,
): { readonly due: DueCrash | undefined; readonly left: readonly PlannedCrash[] } {
  const dryRun = (crashAfter: number | undefined): DryRun => {
    const { effects, points } = runStep(crashAfter);
    const { received, isDecision, isImmediate = false, writesInProgress } = stepInfo;
    return { received, isDecision, isImmediate, writesInProgress, effects, points };
  };
  const fullStep: DryRun = dryRun(undefined);
  let due: DueCrash | undefined;
  for (const { fault, countdown } of crashes) {
    const { position } = findCrashPoint(countdown, fullStep);
    if (position === undefined) continue;
    if (due === undefined || positionRank(position) < positionRank(due.position))
      due = { fault, position };
  }
  const advanceAll = (list: readonly PlannedCrash[], step: DryRun): readonly PlannedCrash[] => {
    const remaining: PlannedCrash[] = [];
    for (const { fault, countdown } of list) {
      const { position, next } = findCrashPoint(countdown, step);
      if (position === undefined) remaining.push({ fault, countdown: next });
    }
    return remaining;
  };
  if (due === undefined) return { due, left: advanceAll(crashes, fullStep) };
  const { position, fault } = due;
  const otherCrashes = crashes.filter((crash) => crash.fault !== fault);
  switch (position.when) {
    case 'beforeStep':
      return { due, left: otherCrashes };
    case 'within':
      return { due, left: advanceAll(otherCrashes, dryRun(position.crashAfter)) };
    case 'afterStep':
      return { due, left: advanceAll(otherCrashes, fullStep) };
  }
}

function positionRank(position: CrashPosition): number {
  if (position.when === 'within') return position.crashAfter;
  return position.when === 'beforeStep' ? -1 : Number.POSITIVE_INFINITY;
}

/**
 * Lists the node's crash points in the order of time: before and after each message and log record. The node's startup
 * has none, because it is not a decision.
 */
export function crashPointsOf(trace: readonly TraceEntry[], node: NodeId): readonly NamedPoint[] {
  const counts = new Map<string, number>();
  const points: NamedPoint[] = [];
  /** Adds the point before the message, and returns the one after it. */
  const begin = (message: string): NamedPoint => {
    const nth = (counts.get(message) ?? 0) + 1;
    counts.set(message, nth);
    points.push({ moment: 'before', nth, message });
    return { moment: 'after', nth, message };
  };
  for (const { decision, effects } of trace) {
    // A message is received once its step has ended, and a forced record is written later still, when it is durable.
    const afterStep: NamedPoint[] = [];
    if (decision.type === 'deliver' && nodeOfAddress(decision.to) === node)
      afterStep.push(begin(decision.message.type));
    for (const effect of effects) {
      const name = pointName(effect);
      if (name !== undefined && nodeOfAddress(processOf(effect)) === node)
        (isForced(effect) ? afterStep : points).push(begin(name));
    }
    points.push(...afterStep);
  }
  return points;
}

/** How often each message and record of the node's crash points occurs. */
export function pointCounts(
  trace: readonly TraceEntry[],
  node: NodeId,
): ReadonlyMap<string, number> {
  const starts = crashPointsOf(trace, node).filter(({ moment }) => moment === 'before');
  return new Map(starts.map(({ message, nth }) => [message, nth]));
}

function processOf(effect: Executed): Address {
  if (effect.type === 'send') return effect.envelope.from;
  return effect.type === 'local' ? effect.from : effect.process;
}

function isForced(effect: Executed): boolean {
  return effect.type === 'replace' || (effect.type === 'write' && effect.durability === 'forced');
}

/** The name of a send or write for crash points; undefined for other effects. */
export function pointName(effect: Executed): string | undefined {
  if (effect.type === 'send') return effect.envelope.message.type;
  if (effect.type === 'replace') return 'replace';
  if (effect.type !== 'write') return undefined;
  return recordName(effect.record);
}

/** The `record` or `type` field of a log record, or the record itself if it is a string. */
export function recordName(record: unknown): string {
  if (typeof record === 'string') return record;
  if (typeof record === 'object' && record !== null) {
    const { record: name, type } = record as { readonly record?: unknown; readonly type?: unknown };
    if (typeof name === 'string') return name;
    if (typeof type === 'string') return type;
  }
  return 'record';
}
