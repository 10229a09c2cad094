/** The object through which a body uses the memory of its node, during one replay. */
import { isEqualData } from '../model/data/plain-data.ts';
import { copyOf, snapshotOf } from './data.ts';
import { mistake } from './guards/user-code.ts';

type Fields = Record<string, unknown>;

/** What a body finds when it goes on. Without `memory`, it does not use it until its next step. */
export interface FoundMemory {
  readonly memory?: unknown;
  /** The paths of the objects that other tasks have replaced, moved or removed. Any other has been changed in place. */
  readonly replaced?: readonly string[] | undefined;
}

const trapNames = [
  'get',
  'set',
  'has',
  'deleteProperty',
  'ownKeys',
  'getOwnPropertyDescriptor',
] as const;

export class MemoryCell {
  /** What the body receives. */
  get object(): Fields {
    this.#object ??= this.#watched({});
    return this.#object;
  }
  #object: Fields | undefined;
  readonly #owner: string;
  /** The traps of the objects that have come from the memory. One that the body has created has none. */
  readonly #traps = new WeakMap<object, ProxyHandler<object>>();
  #loaded: FoundMemory = {};
  #paths: ReadonlyMap<object, string> | undefined;
  #isUsed = false;

  constructor(owner: string) {
    this.#owner = owner;
  }

  /** Brings the object up to date before the body goes on. Its parts keep their identity unless they are `replaced`. */
  load(found: FoundMemory): void {
    this.#loaded = found;
    this.#isUsed = false;
    if (found.memory === undefined) return;
    const unwatched: string[] = [];
    this.#updated(this.object, found.memory, 'memory', unwatched);
    this.#paths = this.#pathsOfObjects();
    this.#isUsed = unwatched.length > 0;
  }

  /** The memory as the body has left it, and what the body has replaced; undefined if it has not used it since `load`. */
  save(): FoundMemory | undefined {
    const [isUsed, loaded] = [this.#isUsed, this.#loaded.memory];
    if (loaded === undefined) return undefined;
    const memory = snapshotOf(this.object, `the memory of ${this.#owner}`);
    const paths = this.#pathsOfObjects();
    const replaced = [...(this.#paths ?? [])].flatMap(([one, path]) =>
      paths.get(one) === path ? [] : path,
    );
    return isUsed || replaced.length > 0 || !isEqualData(memory, loaded)
      ? { memory, replaced }
      : undefined;
  }

  #watched(fields: Fields): Fields {
    const noting =
      (trap: (typeof trapNames)[number]) =>
      (...inputs: unknown[]) => {
        this.#isUsed = true;
        return Reflect.apply(Reflect[trap], undefined, inputs);
      };
    const traps = Object.fromEntries(trapNames.map((trap) => [trap, noting(trap)]));
    const object = new Proxy(fields, traps);
    this.#traps.set(object, traps);
    return object;
  }

  #pathsOfObjects(
    value: unknown = this.object,
    path = 'memory',
    paths = new Map<object, string>(),
  ) {
    if (!isObject(value) || Object.isFrozen(value)) return paths;
    // The snapshot has two copies of such an object, so a later round would change only one of them.
    if (paths.has(value))
      throw mistake(
        `${this.#owner} stores one object as ${paths.get(value)} and as ${path}; store a copy or an id`,
      );
    paths.set(value, path);
    for (const [key, part] of Object.entries(value))
      if (isObject(part)) this.#pathsOfObjects(part, pathTo(path, key), paths);
    return paths;
  }

  /** `unwatched` gets the objects that have changed, and whose use nothing would note. */
  #updated(old: unknown, wanted: unknown, path: string, unwatched: string[]): unknown {
    const own = isObject(old) && !Object.isFrozen(old) ? old : undefined;
    const before = { ...own };
    const fields = isObject(wanted) ? wanted : {};
    const part = (key: string) =>
      this.#updated(ownPart(before, key), ownPart(fields, key), pathTo(path, key), unwatched);
    for (const key of Object.keys(before)) if (!Object.hasOwn(fields, key)) part(key);
    const parts = Object.keys(fields).map((key) => [key, part(key)] as const);
    const isKept = own && isObject(wanted) && this.#loaded.replaced?.includes(path) !== true;
    if (own && !isKept) this.#invalidate(own, path);
    if (!isObject(wanted)) return wanted;
    const object = isKept ? own : this.#watched((Array.isArray(wanted) ? [] : {}) as Fields);
    const isSame =
      parts.length === Object.keys(before).length &&
      parts.every(([key, value]) => ownPart(before, key) === value);
    if (isKept && isSame) return object;
    if (!this.#traps.has(object)) unwatched.push(path);
    for (const key of Object.keys(object)) delete object[key];
    if (Array.isArray(object)) object.length = 0;
    return Object.defineProperties(
      object,
      Object.getOwnPropertyDescriptors(Object.fromEntries(parts)),
    );
  }

  /** The memory does not say what has become of such an object. */
  #invalidate(old: Fields, path: string): void {
    const fail = (): never => {
      throw mistake(
        `${this.#owner} keeps ${path} during a step, and another task of its node replaces, moves or removes it; read it from the memory after the step, or keep a copy with structuredClone`,
      );
    };
    const traps = this.#traps.get(old);
    if (traps !== undefined) {
      for (const trap of trapNames) traps[trap] = fail;
      return;
    }
    for (const key of Object.keys(old))
      Object.defineProperty(old, key, { get: fail, set: fail, enumerable: true });
    Object.setPrototypeOf(old, new Proxy({}, { get: fail, set: fail, has: fail }));
  }
}

/** Runs a body with a `structuredClone` that also copies the objects of the memory, which are proxies. */
export function withClonableMemory<T>(run: () => T): T {
  const original = globalThis.structuredClone;
  globalThis.structuredClone = (value, options) => {
    try {
      return original(value, options);
    } catch {
      return copyOf(snapshotOf(value, 'the argument of structuredClone'));
    }
  };
  try {
    return run();
  } finally {
    globalThis.structuredClone = original;
  }
}

const isObject = (value: unknown): value is Fields => typeof value === 'object' && value !== null;

const ownPart = (fields: Fields, key: string) =>
  Object.hasOwn(fields, key) ? fields[key] : undefined;

const pathTo = (path: string, key: string): string =>
  /^\w+$/.test(key) ? `${path}.${key}` : `${path}[${JSON.stringify(key)}]`;
