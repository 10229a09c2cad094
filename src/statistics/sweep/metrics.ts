/** The metrics of a sweep. Each is computed from the pooled requests of some runs, never as an average of runs. */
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
  return { label, unit, value, observations, minObservations: 1 };
}

const requests: Count = (run) => run.requests;
const responses: Count = (run) => run.responses;

/** The nearest-rank percentile of the response time. */
function percentile(percent: number): Metric {
  const value = (runs: Runs): number | null => {
    const rank = Math.ceil((percent * sum(runs, responses)) / 100);
    const counts = new Map<number, number>();
    for (const { latenciesUs, latencyCounts } of runs)
      for (const [index, us] of latenciesUs.entries())
        counts.set(us, (counts.get(us) ?? 0) + (latencyCounts[index] ?? 0));
    let cumulative = 0;
    for (const us of Float64Array.from(counts.keys()).sort()) {
      cumulative += counts.get(us) ?? 0;
      if (cumulative >= rank) return us / 1000;
    }
    return null;
  };
  return {
    label: `p${percent}`,
    unit: 'ms',
    value,
    observations: (runs) => sum(runs, responses),
    minObservations: 100 / (100 - percent),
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
