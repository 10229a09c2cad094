/** The simulated runs of a review: the metrics of each variant, and one execution in which all goes well. */
import {
  type AnySystem,
  constant,
  isUserError,
  type Run,
  type RunFile,
  run,
  runFileOf,
} from '../../index.ts';
import {
  RequestCounter,
  type RequestMetrics,
  type RequestObservation,
} from '../../simulator/metrics/requests.ts';
import { hdrHistograms } from '../../statistics/histogram.ts';
import { asUserError, type NamedSystem } from '../arguments/system-argument.ts';
import type { Settings } from './value-lists.ts';

export interface Sample {
  /** The runs have the seeds from 1 to this. */
  readonly runs: number;
  /** The seeds of the runs that violate a property or are stuck. */
  readonly violated: readonly number[];
  /** The workflows, end to end, and then the services. */
  readonly groups: readonly Group[];
  readonly success?: { readonly file: RunFile; readonly seed: number; readonly isSpaced: boolean };
  /** Why the design could not be run. */
  readonly error?: string;
}

export interface Group {
  readonly name: string;
  readonly isEndToEnd: boolean;
  readonly metrics: RequestMetrics;
}

const maxRuns = 10;

/** No further run starts after this many requests, so that a scenario with much load is run once. */
const maxRequests = 2000;

/** Executions that start this far apart rarely overlap, so even a design with a race has a successful run. */
const spacing = constant(1000);

export function sampleOf(subject: NamedSystem, parameters: Settings): Sample {
  try {
    return sample(subject.system as AnySystem, parameters);
  } catch (thrown) {
    // The verdicts of the check stand without the runs.
    const error = asUserError(subject, thrown);
    if (!isUserError(error)) throw error;
    return { runs: 0, violated: [], groups: [], error: error.message };
  }
}

function sample(system: AnySystem, parameters: Settings): Sample {
  const histograms = hdrHistograms();
  const counters = new Map<string, Omit<Group, 'metrics'> & { readonly counter: RequestCounter }>();
  let requests = 0;
  const request = (observation: RequestObservation): void => {
    const { service, operation } = observation;
    const key = service ?? ` ${operation}`;
    const group = counters.get(key) ?? {
      name: service ?? operation,
      isEndToEnd: service === undefined,
      counter: new RequestCounter(histograms(key)),
    };
    counters.set(key, group);
    group.counter.add(observation);
    requests++;
  };
  const results: Run[] = [];
  while (results.length < maxRuns && requests < maxRequests) {
    const seed = results.length + 1;
    results.push(run(system, { seed, parameters, trace: 'decisions', listener: { request } }));
  }
  const isOverlapping = !results.some(isSuccess) && results[0]?.metrics.endToEnd !== undefined;
  const candidates = isOverlapping
    ? [run(system, { seed: 1, parameters, trace: 'decisions', think: spacing })]
    : results;
  const best = candidates.filter(isSuccess).toSorted((a, b) => completed(b) - completed(a))[0];
  return {
    runs: results.length,
    violated: results.flatMap(({ verdict }, at) => (verdict === 'violated' ? at + 1 : [])),
    groups: [...counters]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([, { counter, ...group }]) => ({ ...group, metrics: counter.metrics(0) })),
    ...(best && {
      success: { file: runFileOf(best), seed: Number(best.seed), isSpaced: isOverlapping },
    }),
  };
}

const completed = ({ metrics }: Run): number => metrics.endToEnd?.succeeded ?? 0;

/** Nothing is violated, all work has ended, and not every workflow has failed. */
const isSuccess = (result: Run): boolean =>
  result.verdict !== 'violated' &&
  result.outcome === 'recovered' &&
  (completed(result) > 0 || (result.metrics.endToEnd?.requests ?? 0) === 0);
