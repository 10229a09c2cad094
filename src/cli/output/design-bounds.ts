/** The bounds and assumptions of a design's check in plain words, without those that cannot matter to that design. */
import type { DesignOrigin } from '../../designs/origin.ts';
import type { AnySystem, AnyTransitionSystem, CheckResult } from '../../index.ts';
import { formatDuration } from '../../model/data/format-duration.ts';
import { describeAssumptions, pluralize } from './formatting.ts';
import { describeUpTo } from './proved-bounds.ts';

/** Such as `workflow` and `worker`. */
export function processKinds(
  system: AnySystem | AnyTransitionSystem,
  { parameters }: CheckResult,
): ReadonlySet<string> {
  const { design }: Partial<DesignOrigin> = Object(system.kind === 'system' && system.search);
  return new Set(Object.values(design?.build(parameters).processes ?? {}).map(({ kind }) => kind));
}

/** `up to 1 crash and 2 timeouts; calls take at most 200 ms; a restart takes at most 1 s`. */
export function describeDesignBounds(result: CheckResult): string {
  const faults = {
    crashes: result.scope?.crashes ?? 0,
    timeouts: result.calls?.timeouts ?? Infinity,
  };
  return [describeUpTo(faults), ...otherDesignBounds(result)].join('; ');
}

/** The timeouts that the design has not chosen, each with its option. */
export const describeDefaultLimits = ({ calls }: CheckResult): readonly string[] =>
  (calls?.defaultLimits ?? []).map(({ option, ms, service }) =>
    option === 'timeout'
      ? `a call without a timeout() policy times out after ${formatDuration(ms)}`
      : `a transaction of ${service} times out after ${formatDuration(ms)} (${option})`,
  );

/** All but the numbers of crashes and timeouts. */
export function otherDesignBounds(
  { calls, scope }: CheckResult,
  mayCrash = scope?.crashes !== 0,
): readonly string[] {
  const { durations } = calls ?? {};
  const faults = scope?.duplication ? ['requests can be duplicated'] : [];
  if (durations === undefined) return [...faults, 'calls can take any time'];
  const { callsWithinMs, startsWithinMs, restartsAfterMs, restartsWithinMs, pauses } = durations;
  return [
    ...faults,
    pauses > 0 && `up to ${pluralize(pauses, 'pause')} of a process`,
    `calls take at most ${formatDuration(callsWithinMs)}`,
    mayCrash &&
      `a restart takes ${restartsAfterMs ? `${formatDuration(restartsAfterMs)} to` : 'at most'} ${formatDuration(restartsWithinMs)}`,
    startsWithinMs &&
      `jobs and workers start ${startsWithinMs === 'any' ? 'at any time' : `within ${formatDuration(startsWithinMs)}`}`,
  ].filter((bound) => typeof bound === 'string');
}

/** `missed` has what the assumptions exclude. An assumption that has no such wording is in `others`, as it is. */
export function blindSpots(result: CheckResult, kinds: ReadonlySet<string>) {
  const table = negations(result, kinds);
  const missed: string[] = [];
  const others: string[] = [];
  for (const assumption of describeAssumptions(result)) {
    const [pattern, ...texts] = table.find(([one]) => one.test(assumption)) ?? [];
    if (pattern === undefined) others.push(assumption);
    else for (const text of texts) if (text) missed.push(assumption.replace(pattern, text));
  }
  missed.push('an operation that is not atomic, or whose effect is lost');
  if (result.fairness !== undefined || result.scope?.crashes !== 0)
    missed.push('a process that stops for good');
  return { missed, others };
}

