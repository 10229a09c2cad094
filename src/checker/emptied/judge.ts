/** Judges one always-possible property on the states of a monotone graph. */

import type { AlwaysPossible } from '../../model/system/property.ts';
import type { State } from '../../model/system/state.ts';
import type { ValidatedOptions } from '../check-contract.ts';
import type { CheckConfig } from '../config.ts';
import type { MonotoneSpace } from '../monotone/monotone-space.ts';
import { pollBudget } from '../search/budget.ts';
import { isExercised } from '../search/property-evaluator.ts';
import type { Cursor } from '../states/queries.ts';
import { confirmedDeadEnd, Paths } from './suspects.ts';
import type { Claim, Way } from './ways.ts';

/** A property is given up after this many searches for a way that did not finish. */
const maxUnfinished = 3;
/** The paths that are tried on the declared network for one purpose. */
const maxReplays = 10;

interface Graph {
  readonly space: MonotoneSpace;
  readonly config: CheckConfig;
  readonly options: ValidatedOptions;
  /** Whether it has every reachable state, apart from the messages. */
  readonly isWhole: boolean;
}

export const undecided = (
  { name, kind }: Claim,
  reason: 'unfinished' | 'no way found' | 'bounds',
) => ({ name, kind, verdict: 'unknown', exercised: false, reason }) as const;

/** The claim's row, or the result of the check that has confirmed a dead end. */
export function judge(
  { space, config, options, isWhole }: Graph,
  claim: Claim,
  wayFrom: (state: State) => Way,
) {
  const cached = space.properties.find(({ name }) => name === claim.name) as AlwaysPossible<Cursor>;
  const states = [...Array(space.size).keys()];
  const ways = new Map<string, Way>();
  const suspects = new Set<number>();
  let unfinished = 0;
  // The late states come first, since the ways from earlier ones end there.
  for (const index of states.toReversed()) {
    pollBudget(2);
    if (cached.from?.(space.view(index)) === false) continue;
    const row = space.row(index);
    const key = row.join();
    let way = ways.get(key);
    if (way === undefined) {
      way = wayFrom(space.columns.state(row));
      ways.set(key, way);
      if (way === 'unfinished') unfinished++;
    }
    if (way === 'none') suspects.add(index);
    if (unfinished === maxUnfinished) break;
  }
  const paths = new Paths(space, config);
  // A path through an earlier suspect replays no better than the path to that one.
  const firstSuspects = [...suspects]
    .reverse()
    .filter((index) => !suspects.has(paths.parentOf(index) ?? -1));
  for (const index of firstSuspects.slice(0, maxReplays)) {
    const path = paths.toEmptied(index);
    const confirmed = path && confirmedDeadEnd(config, options, claim.name, path);
    if (confirmed) return confirmed;
  }
  if (unfinished === maxUnfinished || (unfinished > 0 && isWhole))
    return undecided(claim, 'no way found');
  if (!isWhole || suspects.size > 0) return undecided(claim, 'unfinished');
  if ([...ways.values()].some((way) => way !== 'found')) return undecided(claim, 'bounds');
  // A duplicate alone may make the property apply, so that takes a path of the declared network.
  const applying = states.filter((index) => isExercised(cached, space.view(index)));
  const candidates = applying.slice(0, maxReplays);
  const { name, kind } = claim;
  const exercised = candidates.length > 0;
  if (exercised && !candidates.some((index) => paths.toEmptied(index)))
    return undecided(claim, 'unfinished');
  return { name, kind, verdict: 'holds', exercised } as const;
}
