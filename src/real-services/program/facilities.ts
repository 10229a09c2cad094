/**
 * What a program may not use, by name, and what is watched as a likely source of nondeterminism. This guards against
 * accidents in trusted code. It is no security sandbox.
 */
import childProcess from 'node:child_process';
import crypto from 'node:crypto';
import dgram from 'node:dgram';
import http2 from 'node:http2';
import inspector from 'node:inspector';
import os from 'node:os';
import v8 from 'node:v8';
import workerThreads from 'node:worker_threads';
import { current, replace, unsupported } from './incarnation.ts';

type AnyFunction = (...args: unknown[]) => unknown;

const functionsOf = (owner: object, names: RegExp): string[] =>
  Object.getOwnPropertyNames(owner).filter(
    (name) => names.test(name) && typeof (owner as Record<string, unknown>)[name] === 'function',
  );

function reject(
  owner: object,
  names: RegExp,
  facility: (name: string, first: unknown) => string,
): void {
  for (const name of functionsOf(owner, names)) {
    // No arrow function, because some of these are constructors.
    function rejection(first: unknown): never {
      throw unsupported(facility(name, first));
    }
    const { prototype = {} } = (owner as Record<string, { prototype?: object }>)[name] ?? {};
    replace(owner, { [name]: Object.assign(rejection, { prototype }) });
  }
}

function watch(owner: object, names: RegExp, prefix: string): void {
  for (const name of functionsOf(owner, names)) {
    const original = (owner as Record<string, AnyFunction>)[name] as AnyFunction;
    const watched = new Proxy(original, {
      apply(_, self, args) {
        current().suspects.add(`${prefix}.${name}`);
        return original.apply(self, args);
      },
    });
    replace(owner, { [name]: watched });
  }
}

export function rejectFacilities(): void {
  reject(http2, /^(connect|create.*Server)$/, () => 'HTTP/2');
  reject(dgram.Socket.prototype, /^(bind|connect|send)$/, () => 'UDP');
  reject(childProcess, /^(spawn|exec|fork)/, () => 'a child process');
  reject(childProcess.ChildProcess.prototype, /^spawn$/, () => 'a child process');
  reject(workerThreads, /^Worker$/, () => 'a worker thread');
  reject(inspector, /^open$/, () => 'the inspector');
  reject(v8, /^writeHeapSnapshot$/, () => 'writing a heap snapshot');
  reject(process.report, /^writeReport$/, () => 'writing a diagnostic report');
  reject(globalThis, /^(WebSocket|EventSource)$/, (name) => `Node’s ${name}`);
}

/** These modules open real files by themselves. Not every Node has them, so each is treated when a program asks for it. */
export function restrictBuiltin(name: string, exports: object): void {
  if (name === 'node:wasi')
    rejectInstances(exports, 'WASI', 'WASI with preopens', (options) =>
      Boolean(Object.keys((options as { preopens?: object })?.preopens ?? {}).length),
    );
  if (name !== 'node:sqlite') return;
  reject(exports, /^backup$/, () => 'a file of SQLite');
  rejectInstances(exports, 'DatabaseSync', 'a file of SQLite', (path) => path !== ':memory:');
}

function rejectInstances(
  owner: object,
  name: string,
  facility: string,
  opensFiles: (first: unknown) => boolean,
): void {
  replace(owner, {
    [name]: new Proxy(Reflect.get(owner, name) as new (...args: unknown[]) => object, {
      construct(target, args, subclass) {
        if (opensFiles(args[0])) throw unsupported(facility);
        return Reflect.construct(target, args, subclass);
      },
    }),
  });
}

export function watchSuspects(): void {
  watch(process, /^(memoryUsage|cpuUsage|resourceUsage)$/, 'process');
  watch(os, /^(freemem|loadavg|uptime|cpus)$/, 'os');
  watch(v8, /^getHeap/, 'v8');
  watch(
    crypto,
    /^(generate(Key|Prime).*|createECDH|createDiffieHellman|publicEncrypt|sign|createSign)$/,
    'crypto',
  );
  watch(Object.getPrototypeOf(crypto.subtle), /^(generateKey|sign|encrypt)$/, 'crypto.subtle');
  const timeStamp = Object.getOwnPropertyDescriptor(Event.prototype, 'timeStamp')?.get;
  Object.defineProperty(Event.prototype, 'timeStamp', {
    get() {
      current().suspects.add('Event.timeStamp');
      return timeStamp?.call(this);
    },
  });
}
