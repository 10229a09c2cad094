/** Finds the module that exports a system, among those that Vitest has loaded for the test. */
import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { isModule } from '../analysis/load/specifier.ts';

type Modules = ReadonlyMap<string, { readonly exports?: { readonly system?: unknown } }>;

/** Vitest has no public interface for its modules. If a version moves them, no module is found. */
interface WorkerState {
  readonly evaluatedModules?: { readonly idToModuleMap?: Modules };
  /** Up to version 3. */
  readonly moduleCache?: Modules;
}

/** The path of a module whose export `system` is this very object, unless the command would load something else from it. */
export function exportingModule(system: object, testPath: string | undefined): string | undefined {
  const state: WorkerState | undefined = Reflect.get(globalThis, '__vitest_worker__');
  const modules = [...(state?.evaluatedModules?.idToModuleMap ?? state?.moduleCache ?? [])];
  // The command would load the original of a mocked module.
  if (modules.some(([id]) => id.startsWith('mock:'))) return undefined;
  // A module that only passes the system on is usually listed before the one that defines it.
  const found = modules.findLast(([path, { exports }]) => {
    try {
      return exports?.system === system && path !== testPath && loadsWithoutVitest(path);
    } catch {
      // The module is still loading, or it is no file.
      return false;
    }
  });
  return found && `./${relative('.', found[0]).replaceAll('\\', '/')}`;
}

const loadsWithoutVitest = (path: string): boolean =>
  isModule(path) && !/\bfrom\s*['"]vitest['"]/.test(readFileSync(path, 'utf8'));
