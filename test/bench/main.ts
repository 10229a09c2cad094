/**
 * `npm run bench`: reports speed as a ratio to a named baseline measured in the same run. The two sides alternate, so
 * that background load affects both equally. Results are medians over the rounds, unless stated otherwise.
 */
import { execFile, execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { constant, run, uniform } from '../../src/index.ts';
import { twoPhaseCommit } from '../../src/protocols/index.ts';
import { baselineCommit } from './baseline-commit.ts';
import { editToVerdict } from './editor.ts';
import { logGrowth, measureGrowth } from './growth.ts';
import { historySeconds } from './histories.ts';
import { kernelTurns, runBaselineKernel, runKernel } from './kernel.ts';
import { openRequests } from './open-requests.ts';
import { reductions } from './reduction.ts';
import { regressions, search } from './regressions.ts';
import { longRun, participants, swarm, swarmSeconds } from './simulator.ts';
import {
  againstSpin,
  hasSpin,
  longSeconds,
  type SpinBenchmark,
  spinBenchmarks,
  spinFlags,
  tenParticipants,
  threadSeconds,
} from './spin.ts';
import { throughput } from './throughput.ts';
import { workflowMemory } from './workflows.ts';

const warmUps = 20;
const simulations = 50;

/** Advances with each batch, so that no run is repeated. */
let firstSeed = 0;

function simulatorCommits(): number {
  let sent = 0;
  firstSeed += simulations;
  for (let seed = firstSeed; seed < firstSeed + simulations; seed++) {
    const { metrics, outcome } = run(twoPhaseCommit, {
      seed,
      parameters: { participants, votes: 'yes' },
      latency: uniform(5, 15),
      forceLatency: constant(2),
    });
    if (outcome !== 'recovered') throw new Error('a fault-free run did not finish');
    sent += metrics.messages.sent;
  }
  return sent;
}

function baselineCommits(): number {
  let sent = 0;
  for (let seed = 0; seed < simulations; seed++) {
    const result = baselineCommit(seed, participants);
    if (result.committed !== participants) throw new Error('the baseline loop did not commit');
    sent += result.sent;
  }
  return sent;
}

interface Comparison {
  /** The median CPU seconds of the code under test (`own`) and of the baseline (`peer`). */
  readonly own: number;
  readonly peer: number;
  /** The median of the per-round ratios. The two measurements of a round run back to back, under similar load. */
  readonly ratio: number;
}

/**
 * Runs both functions in alternating rounds, after warm-up rounds for the JIT compiler. Measures CPU time, including
 * garbage collection, which is more reliable than wall time on a busy machine.
 */
function compare(subject: () => number, baseline: () => number, rounds: number): Comparison {
  const seconds: [number[], number[]] = [[], []];
  for (let round = -warmUps; round < rounds; round++) {
    const results = [subject, baseline].map((action, side) => {
      const before = process.cpuUsage();
      const result = action();
      const { user, system } = process.cpuUsage(before);
      if (round >= 0) seconds[side as 0 | 1].push((user + system) / 1e6);
      return result;
    });
    if (results[0] !== results[1])
      throw new Error(`the two implementations gave different results: ${results.join(' and ')}`);
  }
  const ratios = seconds[0].map((time, round) => (seconds[1][round] ?? 0) / time);
  return { own: median(seconds[0]), peer: median(seconds[1]), ratio: median(ratios) };
}

function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  return sorted[sorted.length >> 1] ?? Number.NaN;
}

function report(
  label: string,
  peer: string,
  { own, peer: baselineSeconds, ratio }: Comparison,
  count: number,
  unit: string,
  target: number,
): void {
  const rate = (seconds: number): string => `${Math.round(count / seconds).toLocaleString('en')}`;
  console.log(`${label}: ${rate(own)} ${unit}/s`);
  console.log(`  ${peer}: ${rate(baselineSeconds)} ${unit}/s`);
  const verdict = ratio >= target ? 'reached' : 'NOT reached';
  console.log(`  ratio ${ratio.toFixed(2)}, aim ${target.toFixed(2)} or more: ${verdict}`);
}

const rounds = 31;

function checkerAgainstSpin(benchmark: SpinBenchmark): void {
  const { title, states, file } = benchmark;
  if (!hasSpin()) {
    console.log(`${title}: not compared, spin or gcc is missing`);
    return;
  }
  const { own, spin } = againstSpin(benchmark);
  const ratios = own.map((seconds, round) => (spin[round] ?? 0) / seconds);
  const model = file === undefined ? 'the exported model' : `test/bench/${file}`;
  report(
    `${title}, checked`,
    `Spin on ${model} (${spinFlags})`,
    { own: median(own), peer: median(spin), ratio: median(ratios) },
    states,
    'states',
    1.5,
  );
}

