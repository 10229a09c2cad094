/**
 * `npm run bench -- throughput [COMMIT] [NAME]`: simulated events per CPU second, as a ratio to an earlier commit.
 *
 * Each workload runs in two processes, one per commit. They alternate, a few runs at a time, so that background load
 * affects both equally. CPU time covers all threads, including the JIT compiler and the garbage collector.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { withBundles } from './commit-bundles.ts';
import { workloads } from './throughput-workloads.ts';

const defaultCommit = '87417fa';
const targetRatio = 3;
const warmUpTurns = 4;
const measuredTurns = 8;

const measuringProgram = `
import { workloads } from './test/bench/throughput-workloads.ts';
const { runsPerTurn, run } = workloads[process.argv[2]]();
process.on('message', (turn) => {
  const runs = Array.from({ length: runsPerTurn }, (_, index) => {
    try {
      const { metrics, digest } = run(turn + '/' + index);
      return { events: metrics.events, digest };
    } catch (error) {
      if (process.argv[3] !== 'earlier') throw error;
      return null;
    }
  });
  const { user, system } = process.cpuUsage();
  process.send({ runs, cpuSeconds: (user + system) / 1e6 });
});`;

interface Turn {
  /** Null for a run that throws in the earlier commit. Such a run's events are counted for neither commit. */
  readonly runs: readonly ({ readonly events: number; readonly digest: string } | null)[];
  /** CPU time since the process started. */
  readonly cpuSeconds: number;
}

/**
 * Prints one line for each workload. Digests differ if the system has changed; the two commits then do not do the same
 * work.
 */
export async function throughput(commit = defaultCommit, filter = ''): Promise<void> {
  await withBundles(measuringProgram, commit, async (earlier, current) => {
    console.log(`events per CPU second of the working tree and of ${commit}`);
    const logRatios: number[] = [];
    for (const name of Object.keys(workloads).filter((name) => name.includes(filter)))
      logRatios.push(Math.log(await compare(name, earlier, current)));
    const mean = Math.exp(
      logRatios.reduce((sum, logRatio) => sum + logRatio, 0) / logRatios.length,
    );
    const verdict = mean >= targetRatio ? 'reached' : 'NOT reached';
    console.log(`geometric mean ${mean.toFixed(2)}, aim ${targetRatio} or more: ${verdict}`);
  });
}

async function compare(name: string, earlier: string, current: string): Promise<number> {
  const [earlierProcess, currentProcess] = [
    fork(earlier, [name, 'earlier'], forkOptions),
    fork(current, [name], forkOptions),
  ];
  const earlierTurns: Turn[] = [];
  const currentTurns: Turn[] = [];
  try {
    for (let turn = 0; turn < warmUpTurns + measuredTurns; turn++) {
      earlierTurns.push(await takeTurn(earlierProcess, turn));
      currentTurns.push(await takeTurn(currentProcess, turn));
    }
  } finally {
    earlierProcess.kill();
    currentProcess.kill();
  }
  const isSame = earlierTurns.every(({ runs }, turn) =>
    runs.every(
      (run, index) => run === null || run.digest === currentTurns[turn]?.runs[index]?.digest,
    ),
  );
  const rateOf = (turns: readonly Turn[]): number => {
    let events = 0;
    for (let turn = warmUpTurns; turn < turns.length; turn++)
      for (const [index, run] of (turns[turn] as Turn).runs.entries())
        if (earlierTurns[turn]?.runs[index] !== null) events += run?.events ?? 0;
    return events / ((turns.at(-1)?.cpuSeconds ?? 0) - (turns[warmUpTurns - 1]?.cpuSeconds ?? 0));
  };
  const ratio = rateOf(currentTurns) / rateOf(earlierTurns);
  const formatRate = (turns: readonly Turn[]): string =>
    Math.round(rateOf(turns)).toLocaleString('en').padStart(7);
  console.log(
    `${name.padEnd(34)} ratio ${ratio.toFixed(2)}  ${formatRate(currentTurns)} against ${formatRate(earlierTurns)}  ${isSame ? 'same digests' : 'DIFFERENT DIGESTS'}`,
  );
  return ratio;
}

/** The bundles are plain JavaScript, and need none of this process's loaders. */
const forkOptions = { execArgv: [] };

async function takeTurn(child: ChildProcess, turn: number): Promise<Turn> {
  const exited = new AbortController();
  const abort = () => exited.abort();
  child.once('exit', abort).send(turn);
  const [result] = await once(child, 'message', { signal: exited.signal });
  child.off('exit', abort);
  return result as Turn;
}
