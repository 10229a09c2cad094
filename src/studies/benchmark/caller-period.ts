/** After how many rounds a caller repeats itself, as when it has a list of keys or a round robin. */
import { followRequests } from './follow-requests.ts';
import { type Testbed, turnSizeOf } from './testbed.ts';

const longestPeriod = 20;

/** The rounds in which a caller may still look for its server. */
const firstRounds = 4;

/** The longest period of the operation, of the receiver and each field of the caller's first message, and of the first disk. Without any, it is 1. */
export function callerPeriodOf(testbed: Testbed): number {
  const size = turnSizeOf(testbed, testbed.callers[0] ?? '');
  const count = size * (firstRounds + 3 * longestPeriod);
  const rounds = followRequests(testbed, testbed.seeds[0] ?? 1, count)
    .slice(size * firstRounds - count)
    .filter((_, at) => at % size === 0);
  const messages = rounds.map(({ sent }) => sent[0]?.message ?? {});
  const names = [...new Set(messages.flatMap(Object.keys))];
  return Math.max(
    periodOf(rounds.map(({ operation }) => JSON.stringify({ ...operation, call: undefined }))),
    periodOf(rounds.map(({ sent }) => sent[0]?.to)),
    periodOf(rounds.map(({ disk }) => disk)),
    ...names.map((name) => periodOf(messages.map((one) => JSON.stringify(Reflect.get(one, name))))),
  );
}

function periodOf(values: readonly unknown[]): number {
  for (let period = 1; period <= longestPeriod; period++)
    if (values.slice(period).every((value, at) => value === values[at])) return period;
  return 1;
}