function histories(): void {
  const times = [...historySeconds(3)].sort(([, a], [, b]) => a - b);
  const [slowest, maxSeconds] = times.at(-1) ?? ['', 0];
  const sum = times.reduce((total, [, seconds]) => total + seconds, 0);
  const formatSeconds = (seconds: number): string =>
    seconds < 1 ? `${(seconds * 1000).toFixed(1)} ms` : `${seconds.toFixed(2)} s`;
  console.log(
    `linearizability of ${times.length} recorded histories: median ${formatSeconds(median(times.map(([, seconds]) => seconds)))}`,
  );
  console.log(
    `  slowest ${formatSeconds(maxSeconds)} (${slowest}), aim 5 s or less; all ${formatSeconds(sum)}, aim 15 s or less`,
  );
}

/** Compares swarm runs with the bare loop, which has no faults, checks, digest or metrics, and fewer events. */
function swarmRuns(): void {
  const baselineSeconds = (): number => {
    const before = process.cpuUsage();
    for (let done = 0; done < swarm.runs; done += simulations) baselineCommits();
    const { user, system } = process.cpuUsage(before);
    return (user + system) / 1e6;
  };
  baselineSeconds();
  const rounds = Array.from({ length: 5 }, () => ({
    peer: baselineSeconds(),
    own: swarmSeconds(),
  }));
  const swarmMedian = median(rounds.map((round) => round.own.seconds));
  const baselineMedian = median(rounds.map((round) => round.peer));
  const events = rounds[0]?.own.events ?? 0;
  const rate = (count: number, seconds: number): string =>
    Math.round(count / seconds).toLocaleString('en');
  console.log(
    `two-phase commit, ${participants} participants, ${swarm.runs.toLocaleString('en')} swarm runs: ${rate(swarm.runs, swarmMedian)} runs/s, ${rate(events, swarmMedian)} events/s`,
  );
  console.log(
    `  naked loop of XState steps, without faults: ${rate(swarm.runs, baselineMedian)} runs/s`,
  );
  console.log(`  ratio ${(baselineMedian / swarmMedian).toFixed(2)}`);
}

function oneLongRun(): void {
  const { events, seconds, grownMb } = longRun(1_000_000);
  console.log(
    `one run of ${events.toLocaleString('en')} events: ${seconds.toFixed(1)} s, ${Math.round(events / seconds).toLocaleString('en')} events/s`,
  );
  const verdict = grownMb <= 200 ? 'reached' : 'NOT reached';
  console.log(`  resident memory grew by ${Math.round(grownMb)} MB, aim 200 or less: ${verdict}`);
}

/** Compares the event rates of small and large workloads: log records, pending requests or messages in flight. */
function growth(): void {
  openRequests();
  for (const { what, few, many, ratio } of measureGrowth()) {
    const verdict = ratio >= 0.7 ? 'reached' : 'NOT reached';
    const rate = (events: number): string => Math.round(events).toLocaleString('en');
    console.log(`${what}: ${rate(many)} events/s, with few ${rate(few)} events/s`);
    console.log(`  ratio ${ratio.toFixed(2)}, aim 0.70 or more: ${verdict}`);
  }
}

function memoryOfWorkflows(): void {
  const megabytes = workflowMemory(10_000);
  const verdict = megabytes <= 500 ? 'reached' : 'NOT reached';
  console.log(`one run of 10,000 workflows of ten steps, with crashes and losses`);
  console.log(`  ${Math.round(megabytes)} MB resident, aim 500 or less: ${verdict}`);
}

/**
 * Compares the fastest rounds, not the medians: background load slows two threads much more than one, so a median would
 * measure the load of the machine.
 */
async function twoThreads(): Promise<void> {
  for (const [name, benchmark] of Object.entries(spinBenchmarks)) {
    const [oneThreadSeconds, twoThreadSeconds] = threadSeconds(benchmark);
    const ratio = oneThreadSeconds / twoThreadSeconds;
    console.log(`${benchmark.longer?.title ?? benchmark.title}, checked with two threads`);
    const verdict = ratio >= 1.7 ? 'reached' : 'NOT reached';
    console.log(`  speed-up ${ratio.toFixed(2)}, aim 1.70 or more on two idle cores: ${verdict}`);
    const concurrentSeconds = Math.max(
      ...(await Promise.all([name, name].map(secondsInSubprocess))),
    );
    console.log(
      `  two searches at once, each with one thread: ${((2 * oneThreadSeconds) / concurrentSeconds).toFixed(2)}`,
    );
  }
}

