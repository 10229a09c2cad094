/**
 * Blocks sources of nondeterminism. A guard or action that reads a clock or draws a random number would silently make
 * two runs of one seed differ, so these globals throw during a step. Sources that cannot be patched here (functions
 * imported by name, variables outside the machine) are detected by repeating steps: see repeated-step.ts.
 */
import { UserError } from '../data/errors.ts';
import { temporalClockNames, temporalOf } from './temporal-clock.ts';

/** What a forbidden global provides. */
export type Impurity = 'clock' | 'randomness' | 'uniqueId' | 'timer' | 'network' | 'environment';

/** Creates the error for a use of a forbidden global. `use` completes a sentence: `called Math.random()`. */
export type ImpurityError = (use: string, kind: Impurity) => Error;

/** The end of a message about a feature that only a hosted machine may use. */
export const useHostHint = `. To keep the machine as it is, run it with machineProcess from 'counterpoint/code'`;

/** The error hint for asynchronous work in a machine: send a request to a service, which is a separate process. */
export const useServiceHint =
  "call a service instead: emit(send('service', request)), and handle its reply as an event";

const machineHints: Readonly<Record<Impurity, string>> = {
  clock: 'declare `clock: true` on the process and use `event.now` instead',
  randomness: 'declare the alternatives as choices of the process instead',
  uniqueId:
    'an idempotency key must be the same on every retry: derive it from the input, or from the name of the process and a counter in its context',
  timer:
    'use a delayed transition, after: { timeout: ... }, and declare its duration in the delays',
  network: useServiceHint,
  environment: 'give the value to the system as a parameter, or to the process as its input',
};

let impurityError: ImpurityError = (use, kind) =>
  new UserError(`it ${use}; ${machineHints[kind]}`, 'invalid-machine');

/** Runs code that is not a machine, and so needs other advice if it uses a forbidden global. */
export function withImpurityError<T>(createError: ImpurityError, callback: () => T): T {
  const outer = impurityError;
  impurityError = createError;
  try {
    return callback();
  } finally {
    impurityError = outer;
  }
}

/** A forbidden global function, and its owner. */
interface ForbiddenGlobal {
  readonly owner: object;
  readonly name: string;
  readonly kind: Impurity;
  readonly called: string;
}

type GlobalOwner = Record<string, unknown>;

/**
 * Returns the globals to patch. They are looked up at run time, because a browser has no `process` and Node loads
 * `node:crypto` on demand. The first list is cheap to patch. Patching the second costs more than a step, so it is done
 * only for some steps.
 */
function forbiddenGlobals(): readonly [
  cheap: readonly ForbiddenGlobal[],
  expensive: readonly ForbiddenGlobal[],
] {
  const globals = globalThis as unknown as Readonly<Record<string, unknown>>;
  const { performance, crypto, process } = globals as Readonly<Record<string, object | undefined>>;
  const load = (process as { getBuiltinModule?: (name: string) => object } | undefined)
    ?.getBuiltinModule;
  const cheap: ForbiddenGlobal[] = [];
  const expensive: ForbiddenGlobal[] = [];
  let targetList = cheap;
  const forbid = (
    owner: object | undefined,
    label: string,
    names: string,
    kind: Impurity,
  ): void => {
    for (const name of owner === undefined ? [] : names.split(' '))
      if (typeof (owner as GlobalOwner)[name] === 'function' && isWritable(owner as object, name))
        targetList.push({
          owner: owner as object,
          name,
          kind,
          called: `${label}${name}`,
        });
  };
  const prototypeOf = (object: object | undefined): object | undefined =>
    object === undefined ? undefined : (Object.getPrototypeOf(object) as object);
  forbid(Math, 'Math.', 'random', 'randomness');
  forbid(prototypeOf(performance), 'performance.', 'now', 'clock');
  forbid(prototypeOf(crypto), 'crypto.', 'randomUUID', 'uniqueId');
  forbid(prototypeOf(crypto), 'crypto.', 'getRandomValues', 'randomness');
  forbid(load?.('node:crypto'), 'crypto.', 'randomUUID', 'uniqueId');
  forbid(temporalOf(globalThis)?.Now, 'Temporal.Now.', temporalClockNames.join(' '), 'clock');
  forbid(process, 'process.', 'hrtime uptime', 'clock');
  targetList = expensive;
  forbid(load?.('node:crypto'), 'crypto.', 'randomBytes randomInt randomFillSync', 'randomness');
  forbid(globalThis, '', 'setTimeout setInterval setImmediate queueMicrotask', 'timer');
  forbid(globalThis, '', 'fetch', 'network');
  return [cheap, expensive];
}

function isWritable(owner: object, name: string): boolean {
  return Object.getOwnPropertyDescriptor(owner, name)?.writable === true;
}

/**
 * Whether the caller is Node's internal code, for example during a `console.log` added for debugging. Checked only when
 * a forbidden global is about to throw.
 */
