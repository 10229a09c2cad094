/** Names the declared operations, choices and timers that never happened in a proof, which then says nothing about them. */

import type { AnyStateNode } from 'xstate';
import type { ProcessDefinition } from '../model/node/node.ts';
import { type DeclaredStep, stepKey } from './states/coverage.ts';
import type { Moves } from './states/moves.ts';

/**
 * Replicas share their choices and timers, so those count if any process of the machine has taken them. Operations are
 * a client's own, unless a symmetry reduction has left out its states.
 */
export function unusedSteps({ instance, coverage }: Moves, isSymmetric: boolean): DeclaredStep[] {
  const definitions = instance.nodes.flatMap(({ processes, families }) => [
    ...processes,
    ...families.values(),
  ]);
  return [...Map.groupBy(definitions, machineOf).values()].flatMap((replicas) => {
    const steps = replicas.flatMap(declaredSteps);
    const alike = Map.groupBy(steps, ({ kind, id, process }) =>
      stepKey(kind, id, kind === 'operation' && !isSymmetric ? process : ''),
    );
    const unused = [...alike.values()]
      .filter((all) => !all.some((one) => coverage.taken[stepKey(one.kind, one.id, one.process)]))
      .map(([first]) => first as DeclaredStep);
    const named = Map.groupBy(unused, ({ kind, name, process }) => stepKey(kind, name, process));
    return [...named.values()].flatMap((all) =>
      all.slice(0, 1).map(({ kind, name, process }) => ({ kind, name, process })),
    );
  });
}

/** Replicas may have a machine each, and different machines may lack an id, so a machine is known by its states and events. */
export const machineKey = ({ id, states, events }: AnyStateNode['machine']): string =>
  `${id} ${Object.keys(states)} ${events}`;

const machineOf = ({ process }: ProcessDefinition): string => machineKey(process.machine);

/** `id` is what the coverage records of the step. */
function declaredSteps({ address, process, demand, stepper }: ProcessDefinition) {
  const step = (kind: DeclaredStep['kind'], name: string, id = name) => ({
    kind,
    name,
    id,
    process: address,
  });
  const afters = (node: AnyStateNode): AnyStateNode['after'] => [
    ...node.after,
    ...Object.values(node.states).flatMap(afters),
  ];
  return [
    ...(demand?.anyOf.map(({ operation }) => step('operation', operation.type)) ??
      (process.operations ?? []).map(({ type }, at) => step('operation', type, `${at}`))),
    ...(process.choices ?? [])
      .filter(({ weight }) => weight !== 0)
      .map(({ event }) => step('choice', event.type)),
    ...afters(process.machine.root as AnyStateNode)
      .filter(({ delay }) => typeof delay === 'number')
      .map(({ delay, eventType, source }) =>
        step(
          'timer',
          `${delay} ms${source.parent ? ` in ${source.path.join('.')}` : ''}`,
          eventType,
        ),
      ),
    ...Object.keys(stepper.machine.implementations.delays).map((name) => step('timer', name)),
  ];
}
