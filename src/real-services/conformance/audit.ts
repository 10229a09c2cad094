/** Adds conformance to the audit of a run: its outcome, or why it decides nothing. */
import type { Activity } from '../../model/system/activity.ts';
import type { AuditResult } from '../../model/system/opaque-execution.ts';
import type { Observed } from '../conditions.ts';
import type { Journal } from '../journal/journal.ts';
import type { ConformanceCondition } from './condition.ts';
import type { Readable } from './declaration.ts';

/** For a run that has violated nothing, and can be trusted so far. */
export function auditConformance<V extends Readable>(
  conditions: readonly ConformanceCondition<V>[],
  { observed, view, log }: { readonly observed: Observed; readonly view: V; readonly log: Journal },
  changedServices: readonly string[],
  { activity, vacuity }: AuditResult,
): AuditResult {
  const audits = conditions.map((one) => ({ name: one.name, ...one.audit(observed, view) }));
  const undecided = audits.filter((one) => one.undecided !== undefined);
  const conformance = audits.flatMap(({ name, activity }) => (activity ? [[name, activity]] : []));
  // The log names each query, while the user knows only the condition.
  const unchanged = new Set(activity.unchanged);
  for (const { name, reads } of conditions) {
    const areUnchanged = Object.values(reads).map((query) => unchanged.delete(query.name));
    if (areUnchanged.includes(true) && !areUnchanged.includes(false) && !changedServices.length)
      unchanged.add(name);
  }
  const doubt = audits.find((one) => one.doubt !== undefined)?.doubt;
  const purge = log.changes.lastPurgeOf(
    conditions.flatMap(({ reads }) => Object.values(reads).map(({ name }) => name)),
  );
  const cause = purge
    ? `; its data was last changed by a removal (${purge}), so if that is a clean-up, end the runs before it with lookAheadMs`
    : '';
  return {
    doubt: doubt && doubt + cause,
    vacuity: vacuity ?? undecided[0]?.undecided,
    ...(undecided.length > 0 && { undecided: undecided.map(({ name }) => name) }),
    activity: {
      ...activity,
      unchanged: [...unchanged],
      conformance: Object.fromEntries(conformance),
    },
  };
}

/** Why runs without faults have not tested conformance, if none of them has ended as the design can. */
export function nothingConforms({ conformance = {} }: Activity): string | undefined {
  const [name, compared] =
    Object.entries(conformance).find(
      ([, { reached, unproved }]) => Object.keys({ ...reached, ...unproved }).length === 0,
    ) ?? [];
  if (compared === undefined) return undefined;
  return (
    compared.whyUndecided ??
    `"${name}" is decided by no run, since the operations are not those that the clients declare`
  );
}
