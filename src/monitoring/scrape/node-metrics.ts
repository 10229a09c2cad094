/** The counters of one node, from which its metrics are read at each scrape. */
import { type Labels, metricName } from '../series.ts';
import type { Metric } from './add-scrape.ts';
import { targetLabels } from './counted-marks.ts';
import { counterKey, type TrafficEvent } from './traffic.ts';

/** A latency histogram of the requests that ended with one status code. */
export class Responses {
  count = 0;
  seconds = 0;
  readonly #bounds: readonly number[];
  readonly #buckets: number[];
  readonly #recent: { readonly atUs: number; readonly seconds: number; readonly count: number }[] =
    [];

  constructor(bounds: readonly number[]) {
    this.#bounds = bounds;
    this.#buckets = bounds.map(() => 0);
  }

  add(atUs: number, seconds: number, count: number): void {
    this.count += count;
    this.seconds += seconds * count;
    for (let index = this.#bounds.length - 1; seconds <= (this.#bounds[index] ?? -1); index--)
      this.#buckets[index] = (this.#buckets[index] as number) + count;
    this.#recent.push({ atUs, seconds, count });
    if (this.#recent.length % 1024 === 0)
      this.#recent.splice(
        0,
        this.#recent.findIndex((entry) => entry.atUs >= atUs - maxRecentUs),
      );
  }

  /** The number of requests that took at most `bound` seconds, which must be infinity or one of the bucket bounds. */
  upTo(bound: number): number {
    return this.#buckets[this.#bounds.indexOf(bound)] ?? this.count;
  }

  /** The requests that ended since the given time, which is at most ten minutes ago. */
  since(atUs: number) {
    return this.#recent.filter((entry) => entry.atUs >= atUs);
  }
}

const maxRecentUs = 600_000_000;

/** A scraped metric, with whether it is a counter (only increases). */
export interface ScrapedMetric extends Metric {
  readonly isCounter: boolean;
}

export class NodeMetrics {
  readonly node: string;
  readonly target: Labels;
  isUp = true;
  inFlight = 0;
  /** The responses by code. A crash clears them. */
  readonly responses = new Map<string, Responses>();
  /** The responses by code, as a proxy in front of the node counts them. They survive a crash of the node. */
  readonly proxied = new Map<string, Responses>();
  readonly #counters = new Map<string, { readonly labels: Labels; value: number }>();
  readonly #bounds: readonly number[];

  /** `bounds` are the bucket bounds of all histograms that will be read, in seconds and in ascending order. */
  constructor(node: string, bounds: readonly number[]) {
    this.node = node;
    this.target = targetLabels(node);
    this.#bounds = bounds;
  }

  /** Applies the event `times` times, as if it had happened `earlierUs` earlier. */
  apply(event: TrafficEvent, times = 1, earlierUs = 0): void {
    const atUs = event.atUs - earlierUs;
    switch (event.type) {
      case 'begin':
        this.inFlight += event.count;
        break;
      case 'end': {
        this.inFlight -= event.count;
        const seconds = (event.atUs - event.request.startedUs) / 1e6;
        for (const table of [this.responses, this.proxied])
          this.#responsesOf(table, event.code).add(atUs, seconds, event.count * times);
        break;
      }
      case 'unreachable':
        this.#responsesOf(this.proxied, 'unreachable').add(atUs, 0, event.count * times);
        break;
      case 'count': {
        const key = counterKey(event);
        const counter = this.#counters.get(key) ?? {
          labels: { ...this.target, ...event.labels, [metricName]: event.metric },
          value: 0,
        };
        counter.value += event.count * times;
        this.#counters.set(key, counter);
        break;
      }
      case 'crash':
        this.inFlight = 0;
        this.responses.clear();
        this.#counters.clear();
        break;
      case 'up':
        this.isUp = event.isUp;
    }
  }

  /** The metrics under the simulator's native names, without `up`. A counter appears with its first event. */
  nativeMetrics(buckets: readonly number[]): readonly ScrapedMetric[] {
    const metric = (name: string, value: number, extraLabels?: Labels): ScrapedMetric => ({
      labels: { ...this.target, ...extraLabels, [metricName]: name },
      value,
      isCounter: name !== 'requests_in_flight',
    });
    const histograms = [...this.responses.values()];
    const sum = (select: (responses: Responses) => number): number =>
      histograms.reduce((total, histogram) => total + select(histogram), 0);
    const duration = 'request_duration_seconds';
    const durationMetrics = (): readonly ScrapedMetric[] => [
      metric(
        `${duration}_count`,
        sum(({ count }) => count),
      ),
      metric(
        `${duration}_sum`,
        sum(({ seconds }) => seconds),
      ),
      ...[...buckets, Number.POSITIVE_INFINITY].map((bound) =>
        metric(
          `${duration}_bucket`,
          sum((responses) => responses.upTo(bound)),
          {
            le: Number.isFinite(bound) ? String(bound) : '+Inf',
          },
        ),
      ),
    ];
    return [
      metric('requests_in_flight', this.inFlight),
      ...[...this.#counters.values()].map(({ labels, value }) => ({
        labels,
        value,
        isCounter: true,
      })),
      ...[...this.responses].map(([code, { count }]) => metric('requests_total', count, { code })),
      ...(histograms.length === 0 ? [] : durationMetrics()),
    ];
  }

  #responsesOf(table: Map<string, Responses>, code: string): Responses {
    const responses = table.get(code) ?? new Responses(this.#bounds);
    table.set(code, responses);
    return responses;
  }
}
