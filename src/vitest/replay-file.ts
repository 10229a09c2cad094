/** The run file of a failing test, and the command that replays it. */
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync } from 'node:fs';
import { dirname, relative, resolve } from 'node:path';
import { shellCommand } from '../cli/arguments/arguments.ts';
import { trafficWarning } from '../cli/output/traffic-warning.ts';
import { runFileText } from '../files/run-file.ts';
import { replaceFileSync } from '../files/writing.ts';
import type { AnySystem, RunFile } from '../index.ts';

const violationsFolder = 'violations';

/** The path of the module from which the test file imports `system`, for use in the replay command. */
function moduleOf(testPath: string | undefined): string | undefined {
  if (testPath === undefined) return undefined;
  const imports = /import\s*\{[^}]*\bsystem\b[^}]*\}\s*from\s*['"](\.[^'"]+)['"]/g;
  const [firstImport, secondImport] = readFileSync(testPath, 'utf8').matchAll(imports);
  if (firstImport?.[1] === undefined || secondImport !== undefined) return undefined;
  return `./${relative('.', resolve(dirname(testPath), firstImport[1])).replaceAll('\\', '/')}`;
}

export function replayText(system: AnySystem, file: RunFile, testPath: string | undefined): string {
  // The CLI cannot load a variant that was created inside the test.
  const module = system.variations.length === 0 ? moduleOf(testPath) : undefined;
  const text = runFileText({ ...file, header: { ...file.header, system: module ?? system.name } });
  // The name is derived from the contents, so that no other run is overwritten.
  const hash = createHash('sha256').update(text).digest('hex').slice(0, 8);
  const path = `${violationsFolder}/${system.name.replaceAll(/[^\w-]+/g, '-')}-${hash}.jsonl`;
  try {
    mkdirSync(violationsFolder, { recursive: true });
    // Vitest builds the message of a matcher synchronously.
    replaceFileSync(path, text);
  } catch (error) {
    return `The run file could not be written: ${(error as Error).message}`;
  }
  const command = shellCommand(['replay', path, module === undefined ? '--recorded' : '--story']);
  return `${trafficWarning(path, file)}Replay it:\n  npx counterpoint ${command}`;
}
