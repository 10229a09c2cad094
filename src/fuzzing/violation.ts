/** A violation that fuzzing found: the smallest run that shows it, and its run file. */

import type { Decision } from '../model/relation/decision.ts';
import { apply, initialState } from '../model/relation/relation.ts';
import { sealRunFile } from '../model/relation/run-checksum.ts';
import { stateDigest } from '../model/relation/state-key.ts';
import { viewOf } from '../model/relation/state-view.ts';
import type { RunFile } from '../model/relation/trace.ts';
import type { Schedule } from '../model/situation/faults.ts';
import type { Loops } from '../model/situation/loops.ts';
import type { Workload } from '../model/situation/scenario.ts';
import { withWorkload } from '../model/situation/workload.ts';
import { instantiate } from '../model/system/instance.ts';
import type { Property } from '../model/system/property.ts';
import type { AnySystem } from '../model/system/system.ts';
import type { PresetSettings } from '../simulator/faults/presets.ts';
import type { Run } from '../simulator/options.ts';
import { aboutEnd, runFileOf } from '../simulator/run-file.ts';
import { type Attempt, stuck } from './attempt.ts';
import type { GeneratedRun } from './scenarios.ts';
import { shrinkDecisions } from './shrink-decisions.ts';

/** The size of a failing run. */
export interface Size {
  readonly faults: number;
  readonly operations: number;
  readonly decisions: number;
}

export interface Violation {
  /**
   * The name of the property, `stuck` for a run that waits although it could go on, or `error` for one in which a
   * machine or a property throws.
   */
  readonly property: string;
  /** The message of the exception. The run file ends immediately before it. */
  readonly error?: string;
  /** The seed of the smallest run. */
  readonly seed: number;
  readonly scenario: string | undefined;
  readonly parameters: Run['parameters'];
  /** The faults of the smallest run, in addition to those of the scenario. */
  readonly faults: Schedule;
  /** Its latencies, if the fault preset draws them. */
  readonly weather: PresetSettings;
  /** Its operations; undefined if no process declares any. */
  readonly operations: Workload | undefined;
  /** The loops, if the workload has retries. */
  readonly workload: Loops | undefined;
  /** The decisions that the violation needs: the path of the run file. */
  readonly decisions: readonly Decision[];
  /** The first run that violated the property, counted from 1, and the number of such runs. */
  readonly foundInRun: number;
  readonly inRuns: number;
  /** The failing run as generated, and the smallest one before its decisions were shrunk. */
  readonly shrunk: { readonly from: Size; readonly to: Size };
  /** The path, as `replay` reads it. */
  readonly runFile: RunFile;
}

/** Shrinks the decisions of the smallest run. */
export function violationOf(
  system: AnySystem,
  property: string,
  { generated: smallest, done, error }: Attempt,
  first: Run,
  foundInRun: number,
): Violation {
  const own = (system.properties as readonly Property[]).find(({ name }) => name === property);
  const instance = withWorkload(instantiate(system, done.parameters), done);
  const all = done.trace.map(({ decision }) => decision);
  const decisions =
    error === undefined ? shrinkDecisions(instance, all, (own ?? stuck) as never) : all;
  return {
    property,
    ...(error === undefined ? {} : { error }),
    seed: smallest.seed,
    scenario: done.scenario,
    parameters: done.parameters,
    faults: smallest.faults,
    weather: settingsOf(smallest),
    operations: smallest.operations,
    workload: smallest.workload,
    decisions,
    foundInRun,
    inRuns: 1,
    shrunk: { from: sizeOf(first), to: sizeOf(done) },
    runFile: decisions === all ? runFileOf(done) : shrunkFile(done, own, decisions, instance),
  };
}

function settingsOf({ latency, forceLatency, links, horizonMs }: GeneratedRun): PresetSettings {
  return {
    ...(latency === undefined ? {} : { latency }),
    ...(forceLatency === undefined ? {} : { forceLatency }),
    ...(links === undefined ? {} : { links }),
    ...(horizonMs === undefined ? {} : { horizonMs }),
  };
}

function sizeOf({ faults, operations, workload, metrics, trace }: Run): Size {
  const asked = workload === undefined ? (operations?.length ?? 0) : metrics.operations.arrived;
  return { faults: faults.length, operations: asked, decisions: trace.length };
}

function shrunkFile(
  done: Run,
  property: Property | undefined,
  decisions: readonly Decision[],
  instance: Parameters<typeof apply>[0],
): RunFile {
  let { state } = initialState(instance);
  for (const decision of decisions) ({ state } = apply(instance, state, decision));
  const { property: _, loopsFrom: __, ...header } = runFileOf(done).header;
  const about = property === undefined ? {} : aboutEnd(property, decisions.length);
  const file: RunFile = {
    header: { ...header, origin: 'fuzz', ...about },
    decisions: decisions.map((decision) => ({ decision })),
    footer: { state: stateDigest(instance, state) },
  };
  const violated = property === undefined ? [] : [property.name];
  const end = viewOf(instance, state);
  return sealRunFile(file, { system: done.system, verdict: 'violated', violated }, end);
}

/**
 * Whether the violation of the run is new. It counts as known if the run has all kinds of faults that a known
 * violation of the same property needs.
 */
export function isOtherCause(
  property: string,
  faults: Schedule,
  known: readonly Violation[],
): boolean {
  const kinds = new Set(faults.map(({ fault }) => fault));
  return known.every(
    (one) => one.property !== property || !one.faults.every(({ fault }) => kinds.has(fault)),
  );
}
