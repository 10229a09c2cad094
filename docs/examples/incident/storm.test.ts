import { runMany } from 'counterpoint/statistics';
import { expect, test } from 'vitest';
import { system } from './storm.ts';

test('the API recovers from a slow dependency, and is 80 % available', () => {
  const { cut, figures } = runMany(system, { seed: 1, runs: 5, parameters: { queue: 4 } });
  expect(cut).toBeUndefined();
  expect(figures['incident.unrecovered']?.max).toBe(0);
  expect(figures['endToEnd.availability']?.low).toBeGreaterThan(0.8);
}, 60_000);
