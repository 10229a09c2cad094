/** The commands that open a run, such as a counterexample, as a trace or in the explorer. */
import { shellCommand } from '../arguments/arguments.ts';
import type { Io } from '../io.ts';

interface RunLocation {
  /** Where the run file is, if it was written. */
  readonly file: string | undefined;
  /** The command that repeats the run or the check. */
  readonly command: string;
}

export function inspectionHints(
  { file, command }: RunLocation,
  { commandName }: Pick<Io, 'commandName'>,
): string {
  const isWritten = file !== undefined;
  const path = shellCommand([file ?? 'run.jsonl']);
  return [
    isWritten ? `Written to ${file}. Read it, or step` : 'Step',
    ' through it on a page:\n',
    isWritten ? `  ${commandName} replay ${path} --story\n` : `  ${command} --trace ${path}\n`,
    `  ${commandName} explore ${path}\n`,
  ].join('');
}
