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
  const uses: string[] = [];
  const watch = (functions: object, names: RegExp, action: string) => {
    for (const name of Object.keys(functions).filter((key) => names.test(key)))
      Reflect.set(
        functions,
        name,
        watched(Reflect.get(functions, name), (site) => uses.push(`${action} at ${site}`)),
      );
  };
  watch(require('node:child_process'), /^(spawn|exec|fork)/, 'starts a process');
  watch(require('node:worker_threads'), /^Worker$/, 'starts a thread');
  for (const each of [globalThis, Socket.prototype, ...networkModules.map(require)])
    watch(each, networkCalls, 'uses the network');
  syncBuiltinESMExports();
  const loaded = await load();
  const addon = Object.keys(require.cache).find((file) => file.endsWith('.node'));
  const [use = addon && `loads the native addon ${addon}`] = uses;
  if (use === undefined) return loaded;
  throw new UserError(
    `--parts cannot tell when its results are stale, since the system module ${use}; remove the import that does so, or do it before the check and pass the result in a file, in an environment variable or with --set`,
    'invalid-checkpoint',
  );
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
