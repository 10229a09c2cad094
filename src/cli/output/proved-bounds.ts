/** What an unfinished check of a design has proved, and what makes it large. */
import type { CheckedProperty, FaultBounds } from '../../checker/check-contract.ts';
import type { CheckResult } from '../../index.ts';
import { joinWithAnd } from '../../model/data/join-with-and.ts';
import { formatCount, pluralize } from './formatting.ts';

const describeCrashes = (count: number): string => (count === 1 ? '1 crash' : `${count} crashes`);

/** `no fault`, `1 crash and no timeout`. */
export function describeFaults({ timeouts, crashes, nothingExpires }: FaultBounds): string {
  if (nothingExpires) return 'no fault and no expiry';
  if (timeouts + crashes === 0) return 'no fault';
  return `${crashes === 0 ? 'no crash' : describeCrashes(crashes)} and ${timeouts === 0 ? 'no timeout' : pluralize(timeouts, 'timeout')}`;
}

/** `up to 1 crash and 2 timeouts`, `up to 1 timeout and no crash`. */
export function describeUpTo(bounds: FaultBounds): string {
  const { timeouts, crashes } = bounds;
  if (timeouts + crashes === 0) return describeFaults(bounds);
  return `up to ${crashes === 0 ? `${pluralize(timeouts, 'timeout')} and no crash` : describeFaults(bounds)}`;
}

/** Names some of `total` properties. */
const describeProperties = (names: readonly string[], total: number): string =>
  names.length > 1 && names.length === total
    ? 'every property'
    : joinWithAnd(names.map((name) => `"${name}"`));

/** One clause for each group of properties that get the same words. Those that get none are left out. */
function clausesOf(
  properties: readonly CheckedProperty[],
  wordsOf: (property: CheckedProperty) => string,
): readonly string[] {
  return [...new Set(properties.map(wordsOf))].filter(Boolean).map((words) => {
    const names = properties.filter((one) => wordsOf(one) === words).map(({ name }) => name);
    return `${describeProperties(names, properties.length)} ${words}`;
  });
}

/** The largest bounds of each property. Empty unless the verdict on a design is `unknown`. */
export function describeProved({ verdict, properties, calls }: CheckResult): string {
  if (verdict !== 'unknown' || !calls?.isDesign) return '';
  const clauses = clausesOf(properties, ({ verdict, provedWithin = [] }) =>
    verdict === 'holds'
      ? 'within the full bounds'
      : provedWithin.map((each) => `with ${describeUpTo(each)}`).join(', and '),
  );
  return clauses.join('; ') || (calls.largest ? 'nothing, not even without faults' : '');
}

/** Whether the search has proved every property. Goals can be reached long before it ends. */
export const hasOnlyProofs = (properties: readonly CheckedProperty[]): boolean =>
  properties.every(({ verdict }) => verdict === 'holds') &&
  properties.some(({ kind }) => kind !== 'reachable');

/** For each undecided property, the fewest faults that its proofs do not cover. */
export function describeUnproved({ properties, calls, scope }: CheckResult): readonly string[] {
  if (hasOnlyProofs(properties))
    return ['the checks that follow a proof, such as simulated runs, did not finish'];
  return clausesOf(properties, ({ verdict, provedWithin = [] }) => {
    if (verdict !== 'unknown') return '';
    const proved = provedWithin.filter(({ nothingExpires }) => !nothingExpires);
    const least: FaultBounds[] = [];
    for (const crashes of [0, ...proved.map((one) => one.crashes + 1)].sort((a, b) => a - b)) {
      const covering = proved.filter((one) => one.crashes >= crashes);
      const timeouts = Math.max(0, ...covering.map((one) => one.timeouts + 1));
      const isInBounds =
        crashes <= (scope?.crashes ?? 0) && timeouts <= (calls?.timeouts ?? Infinity);
      if (isInBounds && least.every((one) => one.timeouts > timeouts))
        least.push({ crashes, timeouts });
    }
    if (proved.length === 0 || least.length === 0) return 'within the bounds below';
    return `with ${least.map(describeCombination).join(', with ')}, or with more faults`;
  });
}

function describeCombination(bounds: FaultBounds): string {
  if (bounds.crashes === 0) return pluralize(bounds.timeouts, 'timeout');
  return bounds.timeouts === 0
    ? describeCrashes(bounds.crashes)
    : `${describeFaults(bounds)} together`;
}

export function describeLargest({ verdict, calls }: CheckResult): string {
  if (verdict !== 'unknown' || calls?.largest === undefined) return '';
  const { kind, name, states } = calls.largest;
  const sets =
    calls.whyNoSets && !calls.durations
      ? `; sets of states do not apply, because ${calls.whyNoSets}`
      : '';
  return `the ${kind} ${name} has the most states (${formatCount(states)}), so simplify it or use fewer inputs${sets}`;
}
