/** `--save FILE`: a check that ends early is kept there, and the same command goes on from it. */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  type CheckOptions,
  type CheckResult,
  instantiate,
  scopeUnder,
  type Timing,
  UserMistake,
} from '../../index.ts';
import { release } from '../../model/release.ts';
import { type About, openSearchFile, SearchFileWriter } from '../files/search-file.ts';
import { isCheckout } from '../installation.ts';
import { loadedFiles } from './loaded-files.ts';
import { moduleFiles, relativePath } from './module-files.ts';
import type { NamedSystem } from './system-argument.ts';

/** What is asked, as far as states and verdicts depend on it. */
interface Question {
  readonly cwd: string;
  readonly parameters: Readonly<Record<string, unknown>>;
  readonly asked: Pick<CheckOptions, 'operations' | 'workload' | 'after' | 'properties'>;
  readonly timing: Timing | undefined;
  readonly scope: Readonly<Record<string, unknown>>;
  readonly isToBeConfirmed: boolean;
}

export interface SavedCheck {
  readonly keeping: NonNullable<CheckOptions['keeping']>;
  /** After the check: whether it was saved. The file of one that is done is removed. */
  finish(result: CheckResult): boolean;
}

/** Throws a {@link UserMistake} where the file has another check. */
export async function savedCheck(
  file: string,
  question: Question,
  named: NamedSystem,
): Promise<SavedCheck> {
  const path = resolve(question.cwd, file);
  const about = await aboutOf(question, named);
  const before = openSearchFile(path, file);
  if (before !== undefined) refuseOther(file, before.about, about);
  let writer: SearchFileWriter | undefined;
  return {
    keeping: {
      from: before && (() => before.source()),
      to() {
        writer = new SearchFileWriter(path, file, about);
        return writer;
      },
    },
    finish({ complete, verdict }) {
      before?.close();
      writer?.finish();
      if (before !== undefined && writer === undefined && (complete || verdict === 'violated'))
        rmSync(path);
      return writer !== undefined;
    },
  };
}

function refuseOther(file: string, before: About, now: About): void {
  const other = Object.keys(now).find((name) =>
    name === 'loaded' ? !hasAll(now[name], before[name]) : now[name] !== before[name],
  );
  if (other === undefined) return;
  const changed = { code: now.system, loaded: now.system, own: 'Counterpoint' }[other];
  const difference =
    changed !== undefined
      ? `was saved before the files of ${changed} were changed`
      : `is a check with ${other} ${before[other]}, and this one has ${now[other]}`;
  throw new UserMistake(`${file} ${difference}; delete it to begin anew, or name another file`);
}

/** What is loaded later, by another command in the same process, changes nothing. */
function hasAll(now = '', before = ''): boolean {
  const loaded = new Set(now.split(' '));
  return before.split(' ').every((one) => loaded.has(one));
}

/** A hash of each file that was loaded with the user's module, packages included. */
function loadedCode(): string {
  const texts = [...loadedFiles]
    .filter((path) => !path.startsWith(ownFolder) && !isOfLoader.test(path) && existsSync(path))
    .map((path) => hashOf([readFileSync(path)]).slice(0, 16));
  return [...new Set(texts)].sort().join(' ');
}

/** What only reads TypeScript says nothing of the model. */
const isOfLoader = /[/\\]node_modules[/\\](tsx|esbuild)[/\\]/;

const ownFolder = fileURLToPath(new URL('../../', import.meta.url));

/** The code of Counterpoint. Only in a checkout does it change without the release. */
function ownCode(): string {
  const { version } = createRequire(import.meta.url)('xstate/package.json') as {
    readonly version: string;
  };
  if (!isCheckout) return version;
  // Its compiled copies may just be written anew by another command.
  const sources = join(ownFolder, '../src');
  const files = readdirSync(sources, { recursive: true, encoding: 'utf8' })
    // These only read arguments or write answers.
    .filter((name) => name.endsWith('.ts') && !/^(cli|reports)[/\\]/.test(name))
    .sort();
  return hashOf([version, ...files.map((name) => readFileSync(join(sources, name)))]);
}

function hashOf(texts: readonly (string | Buffer)[]): string {
  const hash = createHash('sha256');
  for (const text of texts) hash.update(text);
  return hash.digest('hex');
}

/** All that the states and verdicts depend on. */
async function aboutOf(question: Question, { typed, system, module }: NamedSystem): Promise<About> {
  const { parameters, asked, scope, isToBeConfirmed } = question;
  const about = { system: system.name, release };
  // It is refused with its reason when it is checked.
  if (system.kind === 'transition-system') return about;
  const instance = instantiate(system, parameters);
  const timing = question.timing ?? instance.timing;
  const code = createHash('sha256');
  // Predicates of built-in systems, too, may be changed in a checkout.
  code.update(textOf([instance.properties, system]));
  if (module !== undefined)
    for (const text of (await moduleFiles(resolve(question.cwd, typed), relativePath)).values())
      code.update(text);
  return {
    ...about,
    parameters: textOf(instance.parameters),
    timing,
    scope: textOf(scopeUnder(timing, scope, instance).scope),
    operations: textOf(asked),
    confirmation: String(isToBeConfirmed),
    code: code.digest('hex'),
    loaded: loadedCode(),
    own: ownCode(),
  };
}

function textOf(data: unknown): string {
  return JSON.stringify(data, (_, value: unknown) =>
    typeof value === 'function' ? String(value) : value,
  );
}
