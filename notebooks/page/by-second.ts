/** Counts what happens in each second of a run: a listener for the lessons on services. */
import type { RunOptions } from 'counterpoint';

type Listener = NonNullable<RunOptions['listener']>;

/** Per-second counts, indexed by the second of the run. */
export interface BySecond {
  /** Requests of customers. */
  readonly requests: readonly number[];
  /** Requests that got a response, by the second in which they were sent. */
  readonly served: readonly number[];
  /** Requests that got a response, by the second of the response. */
  readonly responses: readonly number[];
  /** Calls that were sent to the service `to`, retries included. */
  readonly calls: readonly number[];
  readonly listener: Listener;
}

/**
 * Creates a per-second counter for one run; pass its `listener` to the run. Events after the last second are not
 * counted.
 */
export function bySecond(seconds: number, service: string): BySecond {
  const zeros = (): number[] => Array.from({ length: seconds }, () => 0);
  const counts = { requests: zeros(), served: zeros(), responses: zeros(), calls: zeros() };
  const secondByCall = new Map<string, number>();
  const count = (series: number[], second: number | undefined): void => {
    if (second !== undefined && second < seconds) series[second] = (series[second] ?? 0) + 1;
  };
  const effect: Listener['effect'] = (event, _, atUs) => {
    const second = Math.floor(atUs / 1_000_000);
    if (event.type === 'mark') {
      const { call = '' } = (event.data ?? {}) as { readonly call?: string };
      if (event.name === 'invoked') {
        secondByCall.set(call, second);
        count(counts.requests, second);
      } else if (event.name === 'returned') {
        count(counts.served, secondByCall.get(call));
        count(counts.responses, second);
      }
    } else if (
      event.type === 'send' &&
      event.envelope.message.type === 'call' &&
      event.envelope.to.startsWith(`${service}/`)
    )
      count(counts.calls, second);
  };
  return { ...counts, listener: { effect } };
}

/** The sum of the counts in a half-open range of seconds. */
export function between(counts: readonly number[], from: number, to: number): number {
  return counts.slice(from, to).reduce((sum, count) => sum + count, 0);
}
