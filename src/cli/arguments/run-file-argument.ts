/** FILE of `replay` and `explore`: loads the system that a run file names, and reports what has changed since. */
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { type RunFile, UserMistake } from '../../index.ts';
import { DivergedRun, moduleChange } from '../../simulator/open-run.ts';
import { exists, sourceOf } from '../files/reading.ts';
import type { Io } from '../io.ts';
import { shellCommand } from './arguments.ts';
import { type NamedSystem, namedSystem } from './system-argument.ts';
import { pathOf } from './workflow-argument.ts';

/** A relative path in the header is resolved from the current folder, or else from the folder of the run file. */
export async function systemOfFile(
  { header: { system, module } }: RunFile,
  path: string,
  io: Io,
): Promise<NamedSystem> {
  try {
    if (path !== '-' && module !== undefined && !isAbsolute(system)) {
      const beside = join(dirname(resolve(io.cwd, path)), system);
      if (!(await exists(pathOf(system), io)) && (await exists(pathOf(beside), io)))
        return { ...(await namedSystem(beside, io.cwd)), typed: system, loadedAs: beside };
    }
    return await namedSystem(system, io.cwd);
  } catch (error) {
    if (!(error instanceof UserMistake)) throw error;
    const name = path === '-' ? 'the run' : path;
    throw new UserMistake(`${name} needs its system: ${error.message}${recordedHint(path, io)}`);
  }
}

/** Warns on standard error if the user's module has changed since the file was recorded. */
export function warnOfChange({ header }: RunFile, { typed, module }: NamedSystem, io: Io): void {
  if (module === header.module) return;
  if (header.module === undefined) {
    io.err(`warning: the file does not say which version of ${typed} it was recorded with\n`);
    return;
  }
  const change = moduleChange(header.module, { named: typed, module });
  if (change !== undefined) io.err(`warning: ${change} since this run was recorded\n`);
}

/** Calls `open`, and adds the path of the file to the error if the run diverges. */
export function withPath<T>(path: string, io: Io, open: () => T): T {
  try {
    return open();
  } catch (error) {
    if (!(error instanceof DivergedRun)) throw error;
    const hint = error.isEdited ? '' : recordedHint(path, io);
    throw new UserMistake(`${sourceOf(path)} DIVERGES: ${error.detail}${hint}`);
  }
}

function recordedHint(path: string, { calledAs }: Io): string {
  return ` (\`${calledAs} ${shellCommand(['replay', path, '--recorded'])}\` shows the run as it was recorded)`;
}