function isCalledByNode(): boolean {
  const [, , , caller = ''] = new Error('who asks').stack?.split('\n') ?? [];
  return /\(?node:(?!.*\bvm\b)/.test(caller);
}

const realDate = globalThis.Date;

const rejectClock = (): never => {
  throw impurityError('read the clock through Date', 'clock');
};

const ForbiddenDate = new Proxy(realDate, {
  // A date with an explicit time reads no clock: new Date(0), new Date('2026-01-01').
  construct: (target, args, newTarget) =>
    args.length === 0 ? rejectClock() : Reflect.construct(target, args, newTarget),
  apply: rejectClock,
  get: (target, name, receiver) =>
    name === 'now' ? rejectClock : Reflect.get(target, name, receiver),
});

interface GlobalPatch extends ForbiddenGlobal {
  readonly original: unknown;
  readonly reject: (...args: readonly unknown[]) => unknown;
}

let patches:
  | readonly [cheap: readonly GlobalPatch[], expensive: readonly GlobalPatch[]]
  | undefined;

/** The replacements of the forbidden functions, created once. */
function patchedGlobals(): NonNullable<typeof patches> {
  if (patches === undefined) {
    const [cheap, expensive] = forbiddenGlobals();
    patches = [cheap.map(createPatch), expensive.map(createPatch)];
  }
  return patches;
}

function createPatch(forbidden: ForbiddenGlobal): GlobalPatch {
  const { owner, name, called, kind } = forbidden;
  const original = (owner as GlobalOwner)[name] as (...args: readonly unknown[]) => unknown;
  const reject = function (this: unknown, ...args: readonly unknown[]): unknown {
    if (isCalledByNode()) return Reflect.apply(original, this, args);
    throw impurityError(`called ${called}()`, kind);
  };
  // Block `process.hrtime.bigint` too.
  return {
    ...forbidden,
    original,
    reject: 'bigint' in original ? Object.assign(reject, { bigint: reject }) : reject,
  };
}

/**
 * Extends the guard to functions that a module has imported by name from `node:crypto`. Such a binding ignores later
 * patches, and updating all bindings is slow, so each is set to a function that throws only during a step.
 */
export function guardNamedImports(): void {
  const load = (globalThis as { process?: { getBuiltinModule?: (name: string) => GlobalOwner } })
    .process?.getBuiltinModule;
  if (load === undefined || patchLevel > 0) return;
  const crypto = load('node:crypto');
  const guarded = patchedGlobals()
    .flat()
    .filter(({ owner }) => owner === crypto);
  const originals = guarded.map(({ name }) => crypto[name] as GlobalPatch['reject']);
  for (const [index, { name, reject }] of guarded.entries())
    crypto[name] = (...args: unknown[]) => (patchLevel > 0 ? reject : originals[index])?.(...args);
  // Deno does not implement this function, so named imports stay unguarded there.
  if (!('Deno' in globalThis)) (load('node:module').syncBuiltinESMExports as () => void)();
  for (const [index, { name }] of guarded.entries()) crypto[name] = originals[index];
}

/** Node's `process`, if it exists. Steps may not read its `env`, which differs between computers. */
const nodeProcess = (globalThis as { readonly process?: { env?: GlobalOwner } }).process;
let realEnv: GlobalOwner | undefined;
const forbiddenEnv = new Proxy({} as GlobalOwner, {
  get(_, name) {
    if (typeof name === 'symbol' || isCalledByNode()) return realEnv?.[name as string];
    throw impurityError(`read process.env.${name}`, 'environment');
  },
});

/** Which globals are patched: none, the cheap ones, or all. */
let patchLevel: 0 | 1 | 2 = 0;

/** Whether the caller already runs within {@link withoutClockOrRandom}. */
export function areClocksForbidden(): boolean {
  return patchLevel > 0;
}

/** Whether the caller runs within {@link withoutSideEffects}, as every repeated call does. */
export const isCheckingPurity = (): boolean => patchLevel === 2;

/** Runs `step` with clocks and random numbers forbidden, and always restores them. */
export function withoutClockOrRandom<T>(step: () => T): T {
  return patchLevel > 0 ? step() : withPatches(patchedGlobals()[0], 1, step);
}

/**
 * Like `withoutClockOrRandom`, but also forbids timers and network requests. Patching those takes longer than most
 * steps.
 */
export function withoutSideEffects<T>(callback: () => T): T {
  if (patchLevel === 2) return callback();
  const [cheap, expensive] = patchedGlobals();
  return withPatches(patchLevel === 1 ? expensive : [...cheap, ...expensive], 2, callback);
}

/** Runs a caller's callback, such as one that watches a deadline, between two steps within `withoutClockOrRandom`. */
export function withRealGlobals<T>(callback: () => T): T {
  if (patchLevel !== 1) return callback();
  const env = realEnv;
  const install = (isReal: boolean): void => {
    patchLevel = isReal ? 0 : 1;
    globalThis.Date = isReal ? realDate : ForbiddenDate;
    if (nodeProcess !== undefined) nodeProcess.env = isReal ? (env as GlobalOwner) : forbiddenEnv;
    for (const { owner, name, original, reject } of patchedGlobals()[0])
      (owner as GlobalOwner)[name] = isReal ? original : reject;
  };
  install(true);
  try {
    return callback();
  } finally {
    install(false);
  }
}

function withPatches<T>(activePatches: readonly GlobalPatch[], level: 1 | 2, callback: () => T): T {
  const outerLevel = patchLevel;
  const { Date: outerDate } = globalThis;
  const original = activePatches.map(({ owner, name }) => (owner as GlobalOwner)[name]);
  patchLevel = level;
  globalThis.Date = ForbiddenDate;
  if (nodeProcess !== undefined && outerLevel === 0) {
    realEnv = nodeProcess.env;
    nodeProcess.env = forbiddenEnv;
  }
  for (const { owner, name, reject } of activePatches) (owner as GlobalOwner)[name] = reject;
  try {
    return callback();
  } finally {
    patchLevel = outerLevel;
    globalThis.Date = outerDate;
    if (nodeProcess !== undefined && outerLevel === 0) nodeProcess.env = realEnv as GlobalOwner;
    for (const [index, { owner, name }] of activePatches.entries())
      (owner as GlobalOwner)[name] = original[index];
  }
}
