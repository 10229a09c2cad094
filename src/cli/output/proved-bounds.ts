/** What an unfinished check of a design has proved, and what makes it large. */
import type { FaultBounds } from '../../checker/check-contract.ts';
import type { CheckResult } from '../../index.ts';
import { joinWithAnd } from '../../model/data/join-with-and.ts';
import { formatCount, pluralize } from './formatting.ts';

/** `no fault`, `1 crash and no timeout`. */
export function describeFaults({ timeouts, crashes, nothingExpires }: FaultBounds): string {
  if (nothingExpires) return 'no fault and no expiry';
  if (timeouts + crashes === 0) return 'no fault';
  const ofCrashes = crashes === 1 ? '1 crash' : `${crashes} crashes`;
  return `${crashes === 0 ? 'no crash' : ofCrashes} and ${timeouts === 0 ? 'no timeout' : pluralize(timeouts, 'timeout')}`;
}

/** One clause for each group of properties with the same largest bounds. Empty if the search has finished. */
export function describeProved({ verdict, properties, calls }: CheckResult): string {
  if (verdict !== 'unknown' || calls?.largest === undefined) return '';
  const namesByBounds = new Map<string, string[]>();
  for (const { name, verdict, provedWithin = [] } of properties) {
    const bounds =
      verdict === 'holds'
        ? 'within the full bounds'
        : provedWithin.map((each) => `with ${describeFaults(each)}`).join(', and ');
    if (bounds !== '') namesByBounds.set(bounds, [...(namesByBounds.get(bounds) ?? []), name]);
  }
  const clauses = [...namesByBounds].map(([bounds, names]) =>
    names.length > 1 && names.length === properties.length
      ? `every property ${bounds}`
      : `${joinWithAnd(names.map((name) => `"${name}"`))} ${bounds}`,
  );
  return clauses.join('; ') || 'nothing, not even without faults';
}

export function describeLargest({ verdict, calls }: CheckResult): string {
  if (verdict !== 'unknown' || calls?.largest === undefined) return '';
  const { kind, name, states } = calls.largest;
  const sets = calls.whyNoSets ? `; sets of states do not apply, because ${calls.whyNoSets}` : '';
  return `the ${kind} ${name} grows most, with ${formatCount(states)} states of its own${sets}`;
}
