/** Finds loops that have no exit, and loops whose exit depends only on the data. */
import {
  type Edge,
  isFaultFree,
  shortestPath,
  simplestPath,
  type Vertex,
} from '../analysis/paths.ts';
import { findingOf } from '../rules/finding.ts';
import { cyclesOf } from '../semantics/cycles.ts';
import { lineage, loopsOf, type Node, nodeOf, successorsOf } from '../semantics/graph.ts';
import { type Candidate, countOf, formatList, namesOf, type RuleContext } from './context.ts';

export function loopFindings(context: RuleContext): readonly Candidate[] {
  const { graph } = context;
  const infinite = infiniteLoops(context);
  if (graph.deadline !== undefined) return infinite;
  const reported = new Set(infinite.flatMap(({ finding }) => finding.states));
  const unbounded = loopsOf(graph)
    .filter((loop) => !loop.some(({ name }) => reported.has(name)) && !loop.some(testsLoopCounter))
    .map((loop) => {
      const states = namesOf(loop);
      const what = `${formatList(states)} can repeat without a limit, and the workflow has no timeout`;
      return { finding: findingOf('unbounded-loop', { states, what }) };
    });
  return [...infinite, ...unbounded];
}

/** Whether a Choice looks like the test of a loop counter, because it compares numbers. */
const testsLoopCounter = ({ definition: { Choices: rules } }: Node): boolean =>
  /"Numeric(Less|Greater)|"NumericEqualsPath|"Condition":"[^"]*[<>]/.test(
    JSON.stringify(rules ?? null),
  );

/** Cycles that only an error can end. */
function infiniteLoops({ graph, paths }: RuleContext): readonly Candidate[] {
  if (!paths.isComplete) return [];
  const faultFreeEdges = ({ out }: Vertex): readonly Edge[] => out.filter(isFaultFree);
  const hasEnd = graph.nodes.some(
    (node) => node.type !== 'Fail' && successorsOf(node).length === 0,
  );
  const candidates = new Map<string, Candidate>();
  for (const cycle of cyclesOf(paths.vertices, (vertex) =>
    faultFreeEdges(vertex).map(({ to }) => to),
  )) {
    const members = new Set(cycle);
    if (cycle.some((vertex) => faultFreeEdges(vertex).some(({ to }) => !members.has(to)))) continue;
    const nodes = new Set(cycle.flatMap(({ node }) => node ?? []));
    const stuck = [...nodes].find((node) =>
      successorsOf(node).some((name) => !nodes.has(nodeOf(graph, name))),
    );
    const first = stuck ?? ([...nodes][0] as Node);
    // A Catch, an unmatched Choice or the failure of another branch may be the intended exit.
    const isExitPlanned =
      [...nodes].some((node) => lineage(node).some(({ catchers }) => catchers.length > 0)) ||
      cycle.some(({ out }) => out.some(({ fault }) => fault === 'no rule'));
    const isRaced = lineage(first).some(
      ({ machines, catchers }) => machines.length > 1 && catchers.length > 0,
    );
    if (isRaced || (stuck === undefined && isExitPlanned)) continue;
    const states = namesOf(new Set([first, ...nodes]));
    const finding = findingOf('infinite-loop', {
      states,
      what: `${formatList(states)} ${states.length > 1 ? 'repeat' : 'repeats'} forever: ${stuck === undefined ? 'the loop has no exit' : `nothing in the loop changes the data that ${stuck.name} tests`}`,
      ...(stuck && { fix: `update the field that ${stuck.name} tests inside the loop` }),
      // If the workflow has no end, a loop that calls tasks may be meant to run until it is stopped.
      ...(stuck === undefined &&
        !hasEnd &&
        [...nodes].some(({ type }) => type === 'Task') && { severity: 'warning' }),
    });
    const witness = (): readonly Edge[] | undefined => {
      const stem = simplestPath(paths.initial, (vertex) => members.has(vertex));
      const entry = stem?.at(-1)?.to ?? paths.initial;
      const iteration = shortestPath(
        entry,
        (vertex, hasLeft) => hasLeft && vertex === entry,
        (edge) => isFaultFree(edge) || undefined,
      );
      return stem && iteration && [...stem, ...iteration];
    };
    if (!candidates.has(first.name))
      candidates.set(first.name, {
        finding,
        witness,
        isReproducedBy: (execution) => countOf(execution, first, 'Entered') > 5,
      });
  }
  return [...candidates.values()];
}
