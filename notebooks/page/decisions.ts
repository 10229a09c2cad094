/** The outcome of a run of a commit or consensus protocol. */
import type { Run } from 'counterpoint';

/**
 * The values that the nodes have decided by the end of a run, as text: `commit`, `abort`, a proposed value, several of
 * these, or `nothing yet`.
 */
export function decisionsOf({ end }: { readonly end: Run['end'] }): string {
  const { decided } = end.observed as { readonly decided: Readonly<Record<string, string>> };
  const values = Object.values(decided).map((value) => value.replaceAll('"', ''));
  return [...new Set(values)].sort().join(' and ') || 'nothing yet';
}
