/** The pace of the cluster view, and what its nodes show on the way. */
import { expect, test } from 'vitest';
import { assign } from 'xstate';
import { type AnySystem, variant } from '../../src/index.ts';
import { paxos, raft, twoPhaseCommit } from '../../src/protocols/index.ts';
import { readerOf } from './reader.ts';

const idle = { scenario: 'fault-free', parameters: { clients: 0, commands: 0 }, atMs: 400 };

test('without a next sentence, a step and playback advance only a little', async () => {
  const { player, play } = await readerOf(raft, { ...idle, narrate: () => undefined });
  const { step } = player;
  await player.stepForward();
  expect([player.step - step, player.isQuiet]).toEqual([10, true]);
  await play(10_000);
  expect(player.step - step).toBeLessThan(100);
});

test('playback holds on a default sentence, and on that of an action', async () => {
  const { play, playTo, crash } = await readerOf(twoPhaseCommit, { scenario: 'fault-free' });
  await playTo(/is now prepared/);
  expect(await play(1000)).toBe('');
  await crash('coordinator');
  expect(await play(1000)).toBe('');
});

test('playback does not hold on every heartbeat', async () => {
  const { play } = await readerOf(raft, idle);
  await play(20_000);
  expect((await play(10_000)).split('\n').length).toBeGreaterThan(10);
});

test('an acceptor shows a vote in a ballot only after it has received its Accept', async () => {
  const { player } = await readerOf(paxos, { scenario: 'fault-free', atMs: 42 });
  await player.dispatch({ type: 'crash', node: 'p1' });
  // The votes are lost meanwhile, so p1 needs a second ballot.
  player.preview(() => 100_000);
  await player.dispatch({ type: 'restart', node: 'p1' });
  const labels = player.response?.frames.flatMap(({ nodes }) =>
    nodes.flatMap(({ id, state, badge }) => (id === 'a1' ? `${state} ${badge}` : [])),
  );
  expect([...new Set(labels)].slice(-3)).toEqual([
    'accepted v1 in b1',
    'promised b2 (v1 in b1)',
    'accepted v1 in b2',
  ]);
  expect(player.response?.messages.map(({ label }) => label)).toContain('Promise 2 (v1 in b1)');
});

test('an acceptor that fails to raise its promise still shows its vote', async () => {
  const vote = assign({ vote: { ballot: 1, value: 'v1' }, maxBal: 0 });
  const forgetful = variant(paxos as AnySystem, 'forgetful', {
    provide: { acceptor: { actions: { vote } } },
  });
  const { playTo, stateOf } = await readerOf(forgetful, { scenario: 'fault-free' });
  await playTo(/a1 receives Accept/);
  expect(stateOf('a1')).toBe('accepted');
});

test('after an action, the end is that of the continued run', async () => {
  const { player, crash, stateOf } = await readerOf(paxos, { scenario: 'fault-free' });
  await crash('a1');
  await player.goTo(() => player.endStep);
  expect([player.isAtEnd, stateOf('a2')]).toEqual([true, 'accepted']);
});

test('Go to end stops where playback does, at the first violation', async () => {
  const options = {
    scenario: 'figure-8',
    parameters: { logs: '1.2:x 1.2:x 1 1 1.3:y', disable: 'current-term-commit' },
    untilMs: 600,
  };
  const [played, skipped] = [await readerOf(raft, options), await readerOf(raft, options)];
  await played.play(600_000);
  await skipped.player.goToEnd();
  expect(played.frame().isBreakpoint).toBe(true);
  expect(skipped.player.step).toBe(played.player.step);
});

test('an endless run returns to its last step so far, and only then goes on', async () => {
  const { player, rewind } = await readerOf(raft, idle);
  const { step } = player;
  expect(player.endStep).toBeGreaterThan(step);
  await rewind();
  expect(player.endStep).toBe(step);
});
