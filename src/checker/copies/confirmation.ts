/** Decides which violations of a search stand, although its limit on copies has dropped messages. */
import type { RunFile } from '../../model/relation/trace.ts';
import type { AlwaysPossible } from '../../model/system/property.ts';
import type { View } from '../../model/system/view.ts';
import type { CheckedProperty, CheckResult } from '../check-contract.ts';
import { type CheckConfig, isSafety } from '../config.ts';
import { searchGoal } from '../goal-search.ts';
import { withBudget } from '../search/budget.ts';
import {
  decisionsOf,
  dropsOnlyEndlessResends,
  realCounterexample,
  spuriousDrops,
} from './real-counterexample.ts';

/** The highest limit that a check sets by itself. */
export const maxCopies = 64;

/** Whether every copy that a limit drops could have been lost. */
export const mayLoseAll = ({ instance, scope }: CheckConfig): boolean =>
  scope.loss && instance.network.reliable.length === 0;

/**
 * The result in which each violation that may be due to the limit is `unknown`, with the reason `copies`.
 * `isEndless`: whether resends can fill every limit.
 */
export function withConfirmedViolations(
  config: CheckConfig,
  result: CheckResult,
  isEndless: () => boolean,
): CheckResult {
  if (config.declaresCopies || !result.merged || result.verdict !== 'violated') return result;
  const properties = result.properties.map((property): CheckedProperty => {
    if (property.verdict !== 'violated') return property;
    const { name, kind, exercised, counterexample, counterexamples } = property;
    const unknown = { name, kind, exercised, verdict: 'unknown', reason: 'copies' } as const;
    if (kind === 'reachable')
      return mayLoseAll(config) || isHighEnough(config.scope.copies, isEndless)
        ? property
        : unknown;
    const confirmed = ((counterexamples ?? [counterexample]) as RunFile[]).flatMap((file) => {
      if (isSafety(kind)) return realCounterexample(config, file) ?? [];
      const stands =
        kind === 'alwaysPossible' ? isDeadEnd(config, file, isEndless) : isLasso(config, file);
      return stands ? file : [];
    });
    const [first] = confirmed;
    if (first === undefined) return unknown;
    return {
      ...property,
      counterexample: first,
      ...(counterexamples && { counterexamples: confirmed }),
    };
  });
  const isViolated = properties.some(({ verdict }) => verdict === 'violated');
  const isOpen = properties.some(({ reason }) => reason === 'copies');
  return {
    ...result,
    properties,
    verdict: isViolated ? 'violated' : 'unknown',
    ...(isOpen && isEndless() && { fillsEveryLimit: true }),
  };
}

/** No search can do without a limit if resends fill every one. A goal then counts as out of reach once a raised limit has not helped. */
const isHighEnough = (copies: number, isEndless: () => boolean): boolean =>
  copies >= maxCopies || (copies > 1 && isEndless());

function isLasso(config: CheckConfig, file: RunFile): boolean {
  if (spuriousDrops(config, file).length === 0) return true;
  return config.scope.copies > 1 && dropsOnlyEndlessResends(config, file);
}

/** Only the states after the path matter, and those are usually few, so higher limits are first tried on them alone. */
function isDeadEnd(config: CheckConfig, file: RunFile, isEndless: () => boolean): boolean {
  if (spuriousDrops(config, file).length > 0) return false;
  const { applicable, timing, scope } = config;
  const property = applicable.find(({ name }) => name === file.header.property);
  const path = { decisions: decisionsOf(file), start: file.header.start ?? 0 };
  let survived = scope.copies;
  for (let copies = 2 * survived; timing !== 'timed' && copies <= maxCopies; copies *= 2) {
    const { outcome, merged } =
      withBudget(undefined, () =>
        searchGoal(config, property as AlwaysPossible<View>, path, copies),
      ) ?? {};
    if (outcome === 'possible') return false;
    if (outcome === 'unfinished') break;
    if (!merged) return true;
    survived = copies;
  }
  return mayLoseAll(config) || isHighEnough(survived, isEndless);
}
