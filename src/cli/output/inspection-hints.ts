/** The commands that repeat a run, such as a counterexample, and open it as a trace or in the explorer. */
import { shellCommand } from '../arguments/arguments.ts';
import type { Io } from '../io.ts';
import { commandsText } from './summary.ts';

interface RunLocation {
  /** Where the run file is, if it was written. */
  readonly file: string | undefined;
  /** The command that repeats the run or the check. */
  readonly command: string;
  /** Whether every step has been printed already. */
  readonly showsAllSteps: boolean;
  /** Whether the run can be explored only as a page, as one of real services. */
  readonly needsPage?: boolean;
}

export function inspectionHints(
  { file, command, showsAllSteps, needsPage }: RunLocation,
  io: Io,
): string {
  const path = shellCommand([file ?? 'run.jsonl']);
  const story = file === undefined ? command : `${io.commandName} replay ${path}`;
  return commandsText(
    [
      ['Reproduce', command],
      ['All steps', !showsAllSteps && `${story} --story`],
      ['Run file', file === undefined && `${command} --trace ${path}`],
      ['Explore', `${io.commandName} explore ${path}${needsPage ? ' --out failure.html' : ''}`],
    ],
    io,
  );
}
