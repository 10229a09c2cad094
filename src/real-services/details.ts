/** Collects what a trace shows of a replayed run besides its effects: source lines, and the holders of locks. */
import type { RunDetails } from '../model/system/opaque-execution.ts';
import type { Deployment } from './deployment.ts';

export function inDetail<T>(
  { real, statesOf }: Deployment,
  replay: () => T,
): readonly [T, RunDetails] {
  const nodes = real.map((node) => ({ ...node, visited: new Set<string>() }));
  for (const { executor, visited } of nodes) executor.visited = visited;
  let replayed: T;
  try {
    replayed = replay();
  } finally {
    for (const { executor } of nodes) executor.visited = undefined;
  }
  const outputs = nodes.flatMap(({ name: node, kind, executor, visited }) =>
    executor
      .outputsOf(visited, kind === 'program' || kind === 'client')
      .map((output) => ({ node, ...output })),
  );
  const writes = outputs.flatMap(({ node, actions }) =>
    actions.flatMap((action) => (action.type === 'write' ? { node, ...action } : [])),
  );
  const lockWaits = outputs.flatMap(({ node, lockWaits = [] }) =>
    lockWaits.map((wait) => ({ node, ...wait })),
  );
  const initial = statesOf({ records: () => ({ durable: [] }) } as never);
  return [replayed, { writes, lockWaits, initial }];
}
