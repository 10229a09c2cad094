/** Turns TypeScript into JavaScript: with esbuild, or with the project's own compiler where their results differ. */
import { createRequire } from 'node:module';
import { dirname, extname } from 'node:path';
import workerThreads from 'node:worker_threads';
import { type Loader, type TransformFailure, transformSync } from 'esbuild';
import type TypeScript from 'typescript';
import { UserError } from '../../../model/data/errors.ts';
import { replace } from '../incarnation.ts';
import { findModule, isDeclaredModule, isTypeScript, tsconfigOf } from './resolve.ts';

export interface Transpiled {
  readonly code: string;
  readonly map?: string;
}

/** `isCommonJs` tells whether code is valid outside an ES module. */
export function transpile(
  file: string,
  source: string,
  isCommonJs: (code: string) => boolean,
): Transpiled {
  const tsconfig = tsconfigOf(dirname(file));
  const options = tsconfig?.config.compilerOptions ?? {};
  const needsCompiler = options.emitDecoratorMetadata || options.esModuleInterop === false;
  const project = tsconfig && needsCompiler && isTypeScript(file) && projectOf(tsconfig.path);
  if (project) {
    const mayBeCommonJs = !isDeclaredModule(file) && !/^(es|preserve)/i.test(options.module ?? '');
    const output = mayBeCommonJs ? project.emit(file, 'CommonJS') : undefined;
    return output && isCommonJs(output.code) ? output : project.emit(file, 'ESNext');
  }
  const output = withEsbuild(file, source, options);
  if (options.emitDecoratorMetadata && output.code.includes('__decorateClass('))
    throw new UserError(
      `${file} has decorators, and ${tsconfig?.path} asks for their metadata, which only TypeScript 4 to 6 emits; install it in that project with "npm install --save-dev typescript@6"`,
      'real-service-failed',
    );
  return output;
}

const { Worker } = workerThreads;

function withEsbuild(file: string, source: string, compilerOptions: object): Transpiled {
  // On its first use esbuild starts a thread, which the program itself may not.
  const rejection = workerThreads.Worker;
  replace(workerThreads, { Worker });
  try {
    return transformSync(source, {
      loader: (isTypeScript(file) ? extname(file).replace(/\.[cm]?/, '') : 'jsx') as Loader,
      sourcefile: file,
      target: `node${process.versions.node}`,
      tsconfigRaw: { compilerOptions },
      sourcemap: 'external',
      sourcesContent: false,
      supported: { 'import-assertions': false },
      keepNames: true,
      ignoreAnnotations: true,
    });
  } catch (error) {
    const [message] = (error as TransformFailure).errors ?? [];
    if (message === undefined) throw error;
    throw new SyntaxError(`${file}:${message.location?.line ?? 1}: ${message.text}`);
  } finally {
    replace(workerThreads, { Worker: rejection });
  }
}

const projects = new Map<string, Project | undefined>();

function projectOf(tsconfig: string): Project | undefined {
  if (!projects.has(tsconfig)) {
    const path = findModule('typescript', tsconfig, 'require');
    const require = createRequire(tsconfig);
    const compiler = path === undefined ? undefined : (require(path) as typeof TypeScript);
    // The program must not find it loaded in one start and not in the next.
    delete require.cache[path ?? ''];
    projects.set(tsconfig, compiler?.createProgram && new Project(compiler, tsconfig));
  }
  return projects.get(tsconfig);
}

/** The metadata of a member depends on types from other files, such as enums, so no file can be compiled alone. */
class Project {
  readonly #compiler: typeof TypeScript;
  readonly #config: TypeScript.ParsedCommandLine;
  readonly #programs = new Map<string, TypeScript.Program>();

  constructor(compiler: typeof TypeScript, tsconfig: string) {
    const { config } = compiler.readConfigFile(tsconfig, compiler.sys.readFile);
    this.#compiler = compiler;
    this.#config = compiler.parseJsonConfigFileContent(config, compiler.sys, dirname(tsconfig));
  }

  emit(file: string, format: 'CommonJS' | 'ESNext'): Transpiled {
    const program = this.#programWith(file, format);
    const source = program.getSourceFile(file);
    const [mistake] = program.getSyntacticDiagnostics(source);
    if (mistake !== undefined) {
      const line = mistake.file.getLineAndCharacterOfPosition(mistake.start).line + 1;
      const text = this.#compiler.flattenDiagnosticMessageText(mistake.messageText, ' ');
      throw new SyntaxError(`${file}:${line}: ${text}`);
    }
    const output = { code: '', map: '' };
    program.emit(source, (name, text) => {
      output[name.endsWith('.map') ? 'map' : 'code'] = text;
    });
    if (output.map === '')
      throw new UserError(
        `TypeScript emits nothing for ${file}; run tsc to see why`,
        'real-service-failed',
      );
    return output;
  }

  /** Starts with what the first file imports, and takes in the whole project once another file is loaded. */
  #programWith(file: string, format: 'CommonJS' | 'ESNext'): TypeScript.Program {
    const known = this.#programs.get(format);
    const source = known?.getSourceFile(file);
    if (source && known?.isSourceFileFromExternalLibrary(source) === false) return known;
    const { ModuleKind, ModuleResolutionKind, createProgram } = this.#compiler;
    const { options, fileNames } = this.#config;
    const isOfNode = /^Node\d\d|^NodeNext/.test(ModuleKind[options.module ?? 0] ?? '');
    const keepsModule = isOfNode && isDeclaredModule(file) === (format === 'ESNext');
    const { outDir: _, outFile: __, rootDir: ___, ...placeless } = options;
    const settings = {
      ...placeless,
      ...(!keepsModule && { module: ModuleKind[format] }),
      ...(isOfNode && !keepsModule && { esModuleInterop: options.esModuleInterop ?? true }),
      ...(!keepsModule &&
        format === 'ESNext' && { moduleResolution: ModuleResolutionKind.Bundler }),
      ...emitOnly,
    };
    // Most of the time goes into the declarations of packages, so they are parsed once, and without their comments.
    const host = this.#compiler.createCompilerHost(settings);
    const { getSourceFile } = host;
    host.jsDocParsingMode = this.#compiler.JSDocParsingMode?.ParseForTypeInfo;
    host.getSourceFile = (name, ...rest) => {
      const parsed = known?.getSourceFile(name);
      // A second copy of a package stands in the program as a redirect to the first, which cannot be reused.
      const isReusable = parsed?.isDeclarationFile && !Reflect.get(parsed, 'redirectInfo');
      return isReusable ? parsed : getSourceFile(name, ...rest);
    };
    const program = createProgram(
      [file, ...fileNames.filter((name) => known !== undefined || name.endsWith('.d.ts'))],
      settings,
      host,
    );
    this.#programs.set(format, program);
    return program;
  }
}

const emitOnly: TypeScript.CompilerOptions = {
  noCheck: true,
  noEmit: false,
  noEmitOnError: false,
  emitDeclarationOnly: false,
  declaration: false,
  declarationMap: false,
  composite: false,
  incremental: false,
  sourceMap: true,
  inlineSourceMap: false,
  sourceRoot: '',
  types: [],
};
