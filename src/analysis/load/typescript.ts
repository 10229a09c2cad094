/** Loads the user's TypeScript modules through tsx, which works on every supported version of Node. */

let tsxRegistration: Promise<void> | undefined;
/** The version in which each module was first imported. */
const firstVersions = new Map<string, string>();

/** Imports a TypeScript module. Another `version` loads an edited file again. */
export async function importTypeScript(url: string, version = ''): Promise<unknown> {
  tsxRegistration ??= registerTsx();
  await tsxRegistration;
  if (!firstVersions.has(url)) firstVersions.set(url, version);
  // The plain URL gives the instance that the user's other modules import.
  return exportsOf(await import(firstVersions.get(url) === version ? url : `${url}?${version}`));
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
