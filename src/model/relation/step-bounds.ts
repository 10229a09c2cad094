/** The bounds `timeouts` and `operations` of a scope, which end the growth of terms, ballots and logs. */
import type { NodeState } from '../node/node.ts';
import type { NodeRun } from '../node/node-run.ts';
import { isHistoryMark } from '../system/client-history.ts';
import type { Instance } from '../system/instance.ts';
import type { StepScope } from '../system/scope.ts';
import { nodeAt, type State } from '../system/state.ts';
import type { Decision } from './decision.ts';
import { nodeStep } from './node-step.ts';
import { nodeKey } from './state-key.ts';

/** The number of timeouts after an enabled decision; undefined if the decision exceeds one of the bounds. */
export function timeoutsAfter(
  instance: Instance,
  scope: StepScope,
  state: State,
  decision: Decision,
  timeouts: number,
): number | undefined {
  if (decision.type !== 'fire' && decision.type !== 'invoke') return timeouts;
  const limit = decision.type === 'fire' ? scope.timeouts : scope.operations;
  if (limit === undefined) return timeouts;
  const { crashAfter: _, ...whole } = decision;
  const { node } = instance.placeOf(decision.process);
  const before = nodeAt(state, node);
  const run = nodeStep(instance, node, before, whole);
  if (decision.type === 'invoke') return exceedsOperations(run.node, limit) ? undefined : timeouts;
  if (!isTimeout(instance, before, run)) return timeouts;
  return timeouts < limit ? timeouts + 1 : undefined;
}

/** Whether the firing of a timer counts. A retransmission or a heartbeat that only sends is free. */
export function isTimeout(
  instance: Instance,
  before: NodeState,
  { node, effects }: NodeRun,
): boolean {
  return (
    nodeKey(node) !== nodeKey(before) ||
    effects.some((effect) => effect.type === 'mark' && isObserved(instance, effect.name))
  );
}

export const exceedsOperations = ({ operations }: NodeState, limit: number): boolean =>
  operations.some((started) => started > limit);

/** Whether a mark with this name can change the state. */
export const isObserved = ({ observer, hasHistory }: Instance, mark: string): boolean =>
  observer !== undefined || (hasHistory && isHistoryMark(mark));

/** Whether the states count the operations of every process. An endless workload does not, so that they stay finite. */
export const countsOperations = ({ nodes }: Instance): boolean =>
  nodes.every(({ processes }) => processes.every(({ demand }) => demand?.counts !== false));
