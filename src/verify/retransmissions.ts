/** Carries a counterexample that duplicates messages over to a network that does not. */
import type { CheckConfig } from '../checker/config.ts';
import { pollBudget } from '../checker/search/budget.ts';
import type { Decision } from '../model/relation/decision.ts';
import { enabledDecisions } from '../model/relation/enabled.ts';
import { ImpossibleDecision } from '../model/relation/node-step.ts';
import { apply, initialState } from '../model/relation/relation.ts';
import { stateKey } from '../model/relation/state-key.ts';
import type { State } from '../model/system/state.ts';
import { haveSameNodes } from './within-check.ts';

const maxStates = 3000;

interface Prefix {
  readonly state: State;
  readonly path: readonly Decision[];
  /** How many decisions of the counterexample the path has. */
  readonly done: number;
}

/** The same decisions without duplicates, with the fewest further steps that only send. Undefined if none are found. */
export function withRetransmissions(
  { instance, scope }: CheckConfig,
  decisions: readonly Decision[],
  start: number,
): readonly Decision[] | undefined {
  const { copies } = scope;
  const seen = new Set<string>();
  const extended = (prefix: Prefix, decision: Decision, count: 0 | 1): readonly Prefix[] => {
    pollBudget(100);
    try {
      const { state, effects } = apply(instance, prefix.state, decision, { copies });
      const onlySends = () =>
        effects.some(({ type }) => type === 'send') && haveSameNodes(state, prefix.state);
      if (count === 0 && !onlySends()) return [];
      const done = prefix.done + count;
      const key = `${done} ${stateKey(instance, state)}`;
      if (seen.has(key)) return [];
      seen.add(key);
      return [{ state, done, path: [...prefix.path, decision] }];
    } catch (error) {
      if (error instanceof ImpossibleDecision) return [];
      throw error;
    }
  };
  let level: Prefix[] = [
    { state: initialState(instance, { copies, start }).state, path: [], done: 0 },
  ];
  while (level.length > 0) {
    for (const prefix of level) {
      const next = decisions[prefix.done];
      if (next === undefined) return prefix.path;
      const { duplicate: _, ...plain } = next as Decision & { readonly duplicate?: true };
      level.push(...extended(prefix, plain, 1));
    }
    level = level.flatMap((prefix) =>
      seen.size > maxStates
        ? []
        : enabledDecisions(instance, prefix.state, { scope, timing: 'asynchronous' })
            .filter(({ type }) => type === 'fire' || type === 'deliver')
            .flatMap((decision) => extended(prefix, decision, 0)),
    );
  }
  return undefined;
}
