import { schedules } from 'counterpoint/fuzzing';
import { matchers } from 'counterpoint/vitest';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { system } from './lock.ts';

expect.extend(matchers);

test('mutual exclusion holds in every execution with one crash', () => {
  expect(system).toHold({ scope: { crashes: 1 } });
});

test('it holds under generated faults with five clients', async () => {
  const parameters = { clients: 5 };
  const property = fc.property(schedules(system, { parameters }), fc.nat(), (faults, seed) => {
    expect(system).toHoldInRun({ seed, parameters, faults });
  });
  await fc.assert(property, { seed: 1 });
});
