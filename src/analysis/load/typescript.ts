/** Loads the user's TypeScript modules through tsx, which works on every supported version of Node. */
import { randomUUID } from 'node:crypto';
import { isMainThread } from 'node:worker_threads';
import type { NamespacedUnregister } from 'tsx/esm/api';

const isCompiled = !import.meta.url.endsWith('.ts');
const isStartedWithTsx =
  isMainThread && process.execArgv.some((argument) => /(^|\/)tsx(\/|$)/.test(argument));
let tsxRegistration: Promise<void> | undefined;
let scopedLoader: Promise<NamespacedUnregister> | undefined;

/**
 * Imports a TypeScript module. If this process runs compiled code or through tsx, the module shares the process's copy
 * of counterpoint. Otherwise, as in this repository's tests, all such modules share a second copy, in a namespace of
 * tsx that does not affect how other modules are loaded. There, another `version` loads an edited file again.
 */
export async function importTypeScript(url: string, version = ''): Promise<unknown> {
  if (isCompiled) {
    tsxRegistration ??= registerTsx();
    await tsxRegistration;
  }
  if (isCompiled || isStartedWithTsx) return exportsOf(await import(url));
  scopedLoader ??= registerScopedTsx();
  const loader = await scopedLoader;
  return (await loader.import(version ? `${url}?${version}` : url, import.meta.url)) as unknown;
}

/** Node holds the exports of a compiled CommonJS module in its default export. */
function exportsOf(loaded: { readonly default?: { readonly __esModule?: boolean } }): unknown {
  return loaded.default?.__esModule === true ? loaded.default : loaded;
}

/** Registers both loaders, since a folder without "type": "module" is CommonJS. */
async function registerTsx(): Promise<void> {
  const [esm, cjs] = await Promise.all([import('tsx/esm/api'), import('tsx/cjs/api')]);
  cjs.register();
  esm.register();
}

async function registerScopedTsx(): Promise<NamespacedUnregister> {
  const [esm, cjs] = await Promise.all([import('tsx/esm/api'), import('tsx/cjs/api')]);
  const namespace = randomUUID();
  cjs.register({ namespace });
  return esm.register({ namespace });
}
