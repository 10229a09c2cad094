/** After how many rounds a caller repeats itself, as when it has a list of keys or a round robin. */
import type { Seed } from '../../simulator/kernel/random.ts';
import { withClients } from './callers.ts';
import { type FollowedRequest, followRequests } from './follow-requests.ts';
import { longestPeriod, type Testbed, turnSizeOf } from './testbed.ts';

/** The rounds in which a caller may still look for its server. */
const firstRounds = 4;

/**
 * The longest period of the operation, of the receiver and each field of the caller's first message, and of the first disk. Without any, it is 1.
 * It is infinite if callers go through the same servers without a period, as by hashing a counter.
 */
export function callerPeriodOf(testbed: Testbed): number {
  const [seed = 1, otherSeed = 2] = testbed.seeds;
  const rounds = roundsOf(testbed, seed);
  const isShared = (serverOf: (round: FollowedRequest) => unknown): boolean => {
    if (periodOf(rounds.map(serverOf)) !== undefined) return false;
    const pair = withClients(testbed, 2);
    const callers = pair.callers.filter((one) => one !== testbed.callers[0]).slice(0, 1);
    const others = callers.length > 0 ? roundsOf({ ...pair, callers }, otherSeed) : [];
    return others.map(serverOf).join() === rounds.map(serverOf).join();
  };
  if ([receiverOf, diskOf].some(isShared)) return Infinity;
  const messages = rounds.map(({ sent }) => sent[0]?.message ?? {});
  const names = [...new Set(messages.flatMap(Object.keys))];
  const sequences = [
    rounds.map(({ operation }) => JSON.stringify({ ...operation, call: undefined })),
    rounds.map(receiverOf),
    rounds.map(diskOf),
    ...names.map((name) => messages.map((one) => JSON.stringify(Reflect.get(one, name)))),
  ];
  return Math.max(...sequences.map((values) => periodOf(values) ?? 1));
}

const receiverOf = ({ sent }: FollowedRequest) => sent[0]?.to;
const diskOf = ({ disk }: FollowedRequest) => disk;

function roundsOf(testbed: Testbed, seed: Seed): readonly FollowedRequest[] {
  const size = turnSizeOf(testbed, testbed.callers[0] ?? '');
  const count = size * (firstRounds + 3 * longestPeriod);
  return followRequests(testbed, seed, count)
    .slice(size * firstRounds - count)
    .filter((_, at) => at % size === 0);
}

function periodOf(values: readonly unknown[]): number | undefined {
  for (let period = 1; period <= longestPeriod; period++)
    if (values.slice(period).every((value, at) => value === values[at])) return period;
  return undefined;
}
