/** Finds the longest partial linearization of a history that is not linearizable. */
import type { LongestOrder, Search } from './search.ts';

/** Budgets in steps of the model: for the whole history, and for each of its prefixes. */
const wholeHistoryBudget = 100_000;
const prefixBudget = 5_000_000;

/**
 * Finds the order that linearizes the most returns, and the return that blocks it. Lookahead prunes too early for this,
 * so the history is searched again without it. If that takes too long, successively shorter prefixes are searched for
 * the first return that cannot be linearized.
 */
export function findLongestOrder<State>(search: Search<State>): LongestOrder {
  if (!search.looksAhead) return search.furthest;
  const fullResult = search.prefixSearch(search.returns, false);
  if (fullResult.run(wholeHistoryBudget) === 'illegal') return fullResult.furthest;
  let legal = 0;
  let illegal = search.returns;
  let longest: LongestOrder = { order: [], states: [], blocked: undefined };
  while (illegal - legal > 1) {
    const middle = (legal + illegal) >> 1;
    const prefixSearch = search.prefixSearch(middle, true);
    const progress = prefixSearch.run(prefixBudget);
    if (progress === 'open') return search.furthest;
    if (progress === 'illegal') illegal = middle;
    else {
      legal = middle;
      longest = prefixSearch.furthest;
    }
  }
  return { ...longest, blocked: search.operationOfReturn(illegal) };
}
