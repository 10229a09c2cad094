/** Runs the clients of Prisma 5 and 6 on the WebAssembly build of their query engine. */
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { UserError } from '../../../model/data/errors.ts';
import { current, unobserved, unsupported } from '../incarnation.ts';
import { type RawQuery, withTypeComment } from './parameters.ts';
import { createPool, type Errors, type Pg } from './pool.ts';
import { parseUrl } from './url.ts';

/** What `prisma generate` has written into the client. */
interface Config {
  readonly clientVersion: string;
  readonly activeProvider: string;
  readonly generator: { readonly previewFeatures: readonly string[] };
  readonly inlineDatasources: Record<string, { url: { fromEnvVar: string; value: string | null } }>;
}

interface Options {
  readonly adapter?: unknown;
  readonly datasourceUrl?: string;
  readonly datasources?: Record<string, { readonly url?: string }>;
}

interface Request {
  readonly action: string;
  readonly argsMapper?: (args: unknown) => RawQuery;
}

type ClientClass = new (
  options: Options,
) => {
  $connect(): Promise<void>;
  $disconnect(): Promise<void>;
  _request(request: Request): unknown;
};

/** Three exports of Prisma's runtime, and its file. */
interface Runtime {
  readonly getPrismaClient: (config: object) => ClientClass;
  readonly InitializationError: new (message: string, version: string, code?: string) => Error;
  readonly RequestError: new (message: string, details: object) => Error;
  readonly file: string;
}

const hook = 'counterpoint.prisma';

/** Redirects the function that makes the class of a client. That works for both module formats, and for copies of the runtime. */
export function withPrismaHook(file: string, source: string): string {
  if (!/[\\/]runtime[\\/]library\.m?js$/.test(file)) return source;
  const [factory, error, requestError] = [
    'getPrismaClient',
    'PrismaClientInitializationError',
    'PrismaClientKnownRequestError',
  ].map((name) =>
    new RegExp(`[{,](?:${name}:\\(\\)=>([\\w$]+)|([\\w$]+) as ${name})[,}]`)
      .exec(source)
      ?.findLast(Boolean),
  );
  if (factory === undefined || error === undefined || requestError === undefined) return source;
  const runtime = `{ getPrismaClient: ${factory}, InitializationError: ${error}, RequestError: ${requestError}, file: ${JSON.stringify(file)} }`;
  return `${source}\n;${factory} = globalThis[Symbol.for('${hook}')](${runtime});`;
}

/** `report` gets a mistake in the set-up, which the program must not be able to catch. */
export function installPrisma(report: (mistake: UserError) => void): void {
  const value = (runtime: Runtime) => (config: Config) => clientClassOf(runtime, config, report);
  Object.defineProperty(globalThis, Symbol.for(hook), { value });
}

function clientClassOf(runtime: Runtime, config: Config, report: (mistake: UserError) => void) {
  const { clientVersion: version, activeProvider, generator } = config;
  const Base = runtime.getPrismaClient({
    ...config,
    generator: { ...generator, previewFeatures: [...generator.previewFeatures, 'driverAdapters'] },
    engineWasm: {
      getRuntime: () => createRequire(runtime.file)(`${engineOf(runtime, version)}.js`),
      getQueryEngineWasmModule: async () => compiled(engineOf(runtime, version)),
    },
  });
  const errors: Errors = {
    ofStart: (code, message) => new runtime.InitializationError(message, version, code),
    ofRequest: (code, message, meta) =>
      new runtime.RequestError(message, { code, meta, clientVersion: version }),
  };
  // A client is a proxy, and its extensions inherit from it, so a private field would not do.
  const poolKey = Symbol('pool');
  return class PrismaClient extends Base {
    declare [poolKey]?: ReturnType<typeof createPool>;

    constructor(options: Options = {}) {
      if (activeProvider !== 'postgresql')
        throw unsupported(`Prisma with the provider ${activeProvider}`);
      engineOf(runtime, version);
      const { datasourceUrl: _, datasources: __, ...rest } = options;
      const settings = () => parseUrl(urlOf(runtime, config, options));
      const own = options.adapter
        ? undefined
        : adapterOf(findAdapter(runtime, version, report), settings, errors);
      super(own ? { ...rest, adapter: own.adapter } : options);
      if (own) this[poolKey] = own.pool;
      const parts = `the WebAssembly engine of Prisma ${version}${own ? ' and a pool of pg' : ''}`;
      current().mark('substituted', { substitution: `${parts} in place of the native engine` });
    }

    override _request(request: Request): unknown {
      const { action, argsMapper } = request;
      if (!this[poolKey] || !argsMapper || !/^(query|execute)Raw$/.test(action))
        return super._request(request);
      return super._request({
        ...request,
        argsMapper: (args) => withTypeComment(argsMapper(args)),
      });
    }

    /** Only the native engine opens a connection here. */
    override async $connect(): Promise<void> {
      await super.$connect();
      await this[poolKey]?.start();
    }

    override async $disconnect(): Promise<void> {
      await super.$disconnect();
      this[poolKey]?.close();
    }
  };
}

