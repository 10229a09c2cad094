/** Runs a search with other settings than the default, and collects what its runs end in. */
import type { AnySystem, VerifyOptions } from '../../../src/index.ts';
import type { Observed } from '../../../src/real-services/conditions.ts';
import type { RealServicesSearch } from '../../../src/real-services/search/capability.ts';
import type { Settings } from '../../../src/real-services/search/search.ts';

export const programFile = (name: string): URL =>
  new URL(`../programs/search/${name}.mjs`, import.meta.url);

/** `SET a 1; DEL a` as a request of the program `worker`. */
export const commands = (text: string): string =>
  JSON.stringify(text.split('; ').map((line) => line.split(' ')));

/** Without further settings, it samples nothing. */
export function explore(
  system: AnySystem,
  options: VerifyOptions = {},
  settings: Partial<Settings> = {},
) {
  const all = { denseRuns: 0, pairs: 0, randomBatches: 0, ...settings };
  const search = (system.search as RealServicesSearch).divide(system, options, all);
  const ends: { readonly stage: string; readonly observed: Observed }[] = [];
  for (let task = search.tasks[0]; task !== undefined; task = search.tasks[0]) {
    search.add(search.execute(task));
    const { last } = search.runner;
    if ('plan' in task && last !== undefined)
      ends.push({ stage: task.stage, observed: last.end.observed as Observed });
  }
  return { ...search.result(), ends };
}
