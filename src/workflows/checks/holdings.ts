/** Which effects can be in place at each vertex, and which of them can still be in place when the workflow ends. */
import {
  type Edge,
  isFaultFree,
  isWorkflowEnd,
  simplestPath,
  solve,
  takesEffect,
  type Vertex,
} from '../analysis/paths.ts';
import { reachableFrom } from '../semantics/cycles.ts';
import { type Node, nodesWithin } from '../semantics/graph.ts';
import { type RuleContext, TaskSet } from './context.ts';
import { doesWork } from './effects.ts';

export type Ending = 'failure' | 'success';

export const endingOf = (vertex: Vertex): Ending | undefined => {
  if (!isWorkflowEnd(vertex)) return undefined;
  return vertex.phase === 'ended' && vertex.failure === undefined ? 'success' : 'failure';
};

export class Holdings {
  readonly tasks: TaskSet;
  readonly #context: RuleContext;
  /** For each compensation, the tasks that it reverses. */
  readonly #reverses = new Map<Node, bigint>();
  readonly #byBranch = new Map<Node, readonly bigint[]>();
  readonly #faultFree: ReadonlySet<Vertex>;

  constructor(context: RuleContext, tasks: readonly Node[]) {
    this.#context = context;
    this.tasks = new TaskSet(tasks);
    for (const [task, undos] of context.compensations.of)
      for (const undo of undos)
        this.#reverses.set(undo, this.reversedBy(undo) | this.tasks.bit(task));
    this.#faultFree = reachableFrom([context.paths.initial], ({ out }) =>
      out.filter(isFaultFree).map(({ to }) => to),
    );
  }

  reversedBy(undo: Node): bigint {
    return this.#reverses.get(undo) ?? 0n;
  }

  /** What remains of `held` after an edge. The graph follows one branch, so the others are accounted for at its end. */
  remaining(edge: Edge, held: bigint): bigint {
    if (held === 0n) return held;
    const { kind, node, from, to, failure } = edge;
    if (takesEffect(edge)) return held & ~this.reversedBy(node);
    if (kind === 'join' && failure === undefined)
      return held & ~this.#reversedBeside(node, from.branch);
    // Effects from before the state are followed through the branch that fails.
    if (kind === 'cancel')
      return held & this.tasks.within(node) & ~this.#reversedBeside(node, to.branch);
    return held;
  }

  after(edge: Edge, held: bigint): bigint {
    const left = this.remaining(edge, held);
    return takesEffect(edge) ? left | this.tasks.bit(edge.node) : left;
  }

  /** By vertex. With `isAllowed`, only along such edges. */
  held(isAllowed: (edge: Edge) => boolean = () => true): readonly bigint[] {
    return solve(this.#context.paths, 'forward', (edge, held) =>
      isAllowed(edge) ? this.after(edge, held) : 0n,
    );
  }

  /** Whether an edge still belongs to the handling of an earlier error. It ends where regular work resumes. */
  isHandling(edge: Edge, ending: Ending): boolean {
    const { node, from } = edge;
    if (!isFaultFree(edge) || (node.type === 'Choice' && this.#faultFree.has(from))) return false;
    if (!takesEffect(edge) || !doesWork(node)) return true;
    // Other work before a successful end is a fallback.
    return ending === 'failure' && !this.#context.normal.has(node);
  }

  /** By vertex: the effects that the handling of an error can carry from there to such an end. */
  escaping(ending: Ending): readonly bigint[] {
    return solve(
      this.#context.paths,
      'backward',
      (edge, escaping) => (this.isHandling(edge, ending) ? this.remaining(edge, escaping) : 0n),
      (vertex) => (endingOf(vertex) === ending ? this.tasks.all : 0n),
    );
  }

  /** A path on which the effect of the task is in place at the source of `edge`, and stays until the end. */
  witness(task: Node, edge: Edge, ending: Ending): readonly Edge[] | undefined {
    const bit = this.tasks.bit(task);
    const before = simplestPath(
      this.#context.paths.initial,
      (vertex, isHeld) => isHeld && vertex === edge.from,
      (one, isHeld) => (this.after(one, isHeld ? bit : 0n) & bit) !== 0n,
    );
    const after = simplestPath(
      edge.to,
      (vertex) => endingOf(vertex) === ending,
      (one) => (isFaultFree(one) && this.remaining(one, bit) !== 0n ? false : undefined),
    );
    return before && after && [...before, edge, ...after];
  }

  #reversedBeside(node: Node, branch: number): bigint {
    let branches = this.#byBranch.get(node);
    if (branches === undefined) {
      branches = node.machines.map((machine) =>
        nodesWithin(machine).reduce((bits, one) => bits | this.reversedBy(one), 0n),
      );
      this.#byBranch.set(node, branches);
    }
    return branches.reduce((bits, one, index) => (index === branch ? bits : bits | one), 0n);
  }
}
