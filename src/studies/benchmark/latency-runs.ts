/** Makes the latency runs at one rate, and pools them into samples. */
import type { Run, RunOptions } from '../../simulator/options.ts';
import { addedFaults } from './between-machines.ts';
import type { Load } from './experiment.ts';
import { allAnswered, play, type Work } from './play.ts';
import { isAnswered, type Outcome, roundedMs } from './request-log.ts';
import { workloadKindsOf } from './requests.ts';
import { drawsOf, scheduleOf } from './schedule.ts';
import type { Testbed } from './testbed.ts';

/** An entry of `latency-runs.json`. */
export interface Replayable {
  readonly perSecond: number;
  /** The first measured arrival. */
  readonly fromMs: number;
  readonly options: RunOptions;
}

export interface LatencyRun extends Replayable {
  readonly requests: readonly TimedRequest[];
  /** The time from the first to the last measured arrival. The other counts are those of this time. */
  readonly ms: number;
  readonly arrivals: number;
  readonly responses: number;
  readonly work: Work;
}

/** A measured request. Its durations are infinite if their end has not come. */
export interface TimedRequest {
  readonly caller: string;
  readonly region: string | null;
  readonly types: readonly string[];
  readonly ms: number;
  /** The part of that for which it has waited for its caller. */
  readonly waitMs: number;
  /** The part of each operation. */
  readonly partsMs: readonly number[];
  readonly isAborted: boolean;
  /** The time of its last response, or the end of its run. */
  readonly endMs: number;
  readonly rerun: (untilMs: number) => Run;
}

/** A sample is one run. It has several if the clients rotate, and one for each request of a one-shot system. */
export function latencySamplesOf(
  testbed: Testbed,
  { perSecond, requests }: Load,
): readonly (readonly LatencyRun[])[] {
  const { experiment, layouts } = testbed;
  const { isOnce, samples } = experiment;
  const kinds = workloadKindsOf(testbed);
  const runs = isOnce ? requests : samples * layouts.length;
  const before = (run: number): number => Math.floor((run * requests) / runs);
  const all = Array.from({ length: runs }, (_, run): LatencyRun => {
    const count = before(run + 1) - before(run);
    const plan = scheduleOf(testbed, run, { kinds, count, perSecond });
    const { fromMs, untilMs, unmeasured, horizonMs } = plan;
    const faults = addedFaults(testbed, plan, drawsOf(testbed, run));
    const { options, outcomes, work, rerun } = play(
      testbed,
      { ...plan, faults },
      { isDone: allAnswered, window: [fromMs, untilMs] },
    );
    const isWithin = (atMs: number): boolean => atMs >= fromMs && atMs < untilMs;
    return {
      perSecond,
      fromMs,
      options,
      requests: outcomes.slice(unmeasured).map((one) => timed(one, horizonMs, rerun)),
      ms: untilMs - fromMs,
      arrivals: outcomes.filter(({ request }) => isWithin(request.atMs ?? 0)).length,
      responses: outcomes.filter(({ endedMs }) => isWithin(endedMs)).length,
      work,
    };
  });
  return [...Map.groupBy(all, (_, run) => Math.floor((run * samples) / runs)).values()];
}

function timed(outcome: Outcome, horizonMs: number, rerun: TimedRequest['rerun']): TimedRequest {
  const { request, startedMs, responsesMs, endedMs, hasAbort } = outcome;
  const { caller, operations, atMs = 0 } = request;
  return {
    caller: caller.address,
    region: caller.region,
    types: operations.map(({ type }) => type),
    ms: roundedMs(endedMs - atMs),
    waitMs: roundedMs(startedMs - atMs),
    partsMs: operations.map((_, at) =>
      roundedMs((responsesMs[at] ?? Infinity) - (responsesMs[at - 1] ?? atMs)),
    ),
    isAborted: hasAbort && isAnswered(outcome),
    endMs: Math.min(endedMs, horizonMs),
    rerun,
  };
}
