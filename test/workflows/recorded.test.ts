// Executions are those that the real service recorded, event by event.
import { expect, test } from 'vitest';
import { ruleHolds } from '../../src/workflows/data/choices.ts';
import { choiceTables, differenceOf, recordedCases, runRecorded } from './recorded.ts';

// The recordings stand beside the repository; without them these tests do not run, and say so as skipped.
test.runIf(recordedCases.length > 0)('all recorded executions give the same events', () => {
  expect(recordedCases.length).toBeGreaterThan(200);
  const differences = recordedCases.flatMap((one) => {
    const difference = differenceOf(one, runRecorded(one));
    return difference === undefined ? [] : [`${one.id}: ${difference}`];
  });
  expect(differences).toEqual([]);
});

test.runIf(choiceTables.length > 0)('choice operators evaluate as in Step Functions', () => {
  for (const { operator, rows } of choiceTables)
    for (const { variable, operand, input, result } of rows) {
      const from = { data: input, context: {}, variable: () => undefined };
      expect(
        ruleHolds({ Variable: variable, [operator]: operand }, from),
        `${operator} ${variable}`,
      ).toBe(result);
    }
});
