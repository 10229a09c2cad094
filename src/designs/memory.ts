/** The object through which a body uses the memory of its node, during one replay. */
import { isEqualData } from '../model/data/plain-data.ts';
import { copyOf, snapshotOf } from './data.ts';
import { mistake } from './guards/user-code.ts';

type Fields = Record<string, unknown>;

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
  readonly object: Fields;
  readonly #fields: Fields = {};
  readonly #owner: string;
  /** The traps of the objects that have come from the memory. A list has no other way to guard its `length`. */
  readonly #traps = new WeakMap<object, ProxyHandler<object>>();
  #loaded: unknown;
  #isUsed = false;

  constructor(owner: string) {
    this.#owner = owner;
    const noting =
      (trap: (typeof trapNames)[number]) =>
      (...inputs: unknown[]) => {
        this.#isUsed = true;
        return Reflect.apply(Reflect[trap], undefined, inputs);
      };
    this.object = new Proxy(
      this.#fields,
      Object.fromEntries(trapNames.map((trap) => [trap, noting(trap)])),
    );
  }

  /** Brings the object up to date before the body goes on. Its unchanged parts keep their identity. */
  load(memory: unknown): void {
    this.#isUsed = false;
    this.#loaded = memory;
    if (memory === undefined) return;
    const fields = this.#withParts(this.#fields, memory as Fields, 'memory');
    for (const key of Object.keys(this.#fields)) delete this.#fields[key];
    Object.defineProperties(this.#fields, Object.getOwnPropertyDescriptors(fields));
  }

  /** The memory as the body has left it; undefined if the body has not used it since the last `load`. */
  save(): unknown {
    if (this.#loaded === undefined) return undefined;
    const memory = snapshotOf(this.#fields, `the memory of ${this.#owner}`);
    this.#rejectAliases(this.#fields, 'memory', new Map());
    return this.#isUsed || !isEqualData(memory, this.#loaded) ? memory : undefined;
  }

  /** The snapshot has two copies of such an object, so a later round would change only one of them. */
  #rejectAliases(value: unknown, path: string, paths: Map<object, string>): void {
    if (!isObject(value) || Object.isFrozen(value)) return;
    if (paths.has(value))
      throw mistake(
        `${this.#owner} stores one object as ${paths.get(value)} and as ${path}; store a copy or an id`,
      );
    paths.set(value, path);
    for (const [key, part] of Object.entries(value))
      this.#rejectAliases(part, `${path}.${key}`, paths);
  }

  #withParts(old: Fields, wanted: Fields, path: string): Fields {
    const part = (key: string) => this.#updated(old[key], wanted[key], `${path}.${key}`);
    for (const key of Object.keys(old)) if (!Object.hasOwn(wanted, key)) part(key);
    const entries = Object.keys(wanted).map((key) => [key, part(key)] as const);
    return (
      Array.isArray(wanted) ? entries.map(([, value]) => value) : Object.fromEntries(entries)
    ) as Fields;
  }

  #updated(old: unknown, wanted: unknown, path: string): unknown {
    const isOwn = isObject(old) && !Object.isFrozen(old);
    if (isOwn && isEqualData(copyOf(old), wanted)) return old;
    const parts = this.#withParts(isOwn ? old : {}, isObject(wanted) ? wanted : {}, path);
    if (isOwn) this.#invalidate(old, wanted, path);
    if (!isObject(wanted)) return wanted;
    const traps = {};
    const fresh = new Proxy(parts, traps);
    this.#traps.set(fresh, traps);
    return fresh;
  }

  /** Plain data does not say whether the other task has changed this object or replaced it, so neither is assumed. */
  #invalidate(old: Fields, wanted: unknown, path: string): void {
    const fail = (): never => {
      throw mistake(
        `${this.#owner} keeps ${path} in a variable during a step, and another task of its node changes it; read it from the memory again, or keep a copy`,
      );
    };
    const traps = this.#traps.get(old);
    if (traps !== undefined) {
      for (const trap of trapNames) traps[trap] = fail;
      return;
    }
    for (const key of new Set([old, wanted].flatMap((one) => Object.keys(one ?? {}))))
      Object.defineProperty(old, key, { get: fail, set: fail, enumerable: true });
    Object.setPrototypeOf(old, new Proxy({}, { get: fail, set: fail, has: fail }));
  }
}

const isObject = (value: unknown): value is Fields => typeof value === 'object' && value !== null;