/** Each pattern matches a whole assumption, so that no part of one gets lost. */
const negations = (
  { calls }: CheckResult,
  kinds: ReadonlySet<string>,
): readonly (readonly [RegExp, ...(string | false)[]])[] => [
  // These two are said of every design.
  [/^call level: each operation is atomic and durable, and a crashed process restarts$/],
  [
    /^call level: the orchestrator is correct, so it logs each response once and resends each call until it has one$/,
    'a mistake of the workflow engine itself',
  ],
  [
    /^(outside a pause, )?a request takes effect within (.+) of being sent or unblocked, or never, even after its timeout; all clocks run at one rate, and the timers of services fire on time(; jobs and workers start together)?$/,
    '$1a request that takes effect more than $2 late, even one that has timed out',
    calls?.durations?.pauses === 0 &&
      'a process that stalls, as in a long garbage collection (--scope pauses=1)',
    'clock drift, or a late timer of a service',
    !calls?.durations?.startsWithinMs &&
      (kinds.has('job') || kinds.has('worker')) &&
      'jobs or workers that start at different times (--scope startsWithinMs=any)',
  ],
  [
    /^services stay up: only a job, worker, handler or orchestrator can crash$/,
    'a service that is down',
  ],
  [
    /^no job starts after a crash of its node$/,
    'a job that starts after a crash of its node (--scope startsWithinMs=any)',
  ],
  [/^calls of (.+) eventually succeed$/, 'calls of $1 that never succeed'],
  [
    /^calls of (.+) are not always abandoned$/,
    'calls of $1 that are abandoned every time, as the loser of a race is',
  ],
  [/^it is not always too early when (.+)$/, 'a timer that comes too early every time: $1'],
  [/^no execution leaves the constraint$/, 'a state beyond the constraint'],
  [
    /^no deadline runs before all workers have started$/,
    'a deadline that runs before all workers have started',
  ],
  [
    /^(.+): an acknowledged message never comes again, although in a standard queue of SQS it can$/,
    'a message of $1 that comes again after its ack, as it can in a standard queue of SQS',
  ],
  [
    /^(.+): duplicates are dropped forever, and not only for the five minutes of SQS$/,
    'a duplicate that $1 accepts, as SQS does after five minutes',
  ],
  [
    /^(.+): no entry is evicted, or lost in a restart (\(.+\))$/,
    'an entry of $1 that is evicted, or lost in a restart $2',
  ],
  [
    /^(.+): a select returns its rows sorted, while PostgreSQL promises no order beyond its orderBy$/,
    'rows of $1 in another order, since PostgreSQL promises none beyond the orderBy',
  ],
  [
    /^(.+): a snapshot is taken when its transaction begins, not at the first statement$/,
    'a commit in $1 between the start of a transaction and its first statement, which PostgreSQL would see',
  ],
  [
    /^(.+): a serializable transaction fails only if it must, while PostgreSQL also fails others$/,
    'a needless serialization failure in $1, which PostgreSQL can have',
  ],
  [
    /^(.+): a session lasts as long as its process uses it, although a network can break its connection$/,
    'a session of $1 whose connection breaks while it is in use, as in a crash of $1',
  ],
  [
    /^(.+): a deadlock is detected at once, while PostgreSQL waits for its deadlock_timeout$/,
    'a deadlock in $1 that lasts until the deadlock_timeout of PostgreSQL',
  ],
  [
    /^(.+): a statement that a policy can reroute takes its locks and its serial number, and commits, in one step$/,
    'a race within one statement on $1 that a policy can reroute',
  ],
  [
    /^(.+): of the equal statements that a program has left waiting, only one takes effect, or three if they increment$/,
    'several equal statements that were left waiting in $1 and all take effect (over three, if they increment)',
  ],
  [
    /^(.+): a statement on more than (\d+) rows takes them in few orders, and pauses at most once$/,
    'a statement on more than $2 rows of $1 that takes them in an unusual order, or pauses twice',
  ],
  [/^(.+): equal rows of (.+) share one lock$/, 'equal rows of $1.$2 that are locked separately'],
  [
    /^(.+): (.+) has a column (.+), although its rows omit it$/,
    'a misspelt column: no row of $1.$2 has $3',
  ],
  [
    /^(.+): a retry after a deadlock or a serialization-failure waits for its longest backoff, and has a budget of its own$/,
    'a retry after a conflict in $1 that comes before its longest backoff, or shares its budget',
  ],
];
