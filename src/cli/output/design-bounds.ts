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
export function describeDesignBounds({ calls, scope }: CheckResult): string {
  const { timeouts = Infinity, durations } = calls ?? {};
  const { crashes = 0, duplication } = scope ?? {};
  const faults = [describeUpTo({ crashes, timeouts }), duplication && 'requests can be duplicated'];
  if (durations === undefined)
    return [...faults, 'calls can take any time'].filter(Boolean).join('; ');
  const { callsWithinMs, startsWithinMs, restartsAfterMs, restartsWithinMs, pauses } = durations;
  return [
    ...faults,
    pauses > 0 && `up to ${pluralize(pauses, 'pause')} of a process`,
    `calls take at most ${formatDuration(callsWithinMs)}`,
    crashes > 0 &&
      `a restart takes ${restartsAfterMs ? `${formatDuration(restartsAfterMs)} to` : 'at most'} ${formatDuration(restartsWithinMs)}`,
    startsWithinMs &&
      `jobs and workers start ${startsWithinMs === 'any' ? 'at any time' : `within ${formatDuration(startsWithinMs)}`}`,
  ]
    .filter(Boolean)
    .join('; ');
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
    'clock drift, or a late timer of a service',
    !calls?.durations?.startsWithinMs &&
      (kinds.has('job') || kinds.has('worker')) &&
      'jobs or workers that start at different times (--scope startsWithinMs=any)',
  ],
  [
    /^services stay up: only a job, worker, handler or orchestrator can crash$/,
    'a service that is down',
  ],
  [/^calls of (.+) eventually succeed$/, 'calls of $1 that never succeed'],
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
];
