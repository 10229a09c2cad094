/** Sentences that several commands print: verdicts, scopes, notes. */

import { isSafety } from '../../checker/config.ts';
import type { Remark } from '../../checker/remarks.ts';
import type {
  AnySystem,
  CheckResult,
  Durations,
  MessageCounts,
  Outcome,
  PropertyVerdict,
  Verdict,
  View,
} from '../../index.ts';
import { formatDuration } from '../../model/data/format-duration.ts';
import { boundsSteps, describeScope } from '../../model/system/scope.ts';
import { describeSettled } from '../../reports/story/framing.ts';
import {
  describeAssumptions,
  describeBounds,
  formatCount,
  milliseconds,
  pluralize,
} from '../../reports/verdict/phrases.ts';
import type { StageResult } from '../../verify/index.ts';
import { nonBreakingSpace, wrapText } from './layout.ts';

export { describeAssumptions, describeBounds, formatCount, milliseconds, pluralize };

/** Lists the properties that no run evaluated. */
export function notEvaluatedNote(
  { properties }: AnySystem,
  verdicts: readonly PropertyVerdict[],
  width: number,
): string {
  const names = (properties as readonly { readonly name: string }[])
    .map(({ name }) => name)
    .filter((name) => !verdicts.some((propertyVerdict) => propertyVerdict.name === name));
  if (names.length === 0) return '';
  return `\n${wrapText(`Not evaluated in a run (use check): ${names.join(', ')}.`, width)}`;
}

export function describeOutcome(
  outcome: Outcome,
  reason: string | undefined,
  end: View,
  hadFault: boolean,
  operations?: { readonly arrived: number; readonly invoked: number },
): string {
  switch (outcome) {
    case 'recovered':
      return `${hadFault ? 'recovered' : 'completed'}: ${reason ?? describeSettled(end, operations)}`;
    case 'blocked':
      return `blocked: ${reason ?? 'for no reason given'}`;
    case 'stuck':
      return `stuck: ${reason ?? 'a process waits although it could make progress'}`;
    case 'unknown':
      return `unknown: ${reason ?? 'the run ended too early to classify'}`;
  }
}

/** The option that shows what a remark describes. */
export const scopeOptionOf = ({ scope, startsWithinMs }: Remark): string | undefined =>
  (scope ?? startsWithinMs) &&
  `--scope ${formatSettings({ ...scope, ...(startsWithinMs && { startsWithinMs }) })}`;

export const onlyWithCommonStart = 'only if all start together';

export function describeHolds({ remarks, bounds, calls }: CheckResult): string {
  const isCut = calls?.isDesign && bounds.includes('constraint');
  if (remarks?.some((one) => one.needsCommonStart))
    return `holds ${onlyWithCommonStart}${isCut ? ', and within the constraint' : ''}`;
  if (bounds.includes('timeouts') || bounds.includes('operations'))
    return 'holds in every state within the bounds';
  return `holds in every ${isCut ? 'state within the constraint' : 'reachable state'}`;
}

export function describeCheckScope({ scope }: CheckResult): string | undefined {
  return (
    scope && describeScope(scope).replaceAll(' <= ', `${nonBreakingSpace}<=${nonBreakingSpace}`)
  );
}

export function describeTiming({ timing, calls }: CheckResult): string | undefined {
  const durations = calls?.durations;
  if (durations === undefined) return timing && `${timing} timing`;
  const { startsWithinMs, restartsAfterMs } = durations;
  const starts =
    startsWithinMs === 'any'
      ? 'at any time'
      : startsWithinMs && `within ${formatDuration(startsWithinMs)}`;
  const downtime = restartsAfterMs ? `after ${formatDuration(restartsAfterMs)} and ` : '';
  return `calls within ${formatDuration(durations.callsWithinMs)}, ${starts ? `starts ${starts}, ` : ''}restarts ${downtime}within ${formatDuration(durations.restartsWithinMs)}, pauses <= ${durations.pauses}`;
}

/** Why a check has the verdict `unknown`. */
export function describeUnknown(
  result: CheckResult,
  stoppedBy: string | undefined,
  stage?: StageResult,
): string {
  const { complete, properties } = result;
  if (complete && stoppedBy === undefined && Object.values(stage?.reached ?? {}).includes(false))
    return 'nothing was violated, but the system makes no progress within these bounds';
  if (complete && properties.length === 0)
    return 'no property was evaluated, so the states were only counted';
  const finding = result.calls?.violatedWithLaterStarts
    ? `it can hold ${onlyWithCommonStart}`
    : 'no violation was found in the explored states';
  return `${stoppedBy ?? describeUnknownReason(result)}, and ${finding}`;
}

