/**
 * Loads the chunks of the bundle on demand. A page opened from disk can load neither ES modules nor a worker by URL. So
 * each chunk is a classic script that registers a CommonJS factory, and a worker is started from the factories' text.
 */

/** Chunks are identified by their index. */
export interface ChunkGraph {
  readonly entries: Readonly<Record<string, number>>;
  readonly chunks: readonly (readonly [
    file: string,
    imports: number[],
    dynamicImports: number[],
  ])[];
}

type Factory = (
  module: { exports: object },
  exports: object,
  require: (file: string) => object,
  load: (file: string) => unknown,
  exportLive: (getters: Record<string, () => unknown>) => void,
) => void;

export interface Chunks {
  /** Called by the script of each chunk. */
  define(file: string, factory: Factory): void;
  run(entry: string): Promise<void>;
  /** A script that runs the entry. It includes every chunk that the entry may import. */
  workerScript(entry: string): Promise<string>;
}

/** Returns the `require` of the chunks. It refers to nothing outside itself, because a worker receives it as text. */
function linker(factories: Record<string, Factory>, load: (file: string) => Promise<unknown>) {
  const modules: Record<string, { exports: object }> = {};
  const requireChunk = (file: string): object => {
    if (modules[file] !== undefined) return modules[file].exports;
    const loaded = { exports: {} };
    modules[file] = loaded;
    (factories[file] as Factory)(loaded, loaded.exports, requireChunk, load, (getters) => {
      for (const [name, get] of Object.entries(getters))
        Object.defineProperty(loaded.exports, name, { enumerable: true, get });
    });
    return loaded.exports;
  };
  return requireChunk;
}

/** `loadScript` resolves when the script of a chunk has run. */
export function createChunks(
  graph: ChunkGraph,
  loadScript: (file: string) => Promise<void>,
): Chunks {
  const factories: Record<string, Factory> = {};
  const requests = new Map<string, Promise<void>>();
  const fileOf = (index = -1): string => graph.chunks[index]?.[0] ?? '';
  const request = (file: string): Promise<void> => {
    const pending = requests.get(file) ?? loadScript(file);
    requests.set(file, pending);
    // After a failure of the network, the next use tries again.
    pending.catch(() => requests.delete(file));
    return pending;
  };
  const fetchChunk = async (file: string, withDynamic = false): Promise<readonly string[]> => {
    const needed = new Set([graph.chunks.findIndex(([name]) => name === file)]);
    // The loop also visits the chunks that it adds.
    for (const index of needed) {
      const [, imports = [], dynamicImports = []] = graph.chunks[index] ?? [];
      for (const next of withDynamic ? [...imports, ...dynamicImports] : imports) needed.add(next);
    }
    const files = [...needed].map(fileOf);
    await Promise.all(files.map(request));
    return files;
  };
  const requireChunk = linker(factories, fetchChunk);
  return {
    define(file, factory) {
      factories[file] = factory;
    },
    async run(entry) {
      const file = fileOf(graph.entries[entry]);
      await fetchChunk(file);
      requireChunk(file);
    },
    async workerScript(entry) {
      const file = fileOf(graph.entries[entry]);
      const texts = (await fetchChunk(file, true)).map((name) => `"${name}":${factories[name]}`);
      return `(${linker})({${texts.join(',\n')}},async()=>{})("${file}")`;
    },
  };
}
