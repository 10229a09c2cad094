/** Aggregates durations as they are measured, so that memory does not grow with the length of a run. */

/**
 * Records durations for percentiles. The core has no implementation: `hdrHistograms` of `counterpoint/statistics`
 * provides one over HdrHistogram.
 */
export interface Histogram {
  /** Records a duration, in whole microseconds of virtual time. */
  record(us: number): void;
  /** Returns a percentile in µs. If this function is absent, the metrics have no percentiles. */
  readonly percentile?: (percent: number) => number;
}

/** Returns the histogram for a metric name, such as `latency`, `latency of read` or `span inDoubt`. */
export type Histograms = (name: string) => Histogram;

/** Summary statistics of durations, in ms of virtual time. If the count is 0, the other fields are null. */
export interface Durations {
  readonly count: number;
  readonly meanMs: number | null;
  readonly minMs: number | null;
  readonly maxMs: number | null;
  /** The percentiles. Present only if the run was given histograms. */
  readonly percentilesMs?: Percentiles | null;
}

export const percents = [50, 90, 99, 99.9] as const;

/** Percentiles in ms. */
export type Percentiles = Readonly<Record<`p${(typeof percents)[number]}`, number>>;

/** A recorder's totals as plain data. The histogram belongs to the caller. */
export interface DurationCounts {
  readonly count: number;
  readonly sumUs: number;
  readonly minUs: number;
  readonly maxUs: number;
}

/** Accumulates durations. Sums are exact, since a double can hold 285 years in whole microseconds. */
export class DurationRecorder {
  #count = 0;
  #sumUs = 0;
  #minUs = Number.POSITIVE_INFINITY;
  #maxUs = 0;
  readonly #histogram: Histogram | undefined;

  constructor(histogram: Histogram | undefined) {
    this.#histogram = histogram;
  }

  record(us: number): void {
    this.#count++;
    this.#sumUs += us;
    if (us < this.#minUs) this.#minUs = us;
    if (us > this.#maxUs) this.#maxUs = us;
    this.#histogram?.record(us);
  }

  /** Merges the totals of another recorder. The caller merges the histograms. */
  add({ count, sumUs, minUs, maxUs }: DurationCounts): void {
    this.#count += count;
    this.#sumUs += sumUs;
    this.#minUs = Math.min(this.#minUs, minUs);
    this.#maxUs = Math.max(this.#maxUs, maxUs);
  }

  counts(): DurationCounts {
    return { count: this.#count, sumUs: this.#sumUs, minUs: this.#minUs, maxUs: this.#maxUs };
  }

  durations(): Durations {
    const count = this.#count;
    const percentile = this.#histogram?.percentile;
    const orNull = <T>(value: T): T | null => (count === 0 ? null : value);
    return {
      count,
      meanMs: orNull(this.#sumUs / count / 1000),
      minMs: orNull(this.#minUs / 1000),
      maxMs: orNull(this.#maxUs / 1000),
      ...(percentile === undefined
        ? {}
        : { percentilesMs: count === 0 ? null : percentilesOf(percentile, this.#maxUs) }),
    };
  }
}

/**
 * Computes the percentiles, capped at the exact maximum, because a histogram reports the upper bound of a bucket, which
 * can exceed every recorded value.
 */
function percentilesOf(
  percentile: NonNullable<Histogram['percentile']>,
  maxUs: number,
): Percentiles {
  return Object.fromEntries(
    percents.map((percent) => [`p${percent}`, Math.min(percentile(percent), maxUs) / 1000]),
  ) as Percentiles;
}
