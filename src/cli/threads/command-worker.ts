/** The worker that command-thread.ts starts. */
import { parentPort, workerData } from 'node:worker_threads';
import { main } from '../command.ts';
import { readStandardInput } from '../files/reading.ts';
import type { CommandSaid, CommandWork } from './command-thread.ts';

const { argv, screen } = workerData as CommandWork;
const say = (said: CommandSaid): void => parentPort?.postMessage(said);

const code = await main(argv, {
  ...screen,
  out: (text) => say({ kind: 'out', text }),
  err: (text) => say({ kind: 'err', text }),
  soFar: (text) => say({ kind: 'soFar', text }),
  readInput: readStandardInput,
  hasThreads: false,
  // The main thread ends this one.
  onInterrupt: () => () => {},
});
say({ kind: 'done', code });
