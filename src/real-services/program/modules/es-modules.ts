/** Links and evaluates the ES modules of one start, in the order of the language specification (ECMA-262, §16.2.1). */
import type Module from 'node:module';
import { dirname } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { CompiledFile } from './compile.ts';
import type { ModuleRequest } from './es-syntax.ts';

export type Exports = Readonly<Record<string, unknown>>;

/** What the registry needs from the loader. An id is the name of a module of Node, or a path with any query of its URL. */
export interface Host {
  readonly entry: string;
  resolve(specifier: string, importer: string, prefersRequire?: boolean): string;
  fileOf(id: string): string;
  /** Undefined for JSON, addons and the modules of Node. */
  compiled(file: string): CompiledFile | undefined;
  require(file: string, parent?: Module): unknown;
  atTopLevel<T>(file: string, evaluate: () => T): T;
  /** The `module` and `require` of a file that is not loaded as CommonJS. */
  commonJsOf(file: string, parent?: Module): readonly [module: Module, require: unknown];
}

type Dependency = readonly [ModuleRequest, ModuleRecord];

interface ModuleRecord {
  readonly id: string;
  readonly namespace: Exports;
  readonly isCommonJs: boolean;
  readonly dependencies: Dependency[];
  /** Whether it evaluates each dependency itself, where it imports it. */
  requires?: boolean;
  /** Its `module`, if it exports through that although it has the syntax of an ES module. */
  module?: Module;
  status: 'linked' | 'evaluating' | 'evaluated';
  execute: () => Promise<unknown> | undefined;
  /** Set while a top-level `await` in or below the module is pending. */
  pending?: Promise<unknown> | undefined;
  failure?: { readonly error: unknown };
}

export class EsModules {
  readonly #host: Host;
  readonly #records = new Map<string, ModuleRecord>();
  /** An async generator needs a few promise jobs to reach its `yield`. */
  #linking: Promise<unknown> | undefined;

  constructor(host: Host) {
    this.#host = host;
  }