/** Explains why a check that was not interrupted has the verdict `unknown`. */
function describeUnknownReason(result: CheckResult): string {
  const { complete, stoppedAtGrowth, properties, bounds } = result;
  const hasReason = (wanted: string) => properties.some(({ reason }) => reason === wanted);
  if (stoppedAtGrowth) return 'the search was stopped because a value keeps growing';
  // A counterexample ends a search, even if it then does not replay.
  if (!complete && (hasReason('unfinished') || !hasReason('not replayed')))
    return 'the state budget was exhausted';
  const boundedNames = properties
    .filter(({ reason }) => reason === 'bounds')
    .map(({ name }) => name);
  if (hasReason('not replayed'))
    return 'a counterexample at the call level could not be reproduced with messages within the bounds';
  if (hasReason('unconfirmed'))
    return 'a simulated run suggests a violation but is too long to confirm it';
  if (hasReason('service time'))
    return 'a service is slower than its timeout, which only a check with callsWithinMs follows';
  if (hasReason('approximation'))
    return 'a goal stays possible only if a policy or a bounded queue admits or rejects a call, which the call level allows at any time; use --timing asynchronous';
  if (hasReason('late timers'))
    return 'a timer fires only when no message or choice is pending, and here one can always be pending; use --timing asynchronous or timed';
  if (result.calls !== undefined && boundedNames.join() === 'stuck')
    return `a workflow or job may be stuck beyond ${describeBounds(bounds)}`;
  if (
    boundsSteps(result.scope ?? {}) &&
    properties.some(({ kind, reason }) => reason === 'bounds' && !isSafety(kind))
  )
    return 'bounds on timeouts and operations prove no liveness (add --safety-only)';
  return boundedNames.length === 0
    ? 'the budget for checking a history was exhausted'
    : `whether ${boundedNames.join(' and ')} ${boundedNames.length === 1 ? 'holds' : 'hold'} depends on states beyond ${describeBounds(bounds)}`;
}

/** The meaning of each kind of property. */
export function describeKind(kind: string): string {
  return kindDescriptions[kind] ?? kind;
}

const kindDescriptions: Readonly<Record<string, string>> = {
  invariant: 'in every state',
  transition: 'in every step',
  reachable: 'can happen',
  alwaysPossible: 'stays reachable',
  eventually: 'eventually true',
  leadsTo: 'leads to',
  infinitelyOften: 'infinitely often',
  eventuallyAlways: 'eventually always',
  linearizable: 'of every history',
};

/** The properties for {@link propertyNote}, each with the reason why it was not exercised. */
export function withConstantData({ properties, remarks = [], schedules }: CheckResult) {
  const names = remarks.flatMap(({ kind, subjects = [] }) =>
    kind === 'constant-data' ? subjects : [],
  );
  return properties.map((property) =>
    names.includes(property.name) || (schedules && !property.exercised)
      ? { ...property, reason: 'constant data' }
      : property,
  );
}

/** A note that qualifies a property's verdict, such as why it is unknown or vacuous. */
export function propertyNote({
  verdict,
  exercised,
  kind,
  reason,
  anyTimeouts,
}: PropertyVerdict & { readonly reason?: string; readonly anyTimeouts?: true }): string {
  if (reason === 'not replayed') return 'a counterexample of calls did not replay with messages';
  if (reason === 'unconfirmed') return 'a simulated run suggests a violation';
  if (reason === 'service time') return 'depends on the time of a slow service';
  if (reason === 'approximation') return 'depends on the state of a policy or queue';
  if (reason === 'bounds') return 'depends on states beyond the bounds';
  if (reason === 'late timers') return 'depends on a timer that may never fire';
  if (reason === 'constant data') return 'untested: what it reads never changes';
  if (!exercised && kind === 'linearizable') return 'no operation ever got a response';
  if (!exercised)
    return verdict === 'unknown'
      ? 'its precondition has not been true yet'
      : 'untested: its precondition was never true';
  if (kind === 'reachable') {
    if (verdict === 'holds') return 'it was reached';
    return verdict === 'unknown' ? 'not reached' : 'it cannot happen';
  }
  return anyTimeouts ? 'with any number of timeouts' : '';
}

export function describeMessages({ sent, delivered, duplicated, dropped }: MessageCounts): string {
  const parts = [`${sent} sent`, `${delivered} delivered`];
  if (duplicated > 0) parts.push(`${duplicated} duplicated`);
  if (dropped > 0) parts.push(`${dropped} lost`);
  return parts.join(', ');
}

export function describeStateCounts(
  result: Pick<CheckResult, 'distinct' | 'generated' | 'depth' | 'symbolic'>,
): string {
  if (result.symbolic) return `${pluralize(result.distinct, 'distinct state')}, stored as sets`;
  return `${pluralize(result.distinct, 'distinct state')}, ${formatCount(result.generated)} generated, depth ${result.depth}`;
}

/** The pairs `name=value`, as `--set` and `--scope` accept them. */
export function formatSettings(values: Readonly<Record<string, unknown>>): string {
  return Object.entries(values)
    .map(([name, value]) => `${name}=${String(value)}`)
    .join(' ');
}

/** Durations in words: `mean 40 ms, p50 39 ms, p99 71 ms, max 80 ms`; a single duration is printed alone. */
export function describeDurations({ count, meanMs, maxMs, percentilesMs }: Durations): string {
  if (count === 1 || meanMs === maxMs) return milliseconds(maxMs ?? 0);
  const percentiles = Object.entries(percentilesMs ?? {}).map(
    ([name, value]) => `${name} ${milliseconds(value)}`,
  );
  const labels = [
    `mean ${milliseconds(meanMs ?? 0)}`,
    ...percentiles,
    `max ${milliseconds(maxMs ?? 0)}`,
  ];
  return labels.join(', ');
}

/** Formats a fraction as `99.95 %`. Only exactly 1 is printed as 100 %. */
export function percent(fraction: number): string {
  const rounded = Math.round(fraction * 10_000) / 100;
  if (fraction < 1 && rounded === 100) return '> 99.99 %';
  if (fraction > 0 && rounded === 0) return '< 0.01 %';
  return `${rounded} %`;
}

export const exitCodeByVerdict = { holds: 0, violated: 1, unknown: 3 } as const satisfies Record<
  Verdict,
  number
>;
