/** Searches the states of one collaboration, and keeps the first counterexample of each defect. */
import type { Finding } from '../rules/finding.ts';
import { choiceAgainst, forkOf, pairedChoices } from './causes.ts';
import {
  collisions,
  deadlockedJoins,
  failures,
  lostWait,
  uncompensated,
  waitingNodes,
} from './defects.ts';
import { explore, moveBetween, pathTo, type State, type Visitor } from './explore.ts';
import { awaitedBy, type BpmnNode, downstreamOf, processOf } from './graph.ts';
import { type View, viewOf } from './move.ts';
import { missingAt } from './moves.ts';
import type { Net } from './net.ts';
import * as reports from './reports.ts';
import { structureFindings, unreachedFindings } from './structure.ts';

/** Of the states with a possible defect at one node, how many are examined for its cause. */
const maxExamined = 200;

/** Further findings have no counterexample, since thousands of long ones would take quadratic time. */
const maxCounterexamples = 100;

export interface SearchOptions {
  readonly maxStates: number;
  /** False ends the search. */
  readonly goesOn: (states: number, findings: readonly Finding[]) => boolean;
  /** False takes every interleaving; tests compare the two. */
  readonly isReduced?: boolean;
}

export function search(net: Net, { maxStates, goesOn, isReduced }: SearchOptions) {
  const structural = structureFindings(net);
  const found = new Map<string, Finding>();
  const reached = new Set<unknown>();
  /** Activities that were complete when a compensation was thrown. */
  const exposed = new Set<BpmnNode>();
  const examined = new Map<BpmnNode, number>();
  const keep = (defect: string, node: BpmnNode, make: () => Finding | undefined): void => {
    const key = `${defect} ${node.id}`;
    const finding = found.has(key) ? undefined : make();
    if (finding !== undefined) found.set(key, finding);
  };
  const counterexample = (state: State) =>
    found.size < maxCounterexamples ? pathTo(net, state) : [];
  const isExamined = (node: BpmnNode): boolean => {
    examined.set(node, (examined.get(node) ?? 0) + 1);
    return (examined.get(node) as number) <= maxExamined;
  };
  const keepLost = (state: State, view: View): boolean => {
    const lost = lostWait(view);
    if (lost !== undefined)
      keep('wait', lost, () => reports.unboundedWait(lost, counterexample(state)));
    return lost !== undefined;
  };
  const visit: Visitor['state'] = (state, view, { isQuiet, isStuck }) => {
    if (lostWait(view) !== undefined) {
      if (isQuiet) keepLost(state, view);
      return;
    }
    if (view.places.some(({ kind, node }) => kind === 'active' && node.trigger === 'compensate'))
      for (const { kind, node } of view.places) if (kind === 'done') exposed.add(node);
    const path = () => pathTo(net, state);
    const joins = deadlockedJoins(view);
    for (const join of earliest(joins))
      keep('join', join, () => {
        const [moves, missing] = [path(), missingAt(view, join)];
        return reports.joinDeadlock(join, missing, choiceAgainst(moves, join, missing), moves);
      });
    if (isStuck && joins.length === 0) {
      const waiting = firstWaiting(waitingNodes(view));
      const [first] = waiting;
      if (first !== undefined && !found.has(`message ${first.id}`) && isExamined(first)) {
        const moves = path();
        const choices = pairedChoices(moves, waiting);
        if (choices.length === 0) found.delete(`choices ${first.id}`);
        keep(choices.length > 0 ? 'choices' : 'message', first, () =>
          reports.messageDeadlock(waiting, choices, moves),
        );
      }
    }
    for (const pair of collisions(view)) {
      const { node } = pair[0];
      if (!isExamined(node)) continue;
      keep('merge', node, () => {
        const moves = path();
        const fork = forkOf(moves, pair);
        return fork && reports.missingJoin(node, fork, moves);
      });
    }
    for (const end of failures(view)) {
      keep('error', end, () => reports.uncaughtError(end, counterexample(state)));
      const left = uncompensated(view).filter((one) => processOf(one) === processOf(end));
      if (left.length > 0)
        keep('compensation', end, () =>
          reports.missingCompensation(left, end, counterexample(state)),
        );
    }
  };
  const soFar = (): readonly Finding[] => [
    ...withoutConsequences([...found.values()], net),
    ...structural,
  ];
  const { traps, ...result } = explore(
    net,
    {
      state: visit,
      move: ({ passes }) => {
        for (const element of passes) reached.add(element);
      },
      goesOn: (states) => goesOn(states, soFar()),
    },
    maxStates,
    isReduced,
  );
  for (const trap of traps) {
    const [first] = trap as [State];
    if (keepLost(first, viewOf(net, first.marking))) continue;
    const nodes = repeatedIn(net, trap);
    const isKnown = nodes.some(({ id }) => found.has(`loop ${id}`));
    if (!isKnown)
      keep('loop', nodes[0] as BpmnNode, () => reports.infiniteLoop(nodes, pathTo(net, first)));
  }
  const findings = soFar();
  const explained = findings.filter(({ rule }) =>
    ['deadlock', 'disconnected', 'infinite-loop'].includes(rule),
  );
  const reported = new Set(
    findings.filter(({ rule }) => rule === 'missing-compensation').flatMap(({ ids = [] }) => ids),
  );
  const unreached = result.isComplete
    ? unreachedFindings(
        net,
        reached,
        exposed,
        new Set(explained.flatMap(({ ids = [] }) => ids.slice(0, 1))),
      ).filter(
        ({ rule, ids = [] }) => rule !== 'missing-compensation' || !reported.has(ids[0] as string),
      )
    : [];
  return { ...result, findings: [...findings, ...unreached] };
}

