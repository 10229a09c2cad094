/** What requests use under load, by the batch means of one long run (Law, Simulation Modeling and Analysis, chapter 9). */
import { estimate } from '../../statistics/estimate.ts';
import type { Figure } from './figure.ts';
import { lastingSchedules } from './lasting-faults.ts';
import type { Latency } from './measure-requests.ts';
import { hasFaults } from './sample-load.ts';
import { meanOf } from './steady-state.ts';
import { readyMsOf, type Testbed } from './testbed.ts';
import { type AddedFaults, type TimedRequest, timeRequests } from './time-requests.ts';
import type { Reading } from './usage-meter.ts';

/** Per request, with heartbeats and retransmissions. `idleFsyncs` is what the same requests need one at a time. */
export type Usage = Readonly<Record<'messages' | 'fsyncs' | 'diskUtilisation', Figure>> & {
  readonly idleFsyncs?: Figure;
};

/** The runs for latency can be shorter than a timer. This one is the same with every budget. */
const longRun = { seconds: 10, minRequests: 1000, maxRequests: 5000, batches: 10 };

/** Consecutive responses, and the readings before the first and at the last. */
interface Batch {
  readonly responses: readonly TimedRequest[];
  readonly from: Reading;
  readonly to: Reading;
}

export const noUsage = (reason: string): Usage => ({
  messages: { reason },
  fsyncs: { reason },
  diskUtilisation: { reason },
});

/** `idleFsyncs` has those of each type of request. */
export function measureUsage(
  { placements, overload, servedPerSecond, mismatch, unanswered }: Latency,
  faults: AddedFaults,
  idleFsyncs: ReadonlyMap<string, number>,
): Usage {
  if (mismatch !== undefined || unanswered > 0) return noUsage(mismatch ?? 'no response');
  const [first] = placements as [Testbed];
  const { perSecond } = first.deployment;
  const wanted = longRun.seconds * (servedPerSecond ?? perSecond);
  const count = Math.round(Math.min(Math.max(wanted, longRun.minRequests), longRun.maxRequests));
  // The cost of a transient fault would be spread over however many requests the run has.
  const lasting = overload ?? lastingSchedules(first, faults, (1000 * count) / perSecond)[0] ?? [];
  const runs = placements.map((placed) =>
    batchesOf(placed, timeRequests(placed, count, placed.seeds[0] ?? 1, lasting), !overload),
  );
  if (runs.some((run) => run.length === 0)) return noUsage('no response');
  const note = [
    hasFaults(faults) && `${hasFaults(lasting) ? 'with the lasting' : 'without the added'} faults`,
    runs.map(unseenTimersOf).find(Boolean),
  ]
    .filter(Boolean)
    .join(', ');
  const figure = (valuesOf: (run: readonly Batch[]) => readonly number[], max = Infinity) => {
    const values = runs.map(valuesOf);
    const means = (values[0] ?? []).map((_, at) => meanOf(values.map((run) => run[at] ?? 0)));
    const { mean = 0, low, high } = estimate(means) ?? {};
    const [value = 0, ...bounds] = [mean, low, high].map((one) =>
      Math.min(Math.max(0, one ?? mean), max),
    );
    return { value, low: bounds[0] ?? value, high: bounds[1] ?? value, ...(note && { note }) };
  };
  const perRequest = (amountOf: (batch: Batch) => number) =>
    figure((run) => ratiosOf(run, amountOf, ({ responses }) => responses.length));
  const isIdleKnown = runs
    .flat()
    .every(({ responses }) => responses.every(({ type }) => idleFsyncs.has(type)));
  return {
    messages: perRequest(({ from, to }) => to.messages - from.messages),
    fsyncs: perRequest(({ from, to }) => to.fsyncs - from.fsyncs),
    diskUtilisation: figure(busiestDiskOf, 1),
    ...(isIdleKnown && {
      idleFsyncs: perRequest(({ responses }) =>
        responses.reduce((sum, { type }) => sum + (idleFsyncs.get(type) ?? 0), 0),
      ),
    }),
  };
}

/**
 * None if a request has no response. A steady run loses its first and last tenth, in which it fills and drains. An
 * overloaded one counts whole, since some of a request's work can be done long before its response.
 */
function batchesOf(testbed: Testbed, run: readonly TimedRequest[], isSteady: boolean): Batch[] {
  if (run.length === 0 || run.some(({ reading }) => reading === undefined)) return [];
  const responses = run.toSorted((a, b) => a.endMs - b.endMs);
  const atMs = readyMsOf(testbed);
  const start: Reading = { atMs, messages: 0, fsyncs: 0, diskMs: new Map(), oldestTimerMs: atMs };
  const margin = isSteady ? run.length / 10 : 0;
  const cutAt = (batch: number): number =>
    Math.round(margin + ((run.length - 2 * margin) * batch) / longRun.batches);
  const readingAt = (batch: number): Reading => responses[cutAt(batch) - 1]?.reading ?? start;
  return Array.from({ length: longRun.batches }, (_, batch) => ({
    responses: responses.slice(cutAt(batch), cutAt(batch + 1)),
    from: readingAt(batch),
    to: readingAt(batch + 1),
  }));
}

/** A value for each batch. Their mean is the ratio of the totals, and their variance is that of the ratio estimator. */
function ratiosOf(
  run: readonly Batch[],
  amountOf: (batch: Batch) => number,
  sizeOf: (batch: Batch) => number,
): readonly number[] {
  const size = meanOf(run.map(sizeOf)) || Infinity;
  const ratio = meanOf(run.map(amountOf)) / size;
  return run.map((batch) => ratio + (amountOf(batch) - ratio * sizeOf(batch)) / size);
}

const durationMsOf = ({ from, to }: Batch): number => to.atMs - from.atMs;

const busiestDiskOf = (run: readonly Batch[]): readonly number[] =>
  [...(run.at(-1)?.to.diskMs.keys() ?? [])]
    .map((disk) =>
      ratiosOf(
        run,
        ({ from, to }) => (to.diskMs.get(disk) ?? 0) - (from.diskMs.get(disk) ?? 0),
        durationMsOf,
      ),
    )
    .reduce(
      (a, b) => (meanOf(b) > meanOf(a) ? b : a),
      run.map(() => 0),
    );

/** A timer that runs throughout the batches may cause work that they lack, so their length is named. */
function unseenTimersOf(run: readonly Batch[]): string | false {
  const [{ from }, { to }] = [run[0] as Batch, run.at(-1) as Batch];
  const seconds = Number(((to.atMs - from.atMs) / 1000).toPrecision(2));
  return to.oldestTimerMs <= from.atMs && `without timers of over ${seconds}\u00a0s`;
}
