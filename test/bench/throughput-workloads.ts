/**
 * The workloads of `npm run bench -- throughput`. They use only what every release exports, so they run against any
 * commit. All properties are checked and all metrics are recorded, as in a default run.
 */
import { type AnySystem, type Run, run } from 'counterpoint';
import { builtInSystem } from 'counterpoint/patterns';
import { optionsOfRun } from 'counterpoint/statistics';

export interface Workload {
  /** The number of runs, each with its own seed, before the benchmark switches to the other commit. */
  readonly runsPerTurn: number;
  readonly run: (seed: string) => Run;
}

/** Short runs, each with random faults and latencies: what `run --runs N --faults swarm` does. */
function swarm(name: string, runsPerTurn: number, parameters = {}): Workload {
  const system = builtInSystem(name) as AnySystem;
  const options = { seed: 1, runs: 1, preset: 'swarm', parameters };
  return { runsPerTurn, run: (seed) => run(system, optionsOfRun(system, options, seed)) };
}

function scenario(name: string, runsPerTurn: number, options: object): Workload {
  const system = builtInSystem(name) as AnySystem;
  return { runsPerTurn, run: (seed) => run(system, { ...options, seed }) };
}

const longLog = { parameters: { operations: 100 }, horizonMs: 45_000 };

export const workloads: Readonly<Record<string, () => Workload>> = {
  'kv-raft, swarm': () => swarm('kv-raft', 10),
  'kv-raft, 200 requests': () => scenario('kv-raft', 1, longLog),
  'kv-multi-paxos, swarm': () => swarm('kv-multi-paxos', 10),
  'kv-multi-paxos, 200 requests': () => scenario('kv-multi-paxos', 1, longLog),
  'incidents, swarm': () => swarm('incidents', 10),
  'incidents, retry-storm': () => scenario('incidents', 2, { scenario: 'retry-storm' }),
  'distributed-orchestrator, swarm': () => swarm('distributed-orchestrator', 2),
  'distributed-orchestrator, crash': () =>
    scenario('distributed-orchestrator', 1, { scenario: 'crash' }),
  'two-phase-commit, swarm': () =>
    swarm('two-phase-commit', 100, { participants: 5, votes: 'any' }),
};
