/**
 * Narrows a set of states to a superset of its fair components, under fair scheduling alone. No rule removes a state of
 * such a component, so an empty result is a proof, and the explicit analysis needs to see only what remains.
 */
import { empty } from '../../../../checker/diagrams/nodes.ts';
import { stronglyConnectedComponents } from '../../../../checker/search/components.ts';
import { Steps } from '../../../../checker/search/steps.ts';
import type { Layout } from './layout.ts';
import { dense, type LocalStep } from './moves.ts';
import { Relation, type Selection } from './relation.ts';
import { Saturation } from './saturation.ts';

type Move = NonNullable<Selection['move']>;

/** The faults are bounded, so no cycle has one. */
export const isFree = (step: LocalStep) =>
  step.of !== 'caller' || step.timeouts + step.crashes === 0;

/** The explicit analysis of a state takes about as long as so much work on sets. */
const workPerState = 16;

/**
 * The components must meet `mustVisit`. The narrowing ends once at most `fewStates` states are left. With at most
 * `storableStates`, it also ends if the rule for each class would cost more than their explicit analysis.
 */
export function fairHull(
  layout: Layout,
  region: number,
  mustVisit: number,
  { fewStates, storableStates }: { readonly fewStates: number; readonly storableStates: number },
): number {
  const { sets, moves } = layout;
  const { actionOf, dischargedBy, isStrong } = moves.tables.fairness.scheduling;
  const enabling = (set: number, test: NonNullable<Selection['step']>) =>
    new Relation(layout, {
      stays: true,
      step: (...step) => isFree(step[0]) && test(...step),
    }).image(set);
  let hull = region;
  let mayMove: Move = () => true;
  for (let before = empty; hull !== before && layout.count(hull) > fewStates; ) {
    before = hull;
    const { work } = sets;
    // A cycle of states is a cycle in each column. So a class that no cycle of the columns takes is starved everywhere.
    const componentOf = localComponents(layout, hull, mayMove);
    const move: Move = (column, from, to) => componentOf(column)(from) === componentOf(column)(to);
    mayMove = move;
    const taken = new Set<number>();
    const take = (step: LocalStep): boolean => {
      if (isFree(step)) for (const discharged of dischargedBy(step.kind)) taken.add(discharged);
      return false;
    };
    new Relation(layout, { move, step: take }).visit(hull);
    const enabled = new Set<number>();
    const isAlwaysEnabled = (action: number, column: number, from: number) =>
      componentOf(column)(from).every((value) =>
        (column < moves.serviceCount
          ? moves.timers(column)(value)
          : moves.ofCaller(column)(value).own
        ).some((step) => isFree(step) && actionOf(step.kind) === action),
      );
    const starved = enabling(hull, ({ kind }, column, from) => {
      const action = actionOf(kind);
      if (action === 0) return false;
      enabled.add(action);
      return !taken.has(action) && (isStrong(action) || isAlwaysEnabled(action, column, from));
    });
    hull = sets.difference(hull, starved);
    const onCycles = new Saturation(new Relation(layout, { step: isFree, move }));
    hull = onCycles.closure(sets.intersection(hull, mustVisit), hull);
    if (hull !== before) continue;
    const count = layout.count(hull);
    if (count <= storableStates && count * workPerState < enabled.size * (sets.work - work)) break;
    // Each state of a fair component follows a state that meets the class (Kesten, Pnueli and Raviv 1998).
    for (const action of enabled) {
      const disabled = sets.difference(
        hull,
        enabling(hull, ({ kind }) => actionOf(kind) === action),
      );
      if (disabled === hull) continue;
      const step = (one: LocalStep) => isFree(one) && dischargedBy(one.kind).includes(action);
      const after = sets.intersection(new Relation(layout, { step, move }).image(hull), hull);
      hull = isStrong(action)
        ? sets.union(disabled, onCycles.closure(after, hull))
        : onCycles.closure(sets.union(disabled, after), hull);
    }
  }
  return hull;
}

/** By column and value: its strongly connected component, under the moves that the states of the set can make. */
function localComponents(layout: Layout, set: number, mayMove: Move) {
  const graphs = dense(() => new Map<number, number[]>());
  const note = (column: number, from: number, to: number): boolean => {
    const targets = graphs(column).get(from) ?? [];
    graphs(column).set(from, targets);
    targets.push(to);
    return false;
  };
  new Relation(layout, {
    move(column, from, to) {
      if (!mayMove(column, from, to)) return false;
      if (column < layout.moves.serviceCount) note(column, from, to);
      return true;
    },
    step: (step, column, from) => isFree(step) && note(column, from, step.target),
  }).visit(set);
  return dense((column) => {
    const graph = graphs(column);
    const steps = new Steps({ forbidden: false, classes: false });
    for (const [from, targets] of graph) {
      steps.begin(from);
      for (const to of targets) steps.add(to, 0, 0);
      steps.end();
    }
    const region = new Uint8Array(steps.sources);
    for (const from of graph.keys()) region[from] = 1;
    const components = new Map<number, readonly number[]>();
    for (const component of stronglyConnectedComponents(steps, region))
      for (const value of component) components.set(value, component);
    return dense((value) => components.get(value) ?? [value]);
  });
}
