/**
 * Transition coverage: `@xstate/graph` explores each machine of a protocol in isolation, from its initial state, with
 * the events that it receives in simulated runs. A drop in coverage means that a transition has become unreachable.
 */
import { adjacencyMapToArray, getAdjacencyMap, toDirectedGraph } from '@xstate/graph';
import { expect, test } from 'vitest';
import type { AnyEventObject, AnyMachineSnapshot, AnyStateMachine, AnyStateNode } from 'xstate';
import { type AnySystem, instantiate, run } from '../../src/index.ts';
import { builtInSystem } from '../../src/protocols/index.ts';

/** Contexts grow without bound, so only this many are expanded for each state value. */
const contextsPerState = 12;

function transitionsOf(node: AnyStateMachine | AnyStateNode): readonly unknown[] {
  const { edges, children } = toDirectedGraph(node);
  return [
    ...edges.map((edge) => edge.transition),
    ...children.flatMap(({ stateNode }) => transitionsOf(stateNode)),
  ];
}

function takenTransitions(
  machine: AnyStateMachine,
  input: unknown,
  events: readonly AnyEventObject[],
): readonly unknown[] {
  const contexts = new Map<string, Set<string>>();
  const serializeState = (snapshot: AnyMachineSnapshot): string => {
    const value = JSON.stringify(snapshot.value);
    const context = JSON.stringify(snapshot.context);
    const expandedContexts = contexts.get(value) ?? new Set();
    contexts.set(value, expandedContexts);
    if (expandedContexts.size < contextsPerState) expandedContexts.add(context);
    return expandedContexts.has(context) ? value + context : value;
  };
  return adjacencyMapToArray(getAdjacencyMap(machine, { input, events, serializeState })).flatMap(
    ({ state, event }) => machine.getTransitionData(state as AnyMachineSnapshot, event),
  );
}

/** For the first process of each machine, the number of its event and timer transitions that are taken. */
function coverageOf(system: AnySystem): Record<string, number> {
  const received = new Map<string, Map<string, AnyEventObject>>();
  for (const scenario of Object.keys(system.scenarios ?? {}))
    for (const { effects } of run(system, { seed: 1, scenario, trace: true, horizonMs: 2000 })
      .trace)
      for (const effect of effects)
        if (effect.type === 'step') {
          const events = received.get(effect.process) ?? new Map();
          received.set(effect.process, events.set(JSON.stringify(effect.event), effect.event));
        }
  const coverage: Record<string, number> = {};
  for (const { address, process } of instantiate(system).nodes.flatMap((node) => node.processes)) {
    const { machine, input } = process;
    if (machine.id in coverage) continue;
    const taken = new Set(
      takenTransitions(machine, input, [...(received.get(address)?.values() ?? [])]),
    );
    coverage[machine.id] = new Set(
      transitionsOf(machine).filter((transition) => taken.has(transition)),
    ).size;
  }
  return coverage;
}

// The minimums are regression baselines from our own output. Recovery, Raft's extensions and eventless transitions are
// not explored.
test.each([
  ['two-phase-commit', { coordinator: 14, participant: 15 }],
  ['three-phase-commit', { coordinator: 14, participant: 21 }],
  ['three-phase-commit/quorum', { coordinator: 12, participant: 27 }],
  ['paxos-commit', { participant: 8, acceptor: 7, leader: 12 }],
  ['paxos', { proposer: 12, learner: 2, acceptor: 7 }],
  ['multi-paxos', { server: 17, client: 4 }],
  ['primary-backup', { 'view-server': 5, server: 14, client: 11 }],
  ['raft', { server: 27, client: 4 }],
])('%s: the machines take at least %j transitions', (name, floors) => {
  const coverage = coverageOf(builtInSystem(name) as AnySystem);
  expect(Object.keys(coverage).sort()).toEqual(Object.keys(floors).sort());
  for (const [machine, floor] of Object.entries(floors))
    expect(coverage[machine], machine).toBeGreaterThanOrEqual(floor);
});
