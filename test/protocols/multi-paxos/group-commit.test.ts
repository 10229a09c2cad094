/** Group commit in Multi-Paxos: what a batch costs, and that the leader counts its own vote only once it is durable. */
import { expect, test } from 'vitest';
import { check, constant, run, variant } from '../../../src/index.ts';
import { multiPaxos, multiPaxosOverSet } from '../../../src/protocols/index.ts';
import { serverSetup } from '../../../src/protocols/logs/multi-paxos/server-state.ts';
import { deepSized } from '../../sizes.ts';

/** The sizes of the leader's 2a messages to s2, when five commands arrive at once. */
function batchSizes(groupCommit: boolean): readonly number[] {
  const { trace, verdict, metrics } = run(multiPaxos, {
    seed: 1,
    scenario: 'fault-free',
    parameters: { clients: 5, commands: 1, groupCommit },
    latency: constant(10),
    trace: true,
  });
  expect([verdict, metrics.operations.returned]).toEqual(['holds', 5]);
  return trace
    .flatMap(({ effects }) => effects)
    .flatMap((effect) => (effect.type === 'send' ? [effect.envelope] : []))
    .filter(({ to, message }) => to === 's2' && message.type === '2a')
    .map(({ message }) => (message as unknown as { entries: unknown[] }).entries.length);
}

test('commands that arrive during an fsync share the next one', () => {
  expect(batchSizes(true)).toEqual([1, 4]);
  expect(batchSizes(false)).toEqual([1, 1, 1, 1, 1]);
});

const clients = deepSized(2, 1);
const parameters = { servers: 2, ballots: 1, clients, commands: 1, groupCommit: true };

test(`every execution of two servers and ${clients} clients is safe`, () => {
  const scope = { crashes: deepSized(0, 1) };
  const { verdict, complete } = check(multiPaxosOverSet, { parameters, scope });
  expect({ verdict, complete }).toEqual({ verdict: 'holds', complete: true });
});

test('a leader that counts its vote before its fsync applies a command that is not chosen', () => {
  const countsEarly = serverSetup.enqueueActions(({ context, enqueue }) => {
    enqueue.assign({ counts: { ...context.counts, 1: [context.self] } });
    enqueue.emit({
      type: 'send',
      to: 's2',
      message: { type: '2a', ballot: 1, entries: context.batch?.writing ?? [], chosen: 0 },
    });
  });
  const bug = variant(multiPaxosOverSet, 'counts-early', {
    provide: { server: { actions: { send2aBatch: countsEarly as never } } },
  });
  const { properties } = check(bug, { parameters, scope: { crashes: 0 } });
  expect(properties.find(({ verdict }) => verdict === 'violated')?.name).toBe('applied is chosen');
});
