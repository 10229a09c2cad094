import { matchers } from 'counterpoint/vitest';
import { expect, test } from 'vitest';
import { system } from './system.ts';

expect.extend(matchers);

test('the wallet survives races and faults', { timeout: 300_000 }, async () => {
  await expect(system).toHoldInFuzzing({ runs: 30 });
});
