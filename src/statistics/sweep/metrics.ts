/** The metrics of a sweep. Each is computed from the pooled requests of some runs, never as an average of runs. */
import { proportionEstimate } from '../estimate.ts';
import type { RunSample } from './samples.ts';

type Runs = readonly RunSample[];

export interface Metric {
  /** Its name in a sentence. */
  readonly label: string;
  /** A `share` is a proportion of the observations, from 0 to 1. */
  readonly unit: 'share' | 'ms' | 'number';
  /** Null if the runs have no observation. */
  value(runs: Runs): number | null;
  observations(runs: Runs): number;
  /** The fewest observations from which the metric can be estimated: 100 for the 99th percentile. */
  readonly minObservations: number;
  /** The confidence interval if all observations were independent. A limit is null if they are too few for one. */
  ifIndependent?(
    runs: Runs,
    confidence: number,
  ): { readonly low: number | null; readonly high: number | null };
}

type Count = (run: RunSample) => number;

const sum = (runs: Runs, count: Count): number =>
  runs.reduce((total, run) => total + count(run), 0);

function ratio(label: string, unit: Metric['unit'], count: Count, per: Count): Metric {
  const observations = (runs: Runs): number => sum(runs, per);
  const value = (runs: Runs): number | null => {
    const total = observations(runs);
    return total === 0 ? null : sum(runs, count) / total;
  };
  const ifIndependent = (runs: Runs, confidence: number) =>
    proportionEstimate(sum(runs, count), observations(runs), confidence);
  return {
    label,
    unit,
    value,
    observations,
    minObservations: 1,
    ...(unit === 'share' && { ifIndependent }),
  };
}

const requests: Count = (run) => run.requests;
const responses: Count = (run) => run.responses;

/** The latencies at these ranks, counted from 1. Null for a rank beyond the responses. */
function latenciesAt(runs: Runs, ranks: readonly number[]): readonly (number | null)[] {
  const counts = new Map<number, number>();
  for (const { latenciesUs, latencyCounts } of runs)
    for (const [index, us] of latenciesUs.entries())
      counts.set(us, (counts.get(us) ?? 0) + (latencyCounts[index] ?? 0));
  const sorted = Float64Array.from(counts.keys()).sort();
  return ranks.map((rank) => {
    let cumulative = 0;
    for (const us of sorted) {
      cumulative += counts.get(us) ?? 0;
      if (cumulative >= rank) return us / 1000;
    }
    return null;
  });
}

/** The nearest-rank percentile of the response time. */
function percentile(percent: number): Metric {
  const observations = (runs: Runs): number => sum(runs, responses);
  return {
    label: `p${percent}`,
    unit: 'ms',
    value: (runs) =>
      latenciesAt(runs, [Math.ceil((percent * observations(runs)) / 100)])[0] ?? null,
    observations,
    minObservations: 100 / (100 - percent),
    // The number of responses below the true percentile is binomial.
    ifIndependent(runs, confidence) {
      const total = observations(runs);
      const share = proportionEstimate((percent * total) / 100, total, confidence);
      const [low, high] = latenciesAt(runs, [
        Math.floor(share.low * total),
        Math.ceil(share.high * total) + 1,
      ]);
      return { low: low ?? null, high: high ?? null };
    },
  };
}

/** The metrics by the names that objectives, JSON and CSV use. */
export const metrics = {
  requests: ratio('requests per run', 'number', requests, () => 1),
  availability: ratio(
    'availability',
    'share',
    (run) => run.inTime,
    (run) => run.decided,
  ),
  errorRate: ratio('error rate', 'share', (run) => run.errors, requests),
  degradedRate: ratio('share of degraded responses', 'share', (run) => run.degraded, requests),
  meanMs: ratio('mean response time', 'ms', (run) => run.latencySumMs, responses),
  p50Ms: percentile(50),
  p95Ms: percentile(95),
  p99Ms: percentile(99),
  messagesPerRequest: ratio('messages per request', 'number', (run) => run.messages, requests),
} as const satisfies Readonly<Record<string, Metric>>;

export type MetricName = keyof typeof metrics;

export const metricNames = Object.keys(metrics) as readonly MetricName[];

export const isMetric = (name: string): name is MetricName => Object.hasOwn(metrics, name);
