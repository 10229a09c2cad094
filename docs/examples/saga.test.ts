import { matchers } from 'counterpoint/vitest';
import { expect, test } from 'vitest';
import { system } from './saga.ts';

expect.extend(matchers);

test('the saga holds with a crash at any moment', { timeout: 120_000 }, () => {
  expect(system).toHold();
});

test.each(['central', 'raft'])(
  'it holds in an outage, on the engine %s',
  { timeout: 60_000 },
  (engine) => {
    expect(system).toHoldInRun({ seed: 1, parameters: { engine } });
  },
);
