/** The entry point of `counterpoint`: connects `main` to the terminal and sets the exit code of the process. */
import { main } from './command.ts';
import { guardProcess } from './exit.ts';
import { processIo } from './process-io.ts';

export async function start(): Promise<void> {
  const setExitCode = guardProcess(process);
  setExitCode(await main(process.argv.slice(2), processIo()));
}
