/** Instruments the user's modules while a design is loaded, whichever loader compiles them. */
import { Module } from 'node:module';
import { installProbes } from '../../designs/guards/probes.ts';
import { threadEntry } from '../../files/installation.ts';
import { instrumentFile, instrumentLoaded } from './instrument-file.ts';

/** The number of designs that are being loaded. Node's loader thread reads it too. */
const loading = new Int32Array(new SharedArrayBuffer(4));

const modules = Module.prototype as Module & {
  _compile(code: string, path: string, format?: string): unknown;
};
let compile = modules._compile;

/** Covers CommonJS and standalone modules. Those that `load` imports also need {@link hookImports}. */
export async function instrumenting<T>(load: () => Promise<T>): Promise<T> {
  installProbes();
  if (Atomics.add(loading, 0, 1) === 0) {
    compile = modules._compile;
    modules._compile = function (code, path, format) {
      return compile.call(this, instrumentFile(code, path), path, format);
    };
  }
  try {
    return await load();
  } finally {
    if (Atomics.sub(loading, 0, 1) === 1) modules._compile = compile;
  }
}

const hookedLoaders = new Set<string>();

/** A hook receives the output of those before it, so that for tsx must be registered after tsx. */
export function hookImports(loader: 'node' | 'tsx'): void {
  if (hookedLoaders.has(loader) || hookedLoaders.has('tsx')) return;
  hookedLoaders.add(loader);
  if (hasSynchronousHooks())
    Reflect.get(
      Module,
      'registerHooks',
    )({
      load(url: string, context: object, next: (url: string, context: object) => never) {
        const loaded = next(url, context);
        return loading[0] === 0 ? loaded : instrumentLoaded(url, loaded);
      },
    });
  else Module.register(threadEntry('instrument'), { data: loading });
}

/** The versions on which tsx uses them. In earlier ones, they do not work beside asynchronous hooks. */
function hasSynchronousHooks(): boolean {
  const { node } = process.versions;
  const major = Number.parseInt(node, 10);
  const first = { 22: '22.22.3', 24: '24.11.1', 25: '25.1.0' }[major] ?? '26.0.0';
  return node.localeCompare(first, 'en', { numeric: true }) >= 0;
}
