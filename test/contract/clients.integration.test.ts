/** A client of a replicated log numbers its requests, and never reuses a number after a restart. */
import { expect, test } from 'vitest';
import { type AnySystem, check, constant, run } from '../../src/index.ts';
import { builtInSystem } from '../../src/patterns/registry.ts';

interface SentMessage {
  readonly serial?: number;
  readonly request?: object;
  readonly command?: { readonly serial: number };
}

/** The id by which a server identifies a client's request; undefined for other messages. */
const requestIdOf: Readonly<Record<string, (message: SentMessage) => unknown>> = {
  raft: ({ serial }) => serial,
  'raft-members': ({ serial }) => serial,
  'kv-raft': ({ serial }) => serial,
  'kv-raft/leases': ({ serial }) => serial,
  'kv-multi-paxos': ({ command }) => command?.serial,
  'primary-backup': ({ request }) => request && { ...request, operation: null },
};

test.each(Object.keys(requestIdOf))(
  '%s: a restarted client does not reuse request numbers',
  (name) => {
    const { trace } = run(builtInSystem(name) as AnySystem, {
      seed: 1,
      workload: [{ loop: 'closed', processes: ['c1'], think: constant(50) }],
      faults: [1000, 2000].map((atMs) => ({ fault: 'crash', node: 'c1', atMs, forMs: 50 })),
      horizonMs: 4000,
      trace: true,
    });
    const incarnations: Set<string>[] = [new Set()];
    for (const { decision, effects } of trace) {
      if (decision.type === 'restart') incarnations.push(new Set());
      for (const effect of effects) {
        if (effect.type !== 'send' || effect.envelope.from !== 'c1') continue;
        const request = requestIdOf[name]?.(effect.envelope.message as SentMessage);
        if (request !== undefined) incarnations.at(-1)?.add(JSON.stringify(request));
      }
    }
    expect(incarnations.map(({ size }) => size > 0)).toEqual([true, true, true]);
    const requestIds = incarnations.flatMap((incarnation) => [...incarnation]);
    expect(new Set(requestIds).size).toBe(requestIds.length);
  },
);

test.each([
  ['kv-raft', { terms: 1 }],
  ['kv-multi-paxos', { ballots: 1 }],
] as const)('%s: a client that keeps retrying does not fill the log', (name, bound) => {
  const parameters = { clients: 1, operations: 1, servers: 1, ...bound };
  const { verdict, complete } = check(builtInSystem(name) as AnySystem, { parameters } as never);
  expect({ verdict, complete }).toEqual({ verdict: 'holds', complete: true });
});
