/** Rejects a system module with inputs that cannot be read again, since a change of them would leave stale parts unnoticed. */
import { createRequire, syncBuiltinESMExports } from 'node:module';
import { Socket } from 'node:net';
import { promisify } from 'node:util';
import { UserError } from '../../model/data/errors.ts';
import { type Trap, userCallSite } from './user-call-site.ts';

const require = createRequire(import.meta.url);
const networkModules = ['net', 'tls', 'http', 'https', 'http2', 'dgram', 'dns', 'dns/promises'];
const networkCalls = /^(connect|createConnection|createSocket|request|get|lookup|resolve.*|fetch)$/;

export async function withoutUntrackedInputs<T>(load: () => Promise<T>): Promise<T> {
  // The module may catch an error, so it is rejected only once it has loaded.
  const uses: string[] = [];
  let onProcess = (use: string): unknown => uses.push(use);
  watch(require('node:child_process'), /^(spawn|exec|fork)/, (site) =>
    onProcess(`starts a process at ${site}`),
  );
  watch(require('node:worker_threads'), /^Worker$/, (site) =>
    uses.push(`starts a thread at ${site}`),
  );
  for (const each of [globalThis, Socket.prototype, ...networkModules.map(require)])
    watch(each, networkCalls, (site) => uses.push(`uses the network at ${site}`));
  syncBuiltinESMExports();
  const loaded = await load();
  const [use = nativeInput()] = uses;
  if (use !== undefined) reject(use);
  // Predicates are synchronous, so they cannot wait for a thread or the network.
  onProcess = reject;
  return loaded;
}

function nativeInput(): string | undefined {
  // To watch this module would load it, which prints a warning.
  if (Reflect.get(process, 'moduleLoadList').includes('NativeModule sqlite'))
    return 'loads node:sqlite';
  const addon = Object.keys(require.cache).find((file) => file.endsWith('.node'));
  return addon && `loads the native addon ${addon}`;
}

function reject(use: string): never {
  throw new UserError(
    `--parts cannot tell when its results are stale, since the system module ${use}; remove the import that does so, or do it before the check and pass the result in a file, in an environment variable or with --set`,
    'invalid-checkpoint',
  );
}

function watch(functions: object, names: RegExp, onUse: (site: string) => void): void {
  for (const name of Object.keys(functions).filter((key) => names.test(key)))
    Reflect.set(functions, name, watched(Reflect.get(functions, name), onUse));
}

function watched(original: Trap, onUse: (site: string) => void): Trap {
  const note = (trap: Trap) => {
    const site = userCallSite(trap);
    if (site) onUse(site);
  };
  return new Proxy(original, {
    apply: function trap(target, self, args) {
      note(trap);
      return Reflect.apply(target, self, args);
    },
    construct: function trap(target, args, subclass) {
      note(trap);
      return Reflect.construct(target, args, subclass);
    },
    // `promisify` calls a variant that the function supplies.
    get: function trap(target, key) {
      if (key === promisify.custom) note(trap);
      return Reflect.get(target, key);
    },
  });
}
