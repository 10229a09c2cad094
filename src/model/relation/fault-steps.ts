/** The decisions in which no process takes a step: crashes, disk losses, partitions and their repair. */
import { withElement } from '../data/arrays.ts';
import type { NodeId } from '../machine/effects.ts';
import { crashedNode, nodeState } from '../node/node.ts';
import { emptyDisk } from '../node/storage.ts';
import type { Instance } from '../system/instance.ts';
import { countFault, nodeAt, type State, stateWith } from '../system/state.ts';
import type { Decision } from './decision.ts';
import { rejectDecision } from './node-step.ts';

type FaultDecision = Extract<Decision, { readonly type: 'crash' | 'loseDisk' | 'cut' | 'mend' }>;

/** The state after the decision. Throws if the decision is not enabled. */
export function applyFault(instance: Instance, state: State, decision: FaultDecision): State {
  const { nodes, flight, cuts, faults } = state;
  switch (decision.type) {
    case 'crash': {
      const { index } = instance.node(decision.node);
      const node = nodeAt(state, index);
      if (!node.up) return rejectDecision(decision, `${decision.node} is already down`);
      const nextNodes = withElement(nodes, index, crashedNode(node));
      return stateWith(state, nextNodes, flight, cuts, countFault(faults, 'crashes'));
    }
    case 'loseDisk': {
      const { index } = instance.node(decision.node);
      const { up, running, operations, agenda, inputs } = nodeAt(state, index);
      if (up) return rejectDecision(decision, `${decision.node} is up`);
      const wiped = nodeState(up, running, operations, emptyDisk, agenda, inputs);
      const nextNodes = withElement(nodes, index, wiped);
      return stateWith(state, nextNodes, flight, cuts, countFault(faults, 'diskLosses'));
    }
    case 'cut': {
      const links = decision.links.map((pair) => linkOf(instance, pair));
      const nextCuts = [...new Set([...cuts, ...links])].sort((a, b) => a - b);
      return stateWith(state, nodes, flight, nextCuts, countFault(faults, 'partitions'));
    }
    case 'mend': {
      const healed = decision.links?.map((pair) => linkOf(instance, pair));
      const nextCuts = healed === undefined ? [] : cuts.filter((link) => !healed.includes(link));
      return stateWith(state, nodes, flight, nextCuts, faults);
    }
  }
}

function linkOf(instance: Instance, [from, to]: readonly [NodeId, NodeId]): number {
  return instance.node(from).index * instance.nodes.length + instance.node(to).index;
}
