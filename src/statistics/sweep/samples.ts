/** Reduces runs to the counts that a sweep needs, as plain data that threads and files can hold. */
import type { AnySystem } from '../../model/system/system.ts';
import type { Histograms } from '../../simulator/metrics/durations.ts';
import { run } from '../../simulator/run.ts';
import { type ManyOptions, optionsOfRun, seedOf } from '../slices.ts';

export interface RunSample {
  /** The number of the run, from 1. */
  readonly index: number;
  /** The violated properties, or `stuck`. */
  readonly violated: readonly string[];
  /** Why the verdict of the run is unknown. */
  readonly doubt?: string;
  /** For real services: why the run has tested nothing. */
  readonly vacuity?: string;
  readonly requests: number;
  /** The requests that count for the availability: all but those that could still return in time. */
  readonly decided: number;
  readonly inTime: number;
  readonly errors: number;
  readonly degraded: number;
  readonly messages: number;
  readonly responses: number;
  readonly latencySumMs: number;
  /** The distinct latencies, each rounded up by less than 0.1 %, and the number of responses with each. */
  readonly latenciesUs: readonly number[];
  readonly latencyCounts: readonly number[];
}

/** Executes `count` runs, starting with run `from`. They are the runs of `run --runs` with the same options. */
export function sampleRuns(
  system: AnySystem,
  options: ManyOptions,
  from: number,
  count: number,
): readonly RunSample[] {
  return Array.from({ length: count }, (_, offset) => sampleRun(system, options, from + offset));
}

function sampleRun(system: AnySystem, options: ManyOptions, index: number): RunSample {
  const latencies = new Map<number, number>();
  const record = (us: number): void => {
    const rounded = roundUp(us);
    latencies.set(rounded, (latencies.get(rounded) ?? 0) + 1);
  };
  const histograms: Histograms = (name) => ({ record: name === 'latency' ? record : () => {} });
  const runOptions = optionsOfRun(system, options, seedOf(options.seed, index));
  const { verdict, properties, metrics, audit } = run(system, { ...runOptions, histograms });
  const { arrived, inTime, errors, degraded, availability, latency } = metrics.operations;
  const violated = properties.filter((property) => property.verdict === 'violated');
  const undecided = verdict === 'unknown' ? 'a property could not be decided' : undefined;
  const doubt = audit === undefined ? undecided : audit.doubt;
  return {
    index,
    violated:
      violated.length === 0 && verdict === 'violated'
        ? ['stuck']
        : violated.map(({ name }) => name),
    ...(doubt !== undefined && { doubt }),
    ...(audit?.vacuity !== undefined && { vacuity: audit.vacuity }),
    requests: arrived,
    decided: availability === null ? 0 : inTime === 0 ? arrived : Math.round(inTime / availability),
    inTime,
    errors,
    degraded,
    messages: metrics.messages.sent,
    responses: latency.count,
    latencySumMs: latency.count * (latency.meanMs ?? 0),
    latenciesUs: [...latencies.keys()],
    latencyCounts: [...latencies.values()],
  };
}

/** Rounds up to four significant digits, which bounds the size of a sample however many requests its run has. */
function roundUp(us: number): number {
  const unit = 10 ** Math.max(0, String(Math.round(us)).length - 4);
  return Math.ceil(us / unit) * unit;
}
