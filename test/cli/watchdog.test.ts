/** The watchdog gives up only on a worker that takes no more steps. */
import { expect, test } from 'vitest';
import { tickMs, Watchdog } from '../../src/cli/threads/watchdog.ts';
import { run } from '../../src/index.ts';
import { shareHeartbeat } from '../../src/model/data/heartbeat.ts';
import { system } from './outbox-machines.ts';

test.each([
  [1, 5],
  [40, 20],
  [600, 60],
])('after %i s of work it waits for %i s', (workedSeconds, waitedSeconds) => {
  const watchdog = new Watchdog();
  let beats = 0;
  while (beats * tickMs < 1000 * workedSeconds) watchdog.tick(++beats);
  expect(watchdog.clause).toBe('');
  while (!watchdog.hasExpired) watchdog.tick(beats);
  expect(watchdog.clause).toContain(`for ${waitedSeconds} s`);
  watchdog.tick(beats + 1);
  expect(watchdog.hasExpired).toBe(false);
});

test('a run has a heartbeat, although it polls no budget', () => {
  const beats = new Int32Array(1);
  shareHeartbeat(beats);
  run(system, { seed: 1 });
  expect(beats[0]).toBeGreaterThan(1);
});
