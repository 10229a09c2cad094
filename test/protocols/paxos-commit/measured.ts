/** Runs and measures a fault-free commit of Paxos Commit. */
import { type AnySystem, constant, type Run, run } from '../../../src/index.ts';

export interface Size {
  readonly n: number;
  readonly f: number;
}

export interface Settings {
  readonly d: number;
  readonly w: number;
}

const runs = new Map<string, Run>();

/** Cached, because several tests use the same run. */
export function runFaultFree(
  system: AnySystem,
  { n, f }: Size,
  parameters: Readonly<Record<string, unknown>>,
  { d, w }: Settings = { d: 10, w: 5 },
): Run {
  const allParameters = {
    participants: n,
    acceptorFailures: f,
    votes: 'yes',
    leaders: 1,
    ...parameters,
  };
  const key = JSON.stringify([system.name, allParameters, d, w]);
  const cached = runs.get(key);
  if (cached !== undefined) return cached;
  const settings = { latency: constant(d), forceLatency: constant(w), think: constant(0) };
  const result = run(system, { seed: 1, parameters: allParameters, ...settings, trace: true });
  runs.set(key, result);
  return result;
}

/** The number of messages of a type, excluding those within a node. */
export function sent({ metrics }: Run, type: string): number {
  return metrics.messagesByType[type]?.sent ?? 0;
}

/** The distinct times, in ms, at which processes that match `namePattern` emitted the mark `name`. */
export function markTimes({ trace }: Run, name: string, namePattern: RegExp): readonly number[] {
  const times = trace.flatMap(({ atUs = 0, effects }) =>
    effects.some(
      (effect) =>
        effect.type === 'mark' && effect.name === name && namePattern.test(effect.process),
    )
      ? [atUs / 1000]
      : [],
  );
  return [...new Set(times)];
}
