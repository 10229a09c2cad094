/** What requests use under load, by the batch means of one long run (Law, Simulation Modeling and Analysis, chapter 9). */
import { formatCount } from '../../reports/page/cells.ts';
import { estimate, proportionEstimate } from '../../statistics/estimate.ts';
import { arrivalsOf } from '../protocols/sample-requests.ts';
import { type AddedFaults, hasFaults } from './added-faults.ts';
import { overlapOf } from './audit.ts';
import { longRunRequests } from './budget.ts';
import { type Figure, hasValue } from './figure.ts';
import { isRepair, lastingSchedules, repairs } from './lasting-faults.ts';
import type { Latency } from './measure-requests.ts';
import { areDrawn } from './preset-faults.ts';
import { RetryStorm } from './retry-storm.ts';
import { meteredRun, type Sharing, sharingOf } from './shared-fsyncs.ts';
import { meanOf, replicatedQuantile } from './steady-state.ts';
import { readyMsOf, type Testbed } from './testbed.ts';
import type { TimedRequest } from './time-requests.ts';
import type { Reading } from './usage-meter.ts';

/** Per request, with heartbeats and retransmissions. The note of a figure has the window in which it was measured. */
export type Usage = Readonly<Record<'messages' | 'fsyncs' | 'diskUtilisation', Figure>> &
  Sharing & {
    /** How the system fails in this run, although it does not in the shorter ones for latency. */
    readonly failure?: string;
    /** The median latency in the window, if this run has the same faults as those. */
    readonly p50Ms?: Figure;
  };

/** The runs for latency can be shorter than a timer. This one is the same with `--quick`. */
const longRun = { seconds: 20, maxRequests: 5000, batches: 10 };

/** The `count` requests of each placement of the clients, unless the run has failed. */
export interface LongRun {
  readonly usage?: Usage;
  readonly count?: number;
  readonly requests?: readonly TimedRequest[];
}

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

export function measureUsage(latency: Latency, faults: AddedFaults, least = 0): LongRun {
  const { placements, overload, servedPerSecond, mismatch, unanswered } = latency;
  if (mismatch !== undefined || unanswered > 0)
    return { usage: noUsage(mismatch ?? 'no response') };
  const [first] = placements as [Testbed];
  const { perSecond } = first.deployment;
  const wanted = longRun.seconds * (servedPerSecond ?? perSecond);
  const count = Math.round(Math.max(Math.min(wanted, longRun.maxRequests), longRunRequests, least));
  const runMs = (1000 * count) / perSecond;
  const begun =
    typeof faults === 'string'
      ? faults
      : faults.filter((fault) => (fault.atMs ?? 0) < runMs || isRepair(fault));
  // The cost of a transient fault would be spread over however many requests the run has.
  const lasting = overload ?? lastingSchedules(first, begun, runMs)[0] ?? [];
  let runs: readonly ReturnType<typeof meteredRun>[];
  try {
    runs = placements.map((placed) =>
      meteredRun(placed, count, lasting, exactArrivalsOf(placed, count)),
    );
  } catch (error) {
    if (!(error instanceof RetryStorm)) throw error;
    const failure = `a run of ${formatCount(count)} requests ends in a retry storm`;
    return { usage: { ...noUsage(failure), failure } };
  }
  const requests = runs.flatMap((run) => run.requests);
  const isMoved = hasFaults(lasting) && !keepsTimes(lasting, faults);
  const hasAllFaults = !hasFaults(faults) || (!isMoved && lasting.length === faults.length);
  const withFaults = hasFaults(lasting)
    ? `, with ${areDrawn(first, lasting) ? 'one draw of ' : ''}the lasting faults${isMoved ? ' moved to its start' : ''}`
    : '';
  const failure = failureOf(requests, latency.abortRate());
  if (failure) {
    const reason = `in a run of ${formatCount(count)} requests${withFaults}, ${failure}`;
    // A fault that was moved is not the one that was asked for, so it costs no rank.
    return { usage: { ...noUsage(reason), ...(!isMoved && { failure: reason }) } };
  }
  const windows = runs.map((run) => batchesOf(run.requests, run.meter.start, !overload));
  if (windows.some((batches) => batches.some(({ responses }) => responses === 0)))
    return { usage: noUsage(`no steady state in a run of ${formatCount(count)} requests`) };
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
    ...sharingOf(runs, lasting),
    ...(hasAllFaults && { p50Ms: medianOf(runs.map((run) => run.requests)) }),
  };
  return { usage, count, requests };
}

/** Poisson arrivals, stretched so that the window has exactly the requested rate. Otherwise chance moves every figure per second. */
function exactArrivalsOf(testbed: Testbed, count: number): readonly number[] {
  const { deployment, seeds } = testbed;
  const arrivalsMs = arrivalsOf(deployment, count, seeds[0] ?? 1, 0);
  const first = Math.floor(count / 3);
  const windowMs = (arrivalsMs.at(-1) ?? 0) - (arrivalsMs[first] ?? 0);
  const factor = (1000 * (count - 1 - first)) / deployment.perSecond / windowMs;
  return arrivalsMs.map((ms) => readyMsOf(testbed) + factor * ms);
}

/** The batches of the last two thirds stand for replications. */
function medianOf(runs: readonly (readonly TimedRequest[])[]): Figure {
  const cutAt = ({ length }: readonly unknown[], batch: number): number =>
    Math.round((length * (1 + (2 * batch) / longRun.batches)) / 3);
  const batches = Array.from({ length: longRun.batches }, (_, batch) =>
    runs.flatMap((run) => run.slice(cutAt(run, batch), cutAt(run, batch + 1))).map(({ ms }) => ms),
  );
  return replicatedQuantile(batches, 0.5, true) ?? { reason: 'no steady state' };
}

const keepsTimes = (lasting: AddedFaults, given: AddedFaults): boolean =>
  typeof lasting !== 'string' &&
  typeof given !== 'string' &&
  lasting.every((fault) => given.includes(fault) && !given.some((one) => repairs(one, fault)));

/** `expected` is the share of aborts in the shorter runs. */
export function failureOf(requests: readonly TimedRequest[], expected: Figure): string | undefined {
  const percent = (count: number): string =>
    `${Number(((100 * count) / requests.length).toPrecision(2))}\u00a0%`;
  const overlap = overlapOf(requests);
  if (overlap) return `it ${overlap}`;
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
