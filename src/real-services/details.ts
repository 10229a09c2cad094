/** Collects what a trace shows of a replayed run besides its effects: source lines, data, and the holders of locks. */
import type { RunDetails } from '../model/system/opaque-execution.ts';
import type { Deployment } from './deployment.ts';
import { sourcesOf } from './sources.ts';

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
    executor.outputsOf(visited, kind !== 'gateway').map((output) => ({ node, ...output })),
  );
  const sent = outputs.flatMap(({ node, actions }) =>
    actions.flatMap((action) => (action.type === 'write' ? { node, ...action } : [])),
  );
  const sources = sourcesOf(sent);
  const writes = sent.map((write, at) => ({ ...write, source: sources[at] }));
  const stores = outputs.flatMap(({ node, details = [] }) =>
    details.map((detail) => ({ node, ...detail })),
  );
  const lockWaits = outputs.flatMap(({ node, lockWaits = [] }) =>
    lockWaits.map((wait) => ({ node, ...wait })),
  );
  const initial = statesOf({ records: () => ({ durable: [] }) } as never);
  return [replayed, { writes, stores, lockWaits, initial }];
}