  async import(id: string, isFromDeclaredModule: boolean, parent?: Module): Promise<Exports> {
    const record = this.#link(id, isFromDeclaredModule, parent);
    if (this.#linking !== undefined) await this.#linking;
    const pending = this.#evaluate(record);
    if (pending !== undefined) await pending;
    return record.namespace;
  }

  /** `require` of an ES module. */
  require(file: string, parent?: Module): unknown {
    const record = this.#link(file, false, parent);
    if (this.#awaits(record, new Set()))
      throw Object.assign(
        new Error('require() cannot be used on an ESM graph with top-level await. Use import()'),
        { code: 'ERR_REQUIRE_ASYNC_MODULE' },
      );
    void this.#evaluate(record);
    const { namespace, module } = record;
    if (module !== undefined) return module.exports;
    if ('module.exports' in namespace) return namespace['module.exports'];
    if (!('default' in namespace)) return namespace;
    const descriptors = Object.getOwnPropertyDescriptors(namespace);
    return Object.create(null, { __esModule: { value: true, enumerable: true }, ...descriptors });
  }

  #awaits(record: ModuleRecord, seen: Set<ModuleRecord>): boolean {
    if (record.isCommonJs || seen.has(record)) return false;
    seen.add(record);
    return (
      this.#host.compiled(this.#host.fileOf(record.id))?.esModule?.isAsync ||
      record.dependencies.some(([, dependency]) => this.#awaits(dependency, seen))
    );
  }

  #link(id: string, isFromDeclaredModule: boolean, parent: Module | undefined): ModuleRecord {
    const host = this.#host;
    const file = host.fileOf(id);
    const { esModule, run } = host.compiled(file) ?? {};
    // For Node, the default export of CommonJS is always `module.exports`. Compilers look for `__esModule`.
    const key = esModule === undefined ? `${isFromDeclaredModule} ${file}` : id;
    const known = this.#records.get(key);
    if (known?.failure !== undefined) throw known.failure.error;
    if (known !== undefined) return known;
    const namespace = Object.create(null, { [Symbol.toStringTag]: { value: 'Module' } });
    const record: ModuleRecord = {
      id,
      namespace,
      isCommonJs: esModule === undefined,
      dependencies: [],
      status: 'linked',
      execute: () =>
        void exportCommonJs(namespace, host.require(file, parent), isFromDeclaredModule),
    };
    this.#records.set(key, record);
    if (esModule === undefined || run === undefined) return record;
    const [module, require] = host.commonJsOf(file, parent);
    const { isDeclared, requires } = esModule;
    try {
      for (const request of esModule.requests) {
        const target = host.resolve(request.specifier, file, requires);
        const dependency = this.#link(target, isDeclared, isDeclared ? undefined : module);
        record.dependencies.push([request, dependency]);
      }
    } catch (error) {
      record.failure = { error };
      throw error;
    }
    record.requires = requires;
    const { exports } = module;
    const meta = {
      dirname: dirname(file),
      filename: file,
      main: id === host.entry,
      resolve(specifier: string): string {
        if (specifier.startsWith('.')) return new URL(specifier, meta.url).href;
        const target = host.resolve(specifier, file);
        return target.startsWith('node:') ? target : pathToFileURL(target).href;
      },
      url: pathToFileURL(file).href + id.slice(file.length),
    };
    // TypeScript that is written for CommonJS mixes `import` with `module` and `__dirname`.
    const scope = isDeclared ? [undefined, require, undefined] : [exports, require, module];
    const namespaces = record.dependencies.map(([, dependency]) => dependency.namespace);
    const declare = (getters: Getter[]): void => define(namespace, getters);
    const start = run(...scope, file, meta.dirname, namespaces, declare, meta) as () => Generator;
    const body = start();
    const linked = body.next();
    if (esModule.isAsync) this.#linking = Promise.all([this.#linking, linked]);
    exportStars(record);
    record.execute = () => {
      exportStars(record);
      checkImports(id, record.dependencies);
      const resume = () => host.atTopLevel(file, () => body.next());
      let result = resume();
      for (; requires && !result.done; result = resume()) {
        const reached = record.dependencies[result.value as number] as Dependency;
        void this.#evaluate(reached[1]);
        if (reached[0].isStar) exportStars(record);
        checkImports(id, [reached]);
      }
      if (!isDeclared && (!esModule.hasExports || module.exports !== exports)) {
        record.module = module;
        exportCommonJs(namespace, module.exports, false);
      }
      return esModule.isAsync ? Promise.resolve(result) : undefined;
    };
    return record;
  }

  /** A module that awaits holds up those that import it, but not its siblings. */
  #evaluate(record: ModuleRecord): Promise<unknown> | undefined {
    if (record.failure !== undefined) throw record.failure.error;
    if (record.status !== 'linked') return record.pending;
    record.status = 'evaluating';
    const fail = (error: unknown): never => {
      record.failure = { error };
      throw error;
    };
    try {
      const isInPlace = record.requires && !(this.#linking && this.#awaits(record, new Set()));
      const hoisted = isInPlace ? [] : record.dependencies;
      const awaited = hoisted.flatMap(([, other]) => this.#evaluate(other) ?? []);
      const pending =
        awaited.length > 0 ? Promise.all(awaited).then(record.execute) : record.execute();
      record.pending = pending?.then(() => {
        record.pending = undefined;
      }, fail);
    } catch (error) {
      fail(error);
    }
    record.status = 'evaluated';
    return record.pending;
  }
}

type Getter = readonly [name: string, get: () => unknown];

/** Adds the names that are new. A namespace lists its names in alphabetical order. */
function define(namespace: Exports, getters: readonly Getter[]): void {
  const added = getters.filter(([name]) => !Object.hasOwn(namespace, name));
  if (added.length === 0) return;
  const all = new Map([...added.toReversed(), ...gettersOf(namespace)]);
  for (const name of Object.keys(namespace)) Reflect.deleteProperty(namespace, name);
  for (const name of [...all.keys()].sort()) {
    const get = all.get(name) as () => unknown;
    Object.defineProperty(namespace, name, { get, enumerable: true, configurable: true });
  }
}

const gettersOf = (namespace: Exports): Getter[] =>
  Object.keys(namespace).map((name) => [
    name,
    Object.getOwnPropertyDescriptor(namespace, name)?.get as () => unknown,
  ]);

/** Node finds the names of CommonJS by scanning its text. This takes all that it has, as bundlers and TypeScript do. */
function exportCommonJs(namespace: Exports, value: unknown, isWholeDefault: boolean): void {
  const exports = Object(value) as Exports;
  const hasOwnDefault = !isWholeDefault && exports.__esModule && 'default' in exports;
  const isObject = exports === value;
  define(namespace, [
    ['default', () => (hasOwnDefault ? exports.default : value)],
    ...Object.keys(isObject ? exports : {}).map((name): Getter => [name, () => exports[name]]),
  ]);
  // Inherited and hidden properties can be imported too.
  if (isObject) Object.setPrototypeOf(namespace, exports);
}

/** Runs again before the evaluation, when the names of CommonJS and of cycles are known. */
function exportStars({ namespace, dependencies }: ModuleRecord): void {
  const getters = dependencies.flatMap(([{ isStar }, other]) =>
    isStar ? gettersOf(other.namespace).filter(([name]) => name !== 'default') : [],
  );
  define(namespace, getters);
}

function checkImports(id: string, dependencies: readonly Dependency[]): void {
  for (const [{ specifier, names }, other] of dependencies) {
    if (other.isCommonJs || other.status !== 'evaluated') continue;
    const missing = names.find((name) => !(name in other.namespace));
    if (missing !== undefined)
      throw new SyntaxError(
        `${id}: The requested module '${specifier}' does not provide an export named '${missing}'`,
      );
  }
}
