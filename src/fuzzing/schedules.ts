/**
 * Arbitraries for fault schedules. A schedule is generated in full before the run, so shrinking needs no extra work.
 */

import fc from 'fast-check';
import { suggestion, UserError } from '../model/data/errors.ts';
import { type NodeId, nodeOfAddress } from '../model/machine/effects.ts';
import type { TraceEntry } from '../model/relation/trace.ts';
import type { Fault, Schedule } from '../model/situation/faults.ts';
import type { Loops } from '../model/situation/loops.ts';
import { fuzzProfileOf } from '../model/system/fuzz-profile.ts';
import type { Instance } from '../model/system/instance.ts';
import type { AnySystem } from '../model/system/system.ts';
import { catalogue, faultKinds } from '../simulator/faults/catalogue.ts';
import { crashPointsOf, pointName } from '../simulator/faults/crash-points.ts';
import { failingNodes } from '../simulator/faults/failing-nodes.ts';
import { faultModelOf } from '../simulator/faults/fault-model.ts';
import { type Situation, situationOf } from '../simulator/run-settings.ts';
import { livenessOf } from '../simulator/verdicts/unfinished.ts';
import { type Bounds, faultArbitrary } from './generated-faults.ts';
import { validateFuzzOptions } from './known-options.ts';
import { isExcluded, withinLimits } from './limits.ts';
import { stallArbitraries } from './stalls.ts';
import { runUntilStorm } from './storms.ts';

/** Options for generated fault schedules. All have defaults. */
export interface ScheduleOptions {
  /** The system's parameters, which determine its nodes. */
  readonly parameters?: Readonly<Record<string, unknown>>;
  /** The scenario whose faults the generated ones are added to. Default: the first that the system declares, if any. */
  readonly scenario?: string;
  /**
   * Also generates crashes right before and after a message or record, not only at a time. Default true. The names are
   * taken from one run of the scenario. A point that a run never reaches causes no crash.
   */
  readonly crashPoints?: boolean;
  /**
   * The kinds of faults to generate. Default: crashes, partitions, and the faults in the system's fault model. These
   * are loss and duplication if the network declares them; held and delayed messages, pauses, slowdowns and clock
   * faults if the timing is asynchronous; and failed or silently lost writes if the scope includes them.
   */
  readonly kinds?: readonly Fault['fault'][];
  /** Whether crashes may lose the disk. Default: true if the system's declared scope includes disk losses. */
  readonly diskLosses?: boolean;
  /** The maximum number of faults per schedule. Default 3, since most protocol bugs need only one or two. */
  readonly atMost?: number;
  /** Every fault begins before this time of the run, in ms. Default 500. */
  readonly beginsBeforeMs?: number;
  /** A fault that ends lasts no longer than this, in ms. Default 500. */
  readonly lastsAtMostMs?: number;
  /** The workload of the sample run from which crash points are taken. Default: the scenario's workload. */
  readonly workload?: Loops;
  /** Every fault ends: crashed nodes restart, partitions heal. Default false: some are permanent. */
  readonly everyFaultEnds?: boolean;
}

/**
 * An arbitrary for fault schedules that are valid for the system. Crash points come first, then the other faults in
 * time order. Shrinks to few faults, few nodes, and early and short times; times are whole milliseconds.
 *
 *     test.prop([schedules(system), fc.integer()])('agreement', (faults, seed) => {
 *       expect(run(system, { seed, faults }).verdict).toBe('holds');
 *     });
 *
 * A property test makes only a hundred runs by default, so some schedules consist of the fault most likely to expose a
 * bug: a single crash right before or after a log write, followed by a restart. Throws a UserError for an invalid
 * parameter or option.
 */
export function schedules(
  system: AnySystem,
  options: ScheduleOptions = {},
): fc.Arbitrary<Schedule> {
  const { mixed, crashAtWrite } = partsOf(system, options);
  if (crashAtWrite === undefined) return mixed;
  return fc.oneof(
    { withCrossShrink: true },
    { arbitrary: mixed, weight: 2 },
    crashAtWrite.map((crash): Schedule => [crash]),
  );
}

/**
 * Like `schedules`, but without the bias towards crashes around log writes. For tools that execute hundreds of runs.
 */
export function mixedSchedules(
  system: AnySystem,
  options: ScheduleOptions = {},
): fc.Arbitrary<Schedule> {
  return partsOf(system, options).mixed;
}

interface Parts {
  readonly mixed: fc.Arbitrary<Schedule>;
  /** A single crash around a log write, with a restart. Undefined if such crashes are disabled or impossible. */
  readonly crashAtWrite: fc.Arbitrary<Fault> | undefined;
}

