/** What requests use under load, by the batch means of one long run (Law, Simulation Modeling and Analysis, chapter 9). */
import { formatCount } from '../../reports/page/cells.ts';
import { estimate, proportionEstimate } from '../../statistics/estimate.ts';
import { type Figure, hasValue } from './figure.ts';
import { lastingSchedules } from './lasting-faults.ts';
import type { Latency } from './measure-requests.ts';
import { hasFaults } from './sample-load.ts';
import { clearLead, meanOf } from './steady-state.ts';
import { deferralMsOf, readyMsOf, type Testbed } from './testbed.ts';
import { type AddedFaults, type TimedRequest, timeRequests } from './time-requests.ts';
import { type Reading, UsageMeter } from './usage-meter.ts';

/** Per request, with heartbeats and retransmissions. The note of a figure has the window in which it was measured. */
export type Usage = Readonly<Record<'messages' | 'fsyncs' | 'diskUtilisation', Figure>> & {
  /** How the system fails in this run, although it does not in the shorter ones for latency. */
  readonly failure?: string;
  /** The fsyncs of the same requests, each alone. */
  readonly singleFsyncs?: number;
  /** True if the run has clearly fewer fsyncs than that, false if it has all of them, and absent if neither is certain. */
  readonly sharesFsyncs?: boolean;
};

/** The runs for latency can be shorter than a timer. This one is the same with every budget. */
const longRun = { seconds: 20, minRequests: 1000, maxRequests: 5000, batches: 10 };

/** The readings before the first of some consecutive responses, and at the last. */
interface Batch {
  readonly responses: number;
  readonly from: Reading;
  readonly to: Reading;
}

export const noUsage = (reason: string): Usage => ({
  messages: { reason },
  fsyncs: { reason },
  diskUtilisation: { reason },
});

/** `fsyncsAlone` has those of one request of each type. */
export function measureUsage(
  latency: Latency,
  faults: AddedFaults,
  fsyncsAlone: ReadonlyMap<string, number>,
): Usage {
  const { placements, overload, servedPerSecond, mismatch, unanswered } = latency;
  if (mismatch !== undefined || unanswered > 0) return noUsage(mismatch ?? 'no response');
  const [first] = placements as [Testbed];
  const { perSecond, lossPercent } = first.deployment;
  const wanted = longRun.seconds * (servedPerSecond ?? perSecond);
  const count = Math.round(Math.min(Math.max(wanted, longRun.minRequests), longRun.maxRequests));
  const runMs = (1000 * count) / perSecond;
  const begun = typeof faults === 'string' ? faults : faults.filter(({ atMs = 0 }) => atMs < runMs);
  // The cost of a transient fault would be spread over however many requests the run has.
  const lasting = overload ?? lastingSchedules(first, begun, runMs)[0] ?? [];
  const runs = placements.map((placed) => {
    const meter = new UsageMeter(placed, 2 * deferralMsOf(placed));
    return { meter, requests: timeRequests(placed, count, placed.seeds[0] ?? 1, lasting, meter) };
  });
  const requests = runs.flatMap((run) => run.requests);
  const withFaults = hasFaults(lasting) ? ', with the lasting faults from the start' : '';
  const failure = failureOf(
    requests,
    overload || hasFaults(faults) ? undefined : latency.abortRate(),
  );
  if (failure) {
    const reason = `in a run of ${formatCount(count)} requests${withFaults}, ${failure}`;
    return { ...noUsage(reason), failure: reason };
  }
  const windows = runs.map((run) => batchesOf(run.requests, run.meter.start, !overload));
  if (windows.some((batches) => batches.some(({ responses }) => responses === 0)))
    return noUsage(`no steady state in a run of ${formatCount(count)} requests`);
  const [from, to] = [windows[0]?.[0]?.from, windows[0]?.at(-1)?.to].map((reading) =>
    Number((((reading?.atMs ?? 0) - readyMsOf(first)) / 1000).toPrecision(2)),
  );
  const note = `${from} to ${to}\u00a0s into the load${overload ? ' with a growing backlog' : ''}${withFaults || (hasFaults(faults) ? ', without the added faults' : '')}`;
  const figure = (valuesOf: (window: readonly Batch[]) => readonly number[], max = Infinity) => ({
    ...meanOfBatches(windows.map(valuesOf), max),
    note,
  });
  const perRequest = (name: 'messages' | 'fsyncs') =>
    figure((window) =>
      ratiosOf(
        window,
        ({ from, to }) => to[name] - from[name],
        ({ responses }) => responses,
      ),
    );
  const usage = {
    messages: perRequest('messages'),
    fsyncs: perRequest('fsyncs'),
    diskUtilisation: figure(busiestDiskOf, 1),
  };
  const singleFsyncs = meanOf(requests.map(({ type }) => fsyncsAlone.get(type) ?? Number.NaN));
  // Fsyncs that are deferred, or that come from a periodic timer, would distort the ratio.
  if (Number.isNaN(singleFsyncs) || !runs.every(isDrained)) return usage;
  // An abort or a lost message spares at most the work of its request, but most faults can spare that of all.
  const spared = onlySlows(lasting)
    ? meanOf(requests.map(({ isAborted }) => Number(isAborted))) +
      (usage.messages.value * lossPercent) / 100
    : 1;
  const fsyncs = meanOf(runs.map(({ meter }) => meter.read().fsyncs)) / count;
  const expected = singleFsyncs * (1 - spared);
  if (clearLead * fsyncs < expected) return { ...usage, singleFsyncs, sharesFsyncs: true };
  // Two systems with group commit can save a little more and a little less than a clear share.
  const least = Math.max(0.995 * expected, singleFsyncs / clearLead);
  const hasAll = singleFsyncs > 0 ? fsyncs >= least : fsyncs === 0;
  return { ...usage, singleFsyncs, ...(hasAll && { sharesFsyncs: false }) };
}

