/**
 * Finds the decision that a stored one stands for. Files and tests of releases up to 0.7.0, and paths that a user has
 * passed through `JSON.stringify`, lack what JSON cannot express, such as undefined fields.
 */
import { isUserError } from '../../model/data/errors.ts';
import { isEqualData } from '../../model/data/plain-data.ts';
import type { NodeDefinition, NodeState } from '../../model/node/node.ts';
import { enabledChoices } from '../../model/relation/choices.ts';
import type { Decision } from '../../model/relation/decision.ts';
import { enabledOperations } from '../../model/relation/node-step.ts';
import { viewOf } from '../../model/relation/state-view.ts';
import type { Instance } from '../../model/system/instance.ts';
import type { State } from '../../model/system/state.ts';

/** For a decision that is not enabled: the same one with other data of this state that has the same JSON, if any. */
export function originalOf(
  instance: Instance,
  state: State,
  stored: Decision,
): Decision | undefined {
  if (stored.type === 'deliver' || stored.type === 'drop') {
    const messages = viewOf(instance, state)
      .inFlight.filter(({ from, to }) => from === stored.from && to === stored.to)
      .map(({ message }) => message);
    const message = withSameJson(messages, stored.message);
    return message && { ...stored, message };
  }
  if (stored.type !== 'choose' && stored.type !== 'invoke') return undefined;
  const isActor = ({ address }: { readonly address: string }) => address === stored.process;
  const index = state.nodes.findIndex(({ running }) => running.some(isActor));
  if (index < 0) return undefined;
  const [definition, node] = [
    instance.nodes[index] as NodeDefinition,
    state.nodes[index] as NodeState,
  ];
  if (stored.type === 'choose') {
    const choices = node.running
      .filter(isActor)
      .flatMap((one) => enabledChoices(definition, one, stored.now));
    const event = withSameJson(
      choices.map((choice) => choice.event),
      stored.event,
    );
    return event && { ...stored, event };
  }
  const at = definition.processes.findIndex(isActor);
  const operation = withSameJson(
    at < 0 ? [] : listedOperations(definition, node, at),
    stored.operation,
  );
  return operation && { ...stored, operation };
}

/** A workload with retries and many keys has too many operations to list. */
function listedOperations(definition: NodeDefinition, node: NodeState, processIndex: number) {
  try {
    return enabledOperations(definition, node, processIndex);
  } catch (error) {
    if (isUserError(error)) return [];
    throw error;
  }
}

function withSameJson<T extends { readonly type: string }>(
  candidates: readonly T[],
  stored: T,
): T | undefined {
  const asJson = (value: T): unknown => JSON.parse(JSON.stringify(value));
  return candidates.find(
    (one) =>
      one.type === stored?.type &&
      !isEqualData(one, stored) &&
      isEqualData(asJson(one), asJson(stored)),
  );
}
