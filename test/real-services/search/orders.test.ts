/** Which orders of operations behave alike, so that only the first gets faults. */
import { expect, test } from 'vitest';
import { Bursts } from '../../../src/real-services/search/bursts.ts';
import { behaviourOf } from '../../../src/real-services/search/orders.ts';
import type { PlannedRun } from '../../../src/real-services/search/runner.ts';

const epochMs = Date.UTC(2030, 0);

const behaviourWith = (data: string, id: string) =>
  behaviourOf({
    plan: { order: [] },
    points: [{ kind: 'message', role: 'request', from: 'a', to: 'b', name: 'POST /', data }],
    bursts: new Bursts(epochMs),
    end: { observed: { rows: { query: [{ id }] } } },
  } as unknown as PlannedRun);

test.each([
  ['123e4567-e89b-42d3-a456-42661417400', false],
  ['507f1f77bcf86cd79943901', false],
  ['90000000000', false],
  ['2030-01-01T10:00:0', true],
  [String(epochMs / 10), true],
])('messages and rows with %s + 1 and 2 are alike only if those are times', (stem, isTime) => {
  expect(behaviourWith(`${stem}1`, '') === behaviourWith(`${stem}2`, '')).toBe(isTime);
  expect(behaviourWith('', `${stem}1`) === behaviourWith('', `${stem}2`)).toBe(isTime);
});
