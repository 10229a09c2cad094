/** Figure 8 of the paper: an entry of an earlier term on a majority of disks is not yet committed. */
import { expect, test } from 'vitest';
import { type AnySystem, check, type RunFile, replay, run, variant } from '../../../src/index.ts';
import { kvRaft, raft, raftOverSet } from '../../../src/protocols/index.ts';
import { commitAnyTerm } from '../../bugs/raft-bugs.ts';
import { full } from '../../sizes.ts';

const withBug = (system: unknown): AnySystem =>
  variant(system as AnySystem, commitAnyTerm.name, commitAnyTerm.variation) as AnySystem;

test('5 servers: the entry of term 2 is on three disks and is overwritten by that of term 3', () => {
  const { verdict, outcome, end, trace } = run(raft, {
    seed: 1,
    scenario: 'figure-8',
    trace: true,
  });
  expect([verdict, outcome]).toEqual(['holds', 'recovered']);
  const holders = new Set<string>();
  for (const { effects } of trace)
    for (const effect of effects)
      if (effect.type === 'send' && effect.envelope.message.type === 'Appended') {
        const { match } = effect.envelope.message as unknown as { match: number };
        if (match >= 2) holders.add(effect.envelope.from);
      }
  // The entry is on s1, on s2, which had it from the start, and on s3, to which s1 has replicated it.
  expect([...holders]).toEqual(expect.arrayContaining(['s2', 's3']));
  const { entries, leaders } = end.observed as {
    readonly entries: Readonly<Record<string, { readonly term: number }>>;
    readonly leaders: object;
  };
  expect(leaders).toEqual({ 4: 's1', 5: 's5' });
  expect(entries[2]?.term).toBe(3);
});

test('commands in the initial logs count as proposed, and the later one is applied', () => {
  const parameters = { logs: '1.2:x 1.2:x 1 1 1.3:y' };
  const { verdict, end } = run(raft, { seed: 1, scenario: 'figure-8', parameters });
  expect(verdict).toBe('holds');
  expect(end.observed).toMatchObject({ entries: { 2: { term: 3, command: 'y' } } });
});

test.each([
  ['1:x 1:y -', 'the copies of entry 1 of term 1 differ'],
  ['1.2:x 1.2 1', 'the copies of entry 2 of term 2 differ'],
  ['1:x=3 - -', 'invalid command "x=3"'],
])('the initial logs %s are bad input, and no violation', (logs, message) => {
  expect(() => run(raft, { seed: 1, parameters: { logs } })).toThrow(message);
});

test('a store rejects commands in its initial logs', () => {
  expect(() => run(kvRaft, { seed: 1, parameters: { logs: '1:x - -' } })).toThrow('has a command');
});

test('a leader that counts replicas of earlier terms commits it', () => {
  const { properties } = run(withBug(raft), { seed: 1, scenario: 'figure-8' });
  const violated = properties.filter(({ verdict }) => verdict === 'violated');
  expect(violated.map(({ name }) => name)).toEqual(['leader completeness']);
});

full.test('3 servers are enough to find it, and the rule is why it is not found otherwise', () => {
  const { parameters, scope } = commitAnyTerm;
  const buggyResult = check(withBug(raftOverSet), { parameters, scope });
  const violated = buggyResult.properties.find(({ verdict }) => verdict === 'violated');
  expect(violated?.name).toBe('leader completeness');
  const { counterexample } = violated as { readonly counterexample: RunFile };
  expect(replay(withBug(raftOverSet), counterexample).violated).toEqual(['leader completeness']);
  // Check the correct protocol on twice as many states as it took to find the bug. The deep suite searches millions.
  const maxStates = 2 * buggyResult.distinct;
  const correctResult = check(raftOverSet as AnySystem, { parameters, scope, maxStates });
  expect(correctResult.verdict).toBe('unknown');
});
