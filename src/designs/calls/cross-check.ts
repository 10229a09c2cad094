/**
 * Tests a `holds` of the call level with a few simulated runs. They share no table with the search, and they know the
 * declared durations, which can exclude a success that fairness assumes.
 */
import type { CheckedProperty, CheckOptions, CheckResult } from '../../checker/check-contract.ts';
import { isSafety } from '../../checker/config.ts';
import { withRealGlobals } from '../../model/machine/purity.ts';
import { apply, initialState } from '../../model/relation/relation.ts';
import { viewOf } from '../../model/relation/state-view.ts';
import type { Schedule } from '../../model/situation/faults.ts';
import type { Instance } from '../../model/system/instance.ts';
import { withRemark } from '../../patterns/calls/setup.ts';
import type { Run } from '../../simulator/options.ts';
import { runFileOf } from '../../simulator/replay/run-file.ts';
import { simulate } from '../../simulator/run.ts';
import type { ContinuationBudget } from '../../simulator/verdicts/continuation.ts';
import type { Parts } from '../design.ts';
import { TimeoutCounter } from '../messages/timeouts.ts';
import { speedWithin } from './durations.ts';
import { stuck } from './stuck.ts';

/** A run with pending work or goals is continued beyond this. */
const horizonMs = 2000;

const runsWithoutFaults = 3;

/** When a process crashes, in each of the other runs. */
const crashTimesMs = [5, 15, 40];

/** No further run starts once the runs have taken this many steps, or one for each transition of a larger search. */
const minSteps = 5000;

/** A livelock shows only after several rounds of a continuation, so one with longer rounds than this can show none. */
const maxStepsPerRound = 5000;

const stepsPerPoll = 256;

export function crossChecked(
  instance: Instance,
  parts: Parts,
  result: CheckResult,
  onProgress: CheckOptions['onProgress'],
): CheckResult {
  const { parameters } = instance;
  const { distinct, generated, depth } = result;
  const progress = { distinct, generated, depth, queued: 0, phase: 'simulated runs' } as const;
  const isProved = ({ name }: { name: string }) => result.properties.some((p) => p.name === name);
  const system = { ...instance.system, properties: instance.system.properties.filter(isProved) };
  const speed = result.calls?.durations && speedWithin(result.calls.durations);
  const sample = { count: 0, steps: 0 };
  let beyond: string | undefined;
  const maxSteps = Math.max(minSteps, generated);
  const unfinished = { ...result, verdict: 'unknown', complete: false } as const;
  let isStopped = false;
  // Beyond its share, a run is continued only while it makes no progress.
  const budget: ContinuationBudget = ({ steps, rounds, stepsWithProgress }) => {
    if (steps % stepsPerPoll === 0)
      isStopped ||= withRealGlobals(() => onProgress?.(progress)) === false;
    return !isStopped && stepsWithProgress < maxSteps && steps < maxStepsPerRound * (rounds + 1);
  };
  for (const faults of schedules(instance, parts, result)) {
    if (sample.steps >= maxSteps) break;
    if (onProgress?.(progress) === false) return unfinished;
    const options = { seed: ++sample.count, parameters, faults, horizonMs, ...speed };
    const run = simulate(system, { ...options, trace: 'decisions' }, budget);
    if (isStopped) return unfinished;
    sample.steps += run.trace.length + (run.continuation?.steps ?? 0);
    const found = violationOf(run, result.safetyOnly === true);
    if (found === undefined) continue;
    const excess =
      slownessOf(parts, result) ??
      (faults.length === 0 && !isSafety(found.kind)
        ? undefined
        : excessOf(instance, parts, run, result.calls?.timeouts ?? Infinity));
    if (excess === undefined) return refuted(result, found, run, sample);
    beyond ??= `A simulated run beyond the bounds violates "${found.name}": ${excess}.`;
  }
  const checked = { ...result, randomWalks: sample };
  return beyond === undefined ? checked : withRemark(checked, beyond);
}

/** Why the calls of a run may take longer than declared, however fast its network is. */
function slownessOf({ services, parameters }: Parts, { calls }: CheckResult) {
  if (calls?.durations === undefined) return undefined;
  const slow = Object.values(services).find(({ options }) => options.time ?? options.breakdowns);
  const cause = slow?.name ?? ((parameters.engine ?? 'central') !== 'central' && 'an election');
  return cause ? `${cause} may have taken longer than callsWithinMs` : undefined;
}

function schedules(
  { nodes }: Instance,
  parts: Parts,
  { scope, calls }: CheckResult,
): readonly Schedule[] {
  const forMs = Math.min(20, (calls?.durations?.restartsWithinMs ?? Infinity) / 2);
  const callers = nodes.filter(({ id }) => id !== 'client' && !Object.hasOwn(parts.services, id));
  const crashes = (scope?.crashes === 0 || callers.length === 0 ? [] : crashTimesMs).map(
    (atMs, index): Schedule => [
      { fault: 'crash', node: callers[index % callers.length]?.id as string, atMs, forMs },
    ],
  );
  return [...Array.from({ length: runsWithoutFaults }, () => []), ...crashes];
}

function violationOf({ properties, outcome }: Run, isSafetyOnly: boolean) {
  const violated = properties.find(({ verdict }) => verdict === 'violated');
  if (violated !== undefined || outcome !== 'stuck' || isSafetyOnly) return violated;
  return { name: stuck, kind: 'eventually', verdict: 'violated', exercised: true } as const;
}

/** How the run exceeds the bounds before its last step, if it does. */
function excessOf(instance: Instance, parts: Parts, { trace }: Run, timeouts: number) {
  const counter = new TimeoutCounter(parts);
  let { state } = initialState(instance);
  for (const { decision } of trace) {
    if (instance.system.constraint?.(viewOf(instance, state)) === false)
      return 'it leaves the constraint';
    const step = apply(instance, state, decision);
    counter.take(decision, step.effects);
    state = step.state;
  }
  return counter.count > timeouts
    ? `to cover it, add --scope timeouts=${counter.count}`
    : undefined;
}

function refuted(
  result: CheckResult,
  found: CheckedProperty,
  run: Run,
  sample: { readonly count: number; readonly steps: number },
): CheckResult {
  const others = result.properties.filter(({ name }) => name !== found.name);
  const position = result.properties.findIndex(({ name }) => name === found.name);
  const violated = { ...found, counterexample: runFileOf(run) };
  const cause = isSafety(found.kind)
    ? 'Either the design depends on something outside its state, or this is a bug in Counterpoint: please report it.'
    : 'With the declared durations, what fairness assumes does not happen: look for work that outlasts its lease or timeout.';
  return withRemark(
    {
      ...result,
      verdict: 'violated',
      properties: others.toSpliced(position < 0 ? others.length : position, 0, violated),
      randomWalks: { ...sample, violated: found.name },
    },
    `The search found no violation, but a simulated run did. ${cause}`,
  );
}
