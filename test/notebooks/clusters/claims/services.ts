/** What the sentences on retries, circuit breakers and alerts claim. */
import {
  type Claim,
  contextAt,
  type Data,
  deliveries,
  isTimeout,
  type Moment,
  marks,
  processAt,
  sends,
} from './claim.ts';

const breakerIn = (view: Moment['view']): string | undefined =>
  ['closed', 'open', 'halfOpen'].find((state) => processAt(view, 'shop/circuit-breaker').in(state));
const moves = (at: Moment, from: string, to: string): boolean =>
  breakerIn(at.previous) === from && breakerIn(at.view) === to;
const fails = (at: Moment, customer: string): boolean =>
  marks(at, 'failed')[0].call === `c${customer}`;
const isCalled = (at: Moment, customer: string): boolean =>
  sends(at, { key: `c${customer}` }).length > 0;
const isAwaited = (at: Moment, { key, attempt }: Data): boolean =>
  contextAt(at.previous, 'shop/timeout')?.calls.some(
    (call: Data) => call.key === key && call.attempt === attempt,
  );

/** The timeouts since the last success, or since the shop has lost its memory. */
function failuresInRow({ run }: Moment): number {
  const last = run.findLastIndex((step) => marks(step, 'returned')[0] || !step.view.isUp('shop'));
  return marks(run.slice(last + 1), 'failed').length;
}

export const callClaims: readonly Claim[] = [
  [
    /[Cc]ustomer (\d+) is served/,
    (at, customer) => isAwaited(at, deliveries(at, { type: 'reply', key: `c${customer}` })[0]),
  ],
  [
    /^The first call for customer (\d+) arrives/,
    (at, customer) => deliveries(at.run, { type: 'call', key: `c${customer}` }).length === 1,
  ],
  [
    /^After a timeout, attempt (\d+) for customer (\d+) arrives/,
    (at, attempt, customer) =>
      deliveries(at, { attempt, key: `c${customer}` })[0] &&
      sends(at.run, { type: 'call', key: `c${customer}` }).length === Number(attempt),
  ],
  [/payments starts on it/, (at) => contextAt(at.previous, 'payments/desk').working.length === 0],
  [
    /the queue grows to (\d+)/,
    (at, length) => contextAt(at.previous, 'payments/desk').waiting.length === Number(length) - 1,
  ],
  [
    /^The last attempt times out, and customer (\d+) gets an error/,
    (at, customer) => isTimeout(at) && fails(at, customer),
  ],
  [
    /^Wasted work: payments responds for customer (\d+), but the shop no longer waits for that attempt/,
    (at, customer) => !isAwaited(at, deliveries(at, { key: `c${customer}` })[0]),
  ],
  [/^The call of customer (\d+) times out/, (at, customer) => isTimeout(at) && fails(at, customer)],
  [
    /which makes (\d+) failures? in a row: the breaker opens/,
    (at, count) => failuresInRow(at) === Number(count) && moves(at, 'closed', 'open'),
  ],
  [
    /the breaker has counted (\d+) failures?/,
    (at, count) => failuresInRow(at) === Number(count) && moves(at, 'closed', 'closed'),
  ],
  [
    /^The probe times out, so the breaker opens again/,
    (at) => isTimeout(at) && moves(at, 'halfOpen', 'open'),
  ],
  [
    /^The breaker has been open for long enough, and becomes half-open: it will admit one call/,
    (at) => moves(at, 'open', 'halfOpen'),
  ],
  [/^The probe succeeds|the breaker closes/, (at) => moves(at, 'halfOpen', 'closed')],
  [/^Payments is up, but the breaker does not know/, (at) => at.view.isUp('payments')],
  [
    /(?:it|The breaker) rejects customer (\d+) (?:at once, )?without a call(?: or a wait)?/,
    (at, customer) =>
      at.decision?.type === 'invoke' && fails(at, customer) && !isCalled(at, customer),
  ],
  [
    /^The half-open breaker admits the call of customer (\d+) as a probe/,
    (at, customer) => moves(at, 'halfOpen', 'halfOpen') && isCalled(at, customer),
  ],
  [
    /^The breaker is closed, and lets the call of customer (\d+) through/,
    (at, customer) => moves(at, 'closed', 'closed') && isCalled(at, customer),
  ],
];

/** The monitor's own evaluation of the rule, which the narrator repeats for its ratio. */
const alertIn = (view: Moment['view']): Data =>
  contextAt(view, 'monitor')?.memory?.rules[0]?.active[0]?.alert;
const stateIn = (view: Moment['view']): string => alertIn(view)?.state ?? 'inactive';
const goes = (at: Moment, from: string, to: string): boolean =>
  stateIn(at.previous) === from && stateIn(at.view) === to;
const secondsOf = (step?: Pick<Moment, 'atUs'>): number => (step?.atUs ?? 0) / 1e6;
const lastMinute = (at: Moment) => at.run.filter((step) => secondsOf(step) > secondsOf(at) - 75);

export const alertClaims: readonly Claim[] = [
  // An evaluation has the time at which its scrape began, which may time out.
  [
    /^At (\d+):(\d+)/,
    (at, minutes, seconds) => Math.abs(secondsOf(at) - 60 * Number(minutes) - Number(seconds)) < 15,
  ],
  [
    /the error ratio is (\d+) %/,
    (at, percent) => percent === '30' || Number(percent) > 30 === (stateIn(at.view) !== 'inactive'),
  ],
  [
    /the error ratio has no data, so/,
    // A restart loses the samples, or the counter of failures.
    (at) =>
      deliveries(lastMinute(at), { to: 'monitor' }).length < 4 ||
      at.run.some(({ view }) => !view.isUp('shop') || !view.isUp('monitor')),
  ],
  [/the alert is inactive/, (at) => stateIn(at.view) === 'inactive'],
  [
    /no longer above 30 %: the pending alert ends, and nobody was paged/,
    (at) => goes(at, 'pending', 'inactive'),
  ],
  [/no longer above 30 %: the alert is resolved/, (at) => goes(at, 'firing', 'inactive')],
  [/has been above 30 % for long enough: the alert fires/, (at) => marks(at, 'alerted')[0]],
  [/the alert is still firing/, (at) => goes(at, 'firing', 'firing')],
  [/since the window still has the failures/, (at) => marks(lastMinute(at), 'failed')[0]],
  [
    /above 30 %: the alert is pending, and pages nobody yet/,
    (at) => goes(at, 'inactive', 'pending'),
  ],
  [
    /the alert has been pending for ([\d.]+) s/,
    (at, seconds) =>
      Math.abs(
        secondsOf(at) -
          secondsOf(at.run.findLast(({ previous }) => stateIn(previous) !== 'pending')) -
          Number(seconds),
      ) < 15,
  ],
  [
    /payments goes down: every new request of the shop fails/,
    (at) => !at.view.isUp('payments') && !sends(at.later, { from: 'payments' })[0],
  ],
  [/payments is back/, (at) => at.view.isUp('payments')],
  [
    /the shop can reach it again/,
    (at) =>
      at.view.isUp('shop') &&
      at.later.every(
        ({ decision }) =>
          decision?.type !== 'drop' || !/payments/.test(decision.from + decision.to),
      ),
  ],
];
