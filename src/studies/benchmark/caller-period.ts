/** After how many rounds a caller repeats itself, as when it has a list of keys or a round robin. */
import type { Seed } from '../../simulator/kernel/random.ts';
import { withClients } from './callers.ts';
import {
  type FollowedRequest,
  followRequests,
  hops,
  routesAt,
  serversAt,
} from './follow-requests.ts';
import { lapOf, longestPeriod, type Testbed, turnSizeOf } from './testbed.ts';

/** The rounds in which a caller may still look for its server. */
const firstRounds = 4;

interface Pattern {
  /** The longest period of the operation, of each field of the caller's first message, and of the servers. Without any, it is 1. */
  readonly period: number;
  /** Whether the servers have no period but are the same in every run, as when a counter is hashed. */
  readonly isHashed: boolean;
}

export const noPattern: Pattern = { period: 1, isHashed: false };

/** The period is infinite if other callers go through the same hashed servers. */
export function callerPatternOf(testbed: Testbed): Pattern {
  if (testbed.isOnce) return noPattern;
  const [seed = 1, otherSeed = 2] = testbed.seeds;
  const rounds = roundsOf(testbed, seed);
  const aperiodic = hops.filter((hop) => periodOf(routesAt(testbed, rounds, hop)) === undefined);
  const isRepeatedBy = (other: Testbed): boolean => {
    const again = roundsOf(other, otherSeed);
    return aperiodic.some(
      (hop) => routesAt(testbed, rounds, hop).join(' ') === routesAt(other, again, hop).join(' '),
    );
  };
  const isHashed = aperiodic.length > 0 && isRepeatedBy(testbed);
  const pair = isHashed ? withSecondCaller(testbed) : undefined;
  if (pair?.callers.length === 2 && isRepeatedBy(pair)) return { period: Infinity, isHashed };
  const messages = rounds.map(({ sent }) => sent[0]?.message ?? {});
  const names = [...new Set(messages.flatMap(Object.keys))];
  const sequences = [
    rounds.map(({ operation }) => JSON.stringify({ ...operation, call: undefined })),
    ...hops.map((hop) => rounds.map((round) => serversAt(testbed, round, hop).join())),
    ...names.map((name) => messages.map((one) => JSON.stringify(Reflect.get(one, name)))),
  ];
  return { period: Math.max(...sequences.map((values) => periodOf(values) ?? 1)), isHashed };
}

/** Both callers run together, since `benchmark.operation` numbers the requests of all. */
function withSecondCaller(testbed: Testbed): Testbed {
  const pair = withClients(testbed, 2);
  return { ...pair, callers: [...new Set([...testbed.callers, ...pair.callers])].slice(0, 2) };
}

/** The first request in each round of the last caller, after its first rounds. */
function roundsOf(testbed: Testbed, seed: Seed): readonly FollowedRequest[] {
  const caller = testbed.callers.at(-1) ?? '';
  return followRequests(testbed, seed, lapOf(testbed) * (firstRounds + 3 * longestPeriod))
    .filter(({ process }) => process === caller)
    .filter((_, at) => at % turnSizeOf(testbed, caller) === 0)
    .slice(-3 * longestPeriod);
}

export function periodOf(values: readonly unknown[], most = longestPeriod): number | undefined {
  for (let period = 1; period <= most; period++)
    if (values.slice(period).every((value, at) => value === values[at])) return period;
  return undefined;
}