function partsOf(system: AnySystem, options: ScheduleOptions): Parts {
  validateFuzzOptions(options, 'schedules');
  const situation = situationOf(system, options);
  const { instance } = situation;
  const atMost = validateCount('atMost', options.atMost ?? 3, 0);
  let sampled: readonly TraceEntry[] | undefined;
  const sample = () => (sampled ??= sampleTrace(system, situation, options.workload));
  const { faultBounds, slowNodes } = fuzzProfileOf(system);
  const defaults = faultBounds(sample);
  const { beginsBeforeMs = defaults.beginsBeforeMs, lastsAtMostMs = defaults.lastsAtMostMs } =
    options;
  const bounds: Bounds = {
    beginsBeforeMs: validateCount('beginsBeforeMs', beginsBeforeMs, 1),
    lastsAtMostMs: validateCount('lastsAtMostMs', lastsAtMostMs, 1),
    everyFaultEnds: options.everyFaultEnds ?? defaults.everyFaultEnds,
    diskLosses: options.diskLosses ?? faultModelOf(instance).losesDisks,
  };
  const kinds = validateKinds(options.kinds ?? defaultKinds(instance)).filter(
    (kind) => (kind !== 'partition' && kind !== 'hold') || instance.nodes.length > 1,
  );
  const points =
    kinds.includes('crash') && (options.crashPoints ?? true)
      ? crashPointsIn(instance, sample())
      : [];
  const faults = kinds.map((kind) => ({
    arbitrary: faultArbitrary(kind, instance, bounds),
    weight: catalogue[kind].isFrequent === true ? 4 : 1,
  }));
  if (points.length > 0) {
    // Just over half of the faults are crashes at the nth message or write, which a random time would rarely hit.
    const otherFaultsWeight = faults.reduce((sum, { weight }) => sum + weight, 0);
    faults.push({ arbitrary: crashAtPoint(points, bounds, 1), weight: otherFaultsWeight + 2 });
  }
  if (slowNodes !== undefined) {
    // Each kind of stall is half as frequent as all other faults together.
    const stalls = stallArbitraries(slowNodes(instance.parameters), sample(), bounds);
    const weight = Math.ceil(faults.reduce((sum, fault) => sum + fault.weight, 0) / 2);
    for (const arbitrary of kinds.flatMap((kind) => stalls[kind] ?? []))
      faults.push({ arbitrary, weight });
  }
  const workPoints = pointsDuringWork(instance, points);
  if (workPoints.length > 0) {
    // Bias towards crashes that interrupt accepted work and are followed by a restart, since only those test recovery.
    const weight = Math.ceil(faults.reduce((sum, fault) => sum + fault.weight, 0) / 2);
    faults.push({
      arbitrary: crashAtPoint(workPoints, { ...bounds, everyFaultEnds: true }, 0),
      weight,
    });
  }
  const writePoints = points.flatMap(({ node, occurrences }) => {
    const writes = occurrences.filter(({ isRecord }) => isRecord);
    return writes.length === 0 ? [] : [{ node, occurrences: writes }];
  });
  return {
    mixed:
      faults.length === 0
        ? fc.constant([])
        : fc
            .uniqueArray(fc.oneof(...faults), {
              maxLength: atMost,
              selector: slowNodes === undefined ? faultKey : stallKey,
            })
            .map((schedule) =>
              withinLimits(instance, schedule).toSorted((a, b) => (a.atMs ?? -1) - (b.atMs ?? -1)),
            ),
    crashAtWrite:
      writePoints.length === 0 || atMost === 0
        ? undefined
        : crashAtPoint(writePoints, { ...bounds, everyFaultEnds: true }, 0),
  };
}

function defaultKinds(instance: Instance): readonly Fault['fault'][] {
  const { tolerates } = faultModelOf(instance);
  return faultKinds.filter((kind) => {
    if (isExcluded(instance, kind)) return false;
    if (kind === 'crash' || kind === 'partition') return true;
    // Separate `restart` and `heal` faults are not needed: a crash's duration restarts the node, and `heal` only ends
    // other faults.
    return kind !== 'restart' && kind !== 'heal' && tolerates(kind);
  });
}

interface NodePoints {
  readonly node: NodeId;
  readonly occurrences: readonly Occurrences[];
}

/** How often a message or record occurs in the sample run. */
interface Occurrences {
  readonly message: string;
  readonly times: number;
  readonly isRecord: boolean;
}

/** The trace of one run of the scenario without generated faults. */
function sampleTrace(
  system: AnySystem,
  { instance, named }: Situation,
  workload: Loops | undefined,
): readonly TraceEntry[] {
  const { parameters } = instance;
  const runOptions = {
    ...(named === undefined ? {} : { scenario: named.name }),
    ...(workload === undefined ? {} : { workload }),
  };
  return runUntilStorm(system, { seed: 1, ...runOptions, parameters, trace: true }).done.trace;
}

