/** A step that lacks the Catch which the steps around it have. */
import type { Edge } from '../analysis/paths.ts';
import { findingOf } from '../rules/finding.ts';
import { reachableFrom } from '../semantics/cycles.ts';
import { type Failure, handlerFor, otherError } from '../semantics/errors.ts';
import {
  lineage,
  type Machine,
  type Node,
  nodeOf,
  nodesWithin,
  successorsOf,
} from '../semantics/graph.ts';
import { type Candidate, countOf, groupBy, listed, namesOf, type RuleContext } from './context.ts';
import { doesWork, isCleanup } from './effects.ts';
import { firstEdges, isCaught, isContained, through } from './handlers.ts';

/** A state without a Catch among states that all send their errors to a handler. */
export function missingCatches(context: RuleContext): readonly Candidate[] {
  const { graph, normal } = context;
  const failure: Failure = { kind: 'task', error: otherError };
  const failing = new Map(
    firstEdges(
      context,
      (edge) =>
        edge.failure !== undefined &&
        edge.isRetry !== true &&
        edge.fault !== 'data' &&
        edge.node.type !== 'Choice',
    ).map((edge) => [edge.node, edge]),
  );
  const machines: readonly Machine[] = [
    graph,
    ...[...graph.all.values()].flatMap((node) => node.machines),
  ];
  return machines.flatMap(({ nodes }) => {
    const steps = nodes.filter((node) => normal.has(node) && doesWork(node) && failing.has(node));
    const bare = steps.filter((node) => node.catchers.length === 0);
    const handlers = groupBy(
      steps,
      ({ catchers }) => catchers[handlerFor(catchers, failure)]?.next,
    );
    handlers.delete(undefined);
    const [handler, users = []] =
      [...handlers].sort(([, a], [, b]) => b.length - a.length)[0] ?? [];
    if (handler === undefined || bare.length > 2 || users.length < bare.length) return [];
    const after = [
      ...reachableFrom([nodeOf(graph, handler)], (node) =>
        successorsOf(node).map((name) => nodeOf(graph, name)),
      ),
    ];
    const tasks = nodesWithin({ start: handler, nodes: after }).filter(
      ({ type }) => type === 'Task',
    );
    // A handler that resumes the work, or does it another way, belongs to the steps that use it.
    const endsInFailure = after.some(({ type }) => type === 'Fail');
    if (after.some((node) => doesWork(node) && (normal.has(node) || !endsInFailure))) return [];
    return (
      bare
        .filter((node) => !isCaught(node, failure) && !isContained(node))
        // Before the first step there is nothing to clean up.
        .filter((node) => node !== firstOf(normal, steps) || !tasks.some(isCleanup))
        .map((node): Candidate => {
          const finding = findingOf('missing-catch', {
            states: [node.name],
            what: `if ${node.name} fails, ${handler} does not run, although ${listed(namesOf(users), 3)} ${users.length > 1 ? 'send their' : 'sends its'} errors there`,
            fix: `add a Catch for States.ALL to ${node.name} that leads to ${handler}`,
            severity:
              tasks.length === 0
                ? 'note'
                : bare.length === 1 || steps.length >= 4 * bare.length
                  ? 'error'
                  : 'warning',
          });
          const witness = through(context, failing.get(node) as Edge);
          return {
            finding,
            witness,
            isShownBy: (execution) => countOf(execution, node, 'Failed') > 0,
          };
        })
    );
  });
}

/** In a saga whose steps compensate themselves when they fail, the one step that does not. */
export function uncaughtSteps(context: RuleContext): readonly Candidate[] {
  const { graph, compensations } = context;
  const compensatesItself = ([task, undos]: readonly [Node, readonly Node[]]): boolean =>
    task.catchers.some(({ next }) => undos.includes(nodeOf(graph, next)));
  const [odd, other] = [...compensations.of].filter((pair) => !compensatesItself(pair));
  if (odd === undefined || other !== undefined || compensations.of.size < 2) return [];
  const [task, [undo]] = odd;
  const edge = context.edges.find(
    ({ node, fault, isRetry }) => node === task && fault === 'error' && !isRetry,
  );
  if (edge === undefined || lineage(task).some(({ catchers }) => catchers.length > 0)) return [];
  const finding = findingOf('missing-catch', {
    states: [task.name],
    what: `if ${task.name} fails after a partial effect, ${undo?.name} does not run, although every other step runs its own compensation when it fails`,
    fix: `add a Catch for States.ALL to ${task.name} that leads to ${undo?.name}`,
    severity: compensations.of.size > 2 ? 'error' : 'warning',
  });
  return [
    {
      finding,
      witness: through(context, edge),
      isShownBy: (execution) => countOf(execution, task, 'Failed') > 0,
    },
  ];
}

const firstOf = (order: ReadonlySet<Node>, nodes: readonly Node[]): Node | undefined =>
  [...order].find((node) => nodes.includes(node));
