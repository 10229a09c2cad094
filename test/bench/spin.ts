/** Benchmarks the checker against Spin on the same model, in states per second, excluding compilation and startup. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  type AnySystem,
  type CheckOptions,
  check,
  exportPromela,
  variant,
} from '../../src/index.ts';
import { raftElection } from '../../src/protocols/calibration/index.ts';
import { builtInSystem, twoPhaseCommit } from '../../src/protocols/index.ts';

/** Spin's fastest flags for an equivalent search: safety only, no reduction, and a hash table that never resizes. */
const compileFlags = ['-O2', '-DSAFETY', '-DNOREDUCE'];
const panFlags = ['-w23', '-m1000000'];
export const spinFlags = `gcc ${compileFlags.join(' ')}; pan ${panFlags.join(' ')}`;

export function hasSpin(): boolean {
  try {
    execFileSync('spin', ['-V'], { stdio: 'ignore' });
    execFileSync('gcc', ['--version'], { stdio: 'ignore' });
    return true;
  } catch {
    return false;
  }
}

/** A benchmark case: a system for the checker, and the equivalent model for Spin. */
export interface SpinBenchmark {
  readonly title: string;
  readonly system: AnySystem;
  readonly options: CheckOptions;
  readonly states: number;
  /** A Promela model in this folder. Default: the model that the checker exports. */
  readonly file?: string;
  readonly rounds: number;
  /** A larger configuration for the thread benchmark, since threads take a tenth of a second to start. */
  readonly longer?: { readonly title: string; readonly parameters: CheckOptions['parameters'] };
}

const fifo = variant(twoPhaseCommit, 'fifo', { network: { order: 'fifo', loss: true } });

export const spinBenchmarks: Readonly<Record<string, SpinBenchmark>> = {
  commit: {
    title: 'two-phase commit, abstract, 8 participants',
    system: builtInSystem('two-phase-commit/abstract') as AnySystem,
    options: { parameters: { participants: 8 } },
    states: 1_745_408,
    file: 'two-phase-commit.pml',
    rounds: 5,
    longer: {
      title: 'two-phase commit, abstract, 9 participants',
      parameters: { participants: 9 },
    },
  },
  queues: {
    title: 'two-phase commit over lossy FIFO queues, 3 participants, timers and a crash',
    // Spin cannot check always-possible properties, so both tools check only the invariants.
    system: {
      ...fifo,
      properties: fifo.properties.filter(({ kind }) => kind === 'invariant'),
    } as AnySystem,
    options: {
      parameters: { participants: 3 },
      scope: { crashes: 1, duplication: false },
      timing: 'asynchronous',
    },
    states: 4_311_275,
    rounds: 3,
  },
  raft: {
    title: 'Raft election, 3 servers, 4 terms',
    system: raftElection,
    options: { parameters: { servers: 3, terms: 4 } },
    states: 3_623_895,
    file: 'raft-election.pml',
    rounds: 3,
    longer: { title: 'Raft election, 5 servers, 2 terms', parameters: { servers: 5, terms: 2 } },
  },
};

/** The CPU seconds of both tools, in alternating rounds after one warm-up round. */
export function againstSpin(benchmark: SpinBenchmark): {
  readonly own: number[];
  readonly spin: number[];
} {
  const folder = mkdtempSync(join(tmpdir(), 'counterpoint-bench-'));
  try {
    const execOptions = { cwd: folder };
    execFileSync('spin', ['-a', modelOf(benchmark, folder)], execOptions);
    execFileSync('gcc', [...compileFlags, '-w', '-o', 'pan', 'pan.c'], execOptions);
    const checkerTimes: number[] = [];
    const spinTimes: number[] = [];
    for (let round = -1; round < benchmark.rounds; round++) {
      const seconds = [
        checkerSeconds(benchmark),
        panSeconds(join(folder, 'pan'), folder, benchmark),
      ] as const;
      if (round < 0) continue;
      checkerTimes.push(seconds[0]);
      spinTimes.push(seconds[1]);
    }
    return { own: checkerTimes, spin: spinTimes };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function modelOf({ file, system, options }: SpinBenchmark, folder: string): string {
  if (file !== undefined) return fileURLToPath(new URL(file, import.meta.url));
  const path = join(folder, 'model.pml');
  writeFileSync(path, exportPromela(system, options)?.text ?? '');
  return path;
}

function checkerSeconds({ system, options, states }: SpinBenchmark): number {
  // Warm up the JIT compiler before each measurement. Compile time is excluded for Spin too.
  check(system, { ...options, reduce: false, maxStates: 100_000 });
  const before = process.cpuUsage();
  const { distinct, properties } = check(system, { ...options, reduce: false });
  const { user, system: kernel } = process.cpuUsage(before);
  const isViolated = properties.some(({ verdict }) => verdict === 'violated');
  if (isViolated || distinct !== states) throw new Error(`unexpected state count: ${distinct}`);
  return (user + kernel) / 1e6;
}

const threadRounds = 5;

/** Wall seconds with one thread and with two: the fastest of alternating rounds, after one warm-up round. */
export function threadSeconds(benchmark: SpinBenchmark): readonly [one: number, two: number] {
  let fastest = [Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY] as const;
  for (let round = -1; round < threadRounds; round++) {
    const [oneThread, twoThreads] = [longSeconds(benchmark, 1), longSeconds(benchmark, 2)];
    if (round >= 0) fastest = [Math.min(fastest[0], oneThread), Math.min(fastest[1], twoThreads)];
  }
  return fastest;
}

/** Wall seconds of one search that is long enough to benefit from threads. */
export function longSeconds({ system, options, longer }: SpinBenchmark, threads: number): number {
  const { parameters } = longer ?? options;
  const checkOptions: CheckOptions = { ...options, ...(parameters && { parameters }), threads };
  const before = performance.now();
  if (!check(system, { ...checkOptions, reduce: false, maxStates: 20_000_000 }).complete)
    throw new Error('the search is incomplete');
  return (performance.now() - before) / 1000;
}

function panSeconds(pan: string, cwd: string, { states }: SpinBenchmark): number {
  // The last line of the shell's `times` gives the CPU time of its child processes.
  const line = `${pan} ${panFlags.join(' ')}; times`;
  const output = execFileSync('sh', ['-c', line], { cwd, encoding: 'utf8' });
  const stored = Number(/(\d+) states, stored/.exec(output)?.[1]);
  const [, user, kernel] = /0m([\d.]+)s 0m([\d.]+)s\s*$/.exec(output) ?? [];
  if (stored !== states || !/errors: 0/.test(output)) throw new Error(`Spin disagrees:\n${output}`);
  return Number(user) + Number(kernel);
}

/** Gray and Lamport's model with ten resource managers: 61,515,776 states. */
export function tenParticipants(): string {
  const system = builtInSystem('two-phase-commit/abstract') as AnySystem;
  const startMs = performance.now();
  const result = check(system, { parameters: { participants: 10 }, maxStates: 100_000_000 });
  const seconds = (performance.now() - startMs) / 1000;
  const gigabytes = process.resourceUsage().maxRSS / 2 ** 20;
  const counts = [result.distinct, result.generated].map((count) => count.toLocaleString('en'));
  return `two-phase commit, abstract, 10 participants: ${result.verdict}, ${counts[0]} states, ${counts[1]} generated, ${Math.round(seconds)} s (aim 300 or less), ${gigabytes.toFixed(1)} GB (aim 3.0 or less)`;
}