/**
 * The duration of one search in a separate process, in seconds. Running two such processes at once gives an upper bound
 * on the speed-up from two threads.
 */
async function secondsInSubprocess(name: string): Promise<number> {
  const { stdout } = await promisify(execFile)(process.execPath, [
    ...process.execArgv,
    fileURLToPath(import.meta.url),
    `${name}-alone`,
  ]);
  return Number(stdout);
}

/** These take minutes and gigabytes, so they run only when named, as in `npm run bench -- ten`. */
const onDemand: Readonly<Record<string, () => void | Promise<void>>> = {
  mutants: async () => (await import('./mutants/main.ts')).mutants(process.argv.slice(3)),
  logs: logGrowth,
  workers: async () => (await import('./scaling/workers.ts')).twoWorkers(process.argv.slice(3)),
  'real-services': async () => (await import('./real-services.ts')).realServices(),
  calls: async () => (await import('./call-level.ts')).callLevel(),
  search: () => search(...process.argv.slice(3)),
  ten: () => console.log(tenParticipants()),
  ...Object.fromEntries(
    Object.entries(spinBenchmarks).map(([name, benchmark]) => [
      `${name}-alone`,
      () => console.log(Math.min(...[1, 2, 3].map(() => longSeconds(benchmark, 1)))),
    ]),
  ),
  reduction: () => {
    for (const { title, states, left } of reductions())
      console.log(
        `${title}: ${left.toLocaleString('en')} of ${states.toLocaleString('en')} states left, ${(states / left).toFixed(2)} times fewer`,
      );
  },
};

const comparisons: Readonly<Record<string, () => void | Promise<void>>> = {
  ...Object.fromEntries(
    Object.entries(spinBenchmarks).map(([name, benchmark]) => [
      name,
      () => checkerAgainstSpin(benchmark),
    ]),
  ),
  outbox: async () => (await import('./outbox.ts')).outboxBesideSpin(process.argv.slice(3)),
  'public-bugs': async () =>
    (await import('./public-bugs/main.ts')).checkPublicBugs(process.argv.slice(3)),
  threads: twoThreads,
  regressions: () => regressions(...process.argv.slice(3)),
  throughput: () => throughput(...process.argv.slice(3)),
  animation: async () => (await import('./animation.ts')).benchAnimation(),
  histories,
  editor: editToVerdict,
  swarm: swarmRuns,
  long: oneLongRun,
  growth,
  orders: async () => (await import('./design-load.ts')).orderCost(...process.argv.slice(3)),
  entries: async () => (await import('./design-load.ts')).entryCost(...process.argv.slice(3)),
  actor: async () => (await import('./plain-actor.ts')).besidePlainActors(),
  workflows: memoryOfWorkflows,
  readers: async () => (await import('./scaling/readers.ts')).readers(process.argv.slice(3)),
  commands: async () => (await import('./scaling/commands.ts')).commands(process.argv.slice(3)),
  runs: () =>
    report(
      `two-phase commit, ${participants} participants, whole runs`,
      'naked loop of XState steps',
      compare(simulatorCommits, baselineCommits, rounds),
      simulations,
      'runs',
      0.8,
    ),
  kernel: () =>
    report(
      'event queue, 1,000 pending',
      'bare loop over tinyqueue',
      compare(runKernel, runBaselineKernel, rounds),
      kernelTurns,
      'events',
      0.5,
    ),
};

const [requested] = process.argv.slice(2);
if (requested === undefined) {
  console.log(`medians of ${rounds} alternating rounds, Node ${process.version}\n`);
  // Run each benchmark in its own process, so that JIT optimizations for one cannot affect another.
  for (const name of Object.keys(comparisons))
    execFileSync(process.execPath, [...process.execArgv, fileURLToPath(import.meta.url), name], {
      stdio: 'inherit',
    });
} else {
  const comparison = comparisons[requested] ?? onDemand[requested];
  if (comparison === undefined)
    throw new Error(
      `unknown comparison "${requested}"; expected one of ${Object.keys({ ...comparisons, ...onDemand })}`,
    );
  await comparison();
}
