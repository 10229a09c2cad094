/**
 * Systems that are modified for one experiment. Each keeps the name of the original system, so that the explorer can
 * open its runs.
 */
import { memoize } from '../model/data/memoize.ts';
import type { Node, Process } from '../model/machine/process.ts';
import type { AnySystem } from '../model/system/system.ts';

export function withProcesses(system: AnySystem, change: (process: Process) => Process): AnySystem {
  const changeNode = (node: Node | Process): Node | Process =>
    node.kind === 'process'
      ? change(node)
      : {
          ...node,
          processes: mapValues(node.processes, change),
          families: mapValues(node.families, (family) => ({
            ...family,
            process: change(family.process),
          })),
        };
  return {
    ...system,
    nodes: (parameters) => mapValues(system.nodes(parameters), changeNode),
  };
}

/**
 * The system without its observer and properties: it produces the same events faster, for runs whose verdict is not
 * used. Memoised, because the simulator caches its preparation per system object.
 */
export const withoutProperties = memoize((system: AnySystem): AnySystem => {
  const { observe: _observe, settled: _settled, blocked: _blocked, ...rest } = system;
  return { ...rest, properties: [] };
});

export function mapValues<T, R>(
  record: Readonly<Record<string, T>>,
  map: (value: T, key: string) => R,
): Record<string, R> {
  return Object.fromEntries(Object.entries(record).map(([key, value]) => [key, map(value, key)]));
}
