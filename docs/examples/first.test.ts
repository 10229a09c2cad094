import { schedules } from 'counterpoint/fuzzing';
import { matchers } from 'counterpoint/vitest';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { system } from './first.ts';

expect.extend(matchers);

test('no fault charges the customer twice', { timeout: 60_000 }, async () => {
  const property = fc.property(schedules(system), (faults) => {
    expect(system).toHoldInRun({ seed: 1, faults });
  });
  await fc.assert(property, { seed: 1 });
});
