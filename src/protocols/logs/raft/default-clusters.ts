/** The default configurations of `raft/set` and `raft-members/set`, inferred from the parameters that are given. */
import type { ParameterValue } from '../../../model/data/parameters.ts';

type ProvidedParameters = Readonly<Record<string, unknown>>;
type Defaults = Readonly<Record<string, ParameterValue>>;

/**
 * Picks the default cluster sizes. Three servers expose quorum bugs, but can be searched exhaustively only with one
 * candidate per term (`bounded`). Two servers need no such bound (`unbounded`), but every quorum contains both of them.
 * Each size finds bugs that the other misses, so both are checked by default.
 */
export const defaultClusters =
  (bounded: Defaults, unbounded: Defaults) =>
  (provided: ProvidedParameters): readonly Defaults[] => {
    if (provided.servers !== undefined)
      return Number(provided.servers) <= 2 ? [unbounded] : [bounded, unbounded];
    return clusterSizes(provided).map((servers) => ({
      ...(servers <= 2 ? unbounded : bounded),
      servers,
    }));
  };

function clusterSizes({ logs, members, standing, orders }: ProvidedParameters): readonly number[] {
  const logCount = String(logs ?? '').match(/\S+/g)?.length;
  if (logCount !== undefined) return [logCount];
  const namedIds = `${standing} ${orders}`.match(/(?<=\bs)\d+\b/g) ?? [];
  const needed = Math.max(Number(members) || 0, ...namedIds.map(Number));
  return needed >= 3 ? [needed] : [3, 2];
}