function urlOf(
  runtime: Runtime,
  config: Config,
  { datasourceUrl, datasources = {} }: Options,
): string {
  const { value, fromEnvVar = '' } = Object.values(config.inlineDatasources)[0]?.url ?? {};
  const url =
    datasourceUrl ?? Object.values(datasources)[0]?.url ?? value ?? process.env[fromEnvVar];
  if (url !== undefined) return url;
  const message = `Environment variable not found: ${fromEnvVar}.`;
  throw new runtime.InitializationError(message, config.clientVersion, 'P1012');
}

/** The path of the engine's files, without an extension. */
function engineOf({ file }: Runtime, version: string): string {
  const path = createRequire(file)
    .resolve('@prisma/client/package.json')
    .replace(/package\.json$/, 'runtime/query_engine_bg.postgresql');
  if (existsSync(`${path}.js`)) return path;
  throw unsupported(`the native engine of Prisma ${version} (upgrade to 5.22 or later)`);
}

const modules = new Map<string, object>();

function compiled(engine: string): object {
  const { Module } = Reflect.get(globalThis, 'WebAssembly') as {
    Module: new (bytes: Buffer) => object;
  };
  const read = (): Buffer =>
    existsSync(`${engine}.wasm`)
      ? readFileSync(`${engine}.wasm`)
      : Buffer.from(createRequire(engine)(`${engine}.wasm-base64.js`).wasm, 'base64');
  const module = modules.get(engine) ?? new Module(unobserved(read));
  modules.set(engine, module);
  return module;
}

/** The interface between the engine and the adapter changes with minor versions. */
function findAdapter({ file }: Runtime, version: string, report: (mistake: UserError) => void) {
  const minorOf = (text: string) => text.split('.', 2).join();
  let problem = 'is not installed';
  try {
    const path = createRequire(file).resolve('@prisma/adapter-pg');
    const require = createRequire(path);
    require.resolve('pg');
    const installed: string = require('../package.json').version;
    if (minorOf(installed) === minorOf(version)) return path;
    problem = `has version ${installed}`;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'MODULE_NOT_FOUND') throw error;
  }
  const mistake = new UserError(
    `Prisma ${version} is simulated through its adapter for pg, which ${problem}; npm install --save-dev @prisma/adapter-pg@${version} pg`,
    'missing-dependency',
  );
  report(mistake);
  throw mistake;
}

/**
 * Later adapters classify errors in their own way, and so keep the quotes in `meta.target`. They pass this form on to the
 * engine, which classifies it with the code of its native build.
 */
function forEngine(error: Error): Error {
  const { code, severity, message, detail, column, hint } = error as Error & Record<string, string>;
  const cause = { kind: 'postgres', code, severity, message, detail, column, hint };
  return Object.assign(new Error(message, { cause }), { name: 'DriverAdapterError' });
}

function adapterOf(path: string, settings: () => ReturnType<typeof parseUrl>, errors: Errors) {
  const require = createRequire(path);
  const { PrismaPg } = require(path);
  const isFactory = 'connect' in PrismaPg.prototype;
  const pool = createPool(require('pg') as Pg, settings, {
    ...errors,
    ...(isFactory && { ofServer: forEngine }),
  });
  const options = {
    get schema() {
      return settings().schema;
    },
  };
  if (!isFactory) return { pool, adapter: new PrismaPg(pool, options) };
  // From 6.6 on, it is a factory of adapters, and not every version accepts a pool.
  const factory = new PrismaPg({}, options);
  const connect = factory.connect.bind(factory);
  factory.connect = async () => Object.assign(await connect(), { client: pool });
  return { pool, adapter: factory };
}