/** Collects each node's crash points: its messages and log writes. */
function crashPointsIn(instance: Instance, trace: readonly TraceEntry[]): readonly NodePoints[] {
  const nodes = fuzzProfileOf(instance.system).crashesClients
    ? instance.nodes.map(({ id }) => id)
    : failingNodes(instance);
  const recordNames = new Set(
    trace.flatMap(({ effects }) =>
      effects.flatMap((effect) => (effect.type === 'send' ? [] : (pointName(effect) ?? []))),
    ),
  );
  return nodes.flatMap((node) => {
    const times = new Map<string, number>();
    for (const { message, nth } of crashPointsOf(trace, node)) times.set(message, nth);
    const occurrences = [...times].map(([message, count]): Occurrences => {
      return { message, times: count, isRecord: recordNames.has(message) };
    });
    return occurrences.length === 0 ? [] : [{ node, occurrences }];
  });
}

/**
 * Only this many of a message's first occurrences serve as crash points during accepted work, since generated runs have
 * only a few operations.
 */
const earlyOccurrences = 5;

/**
 * Selects the crash points that interrupt accepted work: the first few messages that a node which accepts work, such as
 * an orchestrator, exchanges with other nodes.
 */
function pointsDuringWork(
  instance: Instance,
  points: readonly NodePoints[],
): readonly NodePoints[] {
  const workers = new Set(livenessOf(instance).map(({ address }) => nodeOfAddress(address)));
  const externalMessages = new Set(
    points
      .filter(({ node }) => !workers.has(node))
      .flatMap(({ occurrences }) => occurrences.map(({ message }) => message)),
  );
  return points.flatMap(({ node, occurrences }) => {
    const early = occurrences
      .filter(({ message }) => workers.has(node) && externalMessages.has(message))
      .map((occurrence) => ({
        ...occurrence,
        times: Math.min(occurrence.times, earlyOccurrences),
      }));
    return early.length === 0 ? [] : [{ node, occurrences: early }];
  });
}

/**
 * An arbitrary for a crash at one of the points. `extraOccurrences` is the number of occurrences allowed beyond those in the sample
 * run, since faults cause retransmissions.
 */
function crashAtPoint(
  points: readonly NodePoints[],
  bounds: Bounds,
  extraOccurrences: number,
): fc.Arbitrary<Fault> {
  const locationArbitrary = ({ node, occurrences }: NodePoints) =>
    fc
      .oneof(
        ...occurrences.map(({ message, times }) =>
          fc.record(
            {
              moment: fc.constantFrom('before' as const, 'after' as const),
              nth: fc.integer({ min: 1, max: times + extraOccurrences }),
              message: fc.constant(message),
            },
            { noNullPrototype: true },
          ),
        ),
      )
      .map((point) => ({ node, point }));
  const anyLocation = fc.oneof(...points.map(locationArbitrary));
  const forMs = fc.integer({ min: 1, max: bounds.lastsAtMostMs });
  const temporary = fc
    .tuple(anyLocation, forMs)
    .map(([location, downMs]): Fault => ({ fault: 'crash', ...location, forMs: downMs }));
  if (bounds.everyFaultEnds) return temporary;
  const permanent = anyLocation.map((location): Fault => ({ fault: 'crash', ...location }));
  return fc.oneof({ withCrossShrink: true }, { arbitrary: temporary, weight: 2 }, permanent);
}

/**
 * The deduplication key of a fault. A schedule has at most one loss and one duplication fault, since a second would
 * only end the first early.
 */
function faultKey(fault: Fault): string {
  const { fault: kind } = fault;
  return kind === 'loss' || kind === 'duplication' ? kind : JSON.stringify(fault);
}

/** The factors of two slowdowns of a node would multiply, to commits that take longer than a run can last. */
const stallKey = (fault: Fault): string =>
  fault.fault === 'slow' ? `slow ${fault.node}` : faultKey(fault);

function validateKinds(kinds: readonly Fault['fault'][]): readonly Fault['fault'][] {
  for (const kind of kinds)
    if (!faultKinds.includes(kind))
      throw new UserError(
        `the schedules' option kinds contains "${kind}", which is not a known kind of fault${suggestion(kind, faultKinds)}`,
        'invalid-faults',
      );
  return kinds;
}

function validateCount(option: string, value: number, min: number): number {
  if (Number.isInteger(value) && value >= min) return value;
  throw new UserError(
    `the schedules' ${option} is ${value}; it must be a whole number, ${min} or more`,
    'invalid-faults',
  );
}