const onlySlows = (faults: AddedFaults): boolean =>
  typeof faults !== 'string' &&
  faults.every(({ fault }) => ['slow', 'slow-disk', 'packet-loss'].includes(fault));

const isDrained = ({ meter, requests }: { meter: UsageMeter; requests: readonly TimedRequest[] }) =>
  meter.isDrained(Math.max(...requests.map(({ endMs }) => endMs)));

/** `expected` is the share of aborts in shorter runs, if their conditions are the same. */
function failureOf(
  requests: readonly TimedRequest[],
  expected: Figure | undefined,
): string | undefined {
  const percent = (count: number): string =>
    `${Number(((100 * count) / requests.length).toPrecision(2))}\u00a0%`;
  const unanswered = requests.filter(({ endMs }) => endMs === Infinity).length;
  if (unanswered > 0) return `${percent(unanswered)} get no response`;
  const aborted = requests.filter(({ isAborted }) => isAborted).length;
  // Aborts come in bursts, so the intervals of two equal runs can miss each other.
  return hasValue(expected) && proportionEstimate(aborted, requests.length).low > 2 * expected.high
    ? `${percent(aborted)} abort`
    : undefined;
}

/**
 * The window of a steady run follows the first third of its arrivals, and ends with the last. An overloaded run counts whole,
 * since some of a request's work can be done long before its response.
 */
function batchesOf(run: readonly TimedRequest[], start: Reading, isSteady: boolean): Batch[] {
  const responses = run.toSorted((a, b) => a.endMs - b.endMs);
  const answeredBefore = (nth: number): number => {
    const { endMs, ms } = run[nth] as TimedRequest;
    return responses.findLastIndex((response) => response.endMs <= endMs - ms) + 1;
  };
  const [first, last] = isSteady
    ? [Math.max(1, answeredBefore(Math.floor(run.length / 3))), answeredBefore(run.length - 1)]
    : [0, run.length];
  const cutAt = (batch: number): number =>
    Math.round(first + (Math.max(0, last - first) * batch) / longRun.batches);
  const readingAt = (batch: number): Reading => responses[cutAt(batch) - 1]?.reading ?? start;
  return Array.from({ length: longRun.batches }, (_, batch) => ({
    responses: cutAt(batch + 1) - cutAt(batch),
    from: readingAt(batch),
    to: readingAt(batch + 1),
  }));
}

/** The estimate from the value of each batch in each placement of the clients. */
function meanOfBatches(values: readonly (readonly number[])[], max: number) {
  const means = (values[0] ?? []).map((_, at) => meanOf(values.map((run) => run[at] ?? 0)));
  const { mean = 0, low, high } = estimate(means) ?? {};
  const clamp = (one: number): number => Math.min(Math.max(0, one), max);
  return { value: clamp(mean), low: clamp(low ?? mean), high: clamp(high ?? mean) };
}

/** A value for each batch. Their mean is the ratio of the totals, and their variance is that of the ratio estimator. */
function ratiosOf(
  window: readonly Batch[],
  amountOf: (batch: Batch) => number,
  sizeOf: (batch: Batch) => number,
): readonly number[] {
  const size = meanOf(window.map(sizeOf)) || Infinity;
  const ratio = meanOf(window.map(amountOf)) / size;
  return window.map((batch) => ratio + (amountOf(batch) - ratio * sizeOf(batch)) / size);
}

const busiestDiskOf = (window: readonly Batch[]): readonly number[] =>
  [...(window.at(-1)?.to.diskMs.keys() ?? [])]
    .map((disk) =>
      ratiosOf(
        window,
        ({ from, to }) => (to.diskMs.get(disk) ?? 0) - (from.diskMs.get(disk) ?? 0),
        ({ from, to }) => to.atMs - from.atMs,
      ),
    )
    .reduce(
      (a, b) => (meanOf(b) > meanOf(a) ? b : a),
      window.map(() => 0),
    );