/** The joins that are not merely behind another of them. */
function earliest(joins: readonly BpmnNode[]): readonly BpmnNode[] {
  if (joins.length < 2) return joins;
  const behind = new Map(joins.map((join) => [join, downstreamOf([join])]));
  const precedes = (one: BpmnNode, other: BpmnNode) => behind.get(one)?.has(other) === true;
  return joins.filter((join) => !joins.some((one) => precedes(one, join) && !precedes(join, one)));
}

/** A node whose senders have ended; or, if each waits for another, all of them. */
function firstWaiting(waiting: readonly BpmnNode[]): readonly BpmnNode[] {
  const blocked = new Set(waiting.map(processOf));
  const first = waiting.find((node) =>
    awaitedBy(node).every(({ receives }) =>
      receives.every(
        ({ source }) => processOf(source) === processOf(node) || !blocked.has(processOf(source)),
      ),
    ),
  );
  return first === undefined ? waiting : [first];
}

/** The nodes that move in a cycle of states, in the order of the flow. */
function repeatedIn(net: Net, trap: readonly State[]): readonly BpmnNode[] {
  const moving = new Set<BpmnNode>();
  for (const state of trap.slice(0, 500))
    for (const next of state.next) moving.add(moveBetween(net, state, next).token.node);
  const all = net.nodes.filter((node) => moving.has(node));
  const looping = all.filter(
    (node) => all.length > 200 || downstreamOf(node.outgoing.map(({ target }) => target)).has(node),
  );
  return looping.length > 0 ? looping : all;
}

/** A second token that a merge lets through also meets others at later merges and strands at later joins. */
function withoutConsequences(findings: readonly Finding[], net: Net): readonly Finding[] {
  const nodes = new Map(net.nodes.map((node) => [node.id, node]));
  const nodeOf = ({ ids = [] }: Finding) => nodes.get(ids[0] as string) as BpmnNode;
  const merges = findings.filter(({ rule }) => rule === 'missing-join');
  const behind = downstreamOf(merges.map(nodeOf));
  const forkOfFinding = ({ ids = [] }: Finding) => ids.at(-1);
  return findings.filter((finding) => {
    if (finding.rule === 'deadlock') return !behind.has(nodeOf(finding));
    if (finding.rule !== 'missing-join') return true;
    const ofSameFork = merges.filter((one) => forkOfFinding(one) === forkOfFinding(finding));
    return earliest(ofSameFork.map(nodeOf)).includes(nodeOf(finding));
  });
}
