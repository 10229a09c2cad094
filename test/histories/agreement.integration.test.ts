/** The search agrees with a brute-force check of every order, by the definition. */
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { checkHistory, type Operation } from '../../src/histories/index.ts';
import { Search } from '../../src/histories/search/search.ts';
import { isLegal, naiveCheck } from './naive.ts';
import { histories, subjects } from './random-histories.ts';

const numRuns = 1500;

describe.each(Object.entries(subjects))('random histories of a %s', (name, subject) => {
  const { model } = subject;

  test('have the same verdict as a brute-force search', () => {
    const observed = { holds: 0, violated: 0, unknown: 0, pending: 0 };
    fc.assert(
      fc.property(histories(subject), (operations) => {
        const { verdict } = checkHistory(operations, model);
        observed[verdict]++;
        if (operations.some(({ returned }) => returned === undefined)) observed.pending++;
        expect(verdict).toBe(naiveCheck(operations, model) ? 'holds' : 'violated');
      }),
      { seed: 14_81, numRuns },
    );
    // Otherwise the agreement would prove little.
    expect(observed.holds, name).toBeGreaterThan(numRuns / 10);
    expect(observed.violated, name).toBeGreaterThan(numRuns / 10);
    expect(observed.pending, name).toBeGreaterThan(numRuns / 3);
    expect(observed.unknown, name).toBe(0);
  });

  test('are explained by legal orders, and by the shortest prefix without one', () => {
    fc.assert(
      fc.property(histories(subject), (operations) => {
        const { verdict, explanation, partitions } = checkHistory(operations, model);
        for (const { linearization } of partitions) {
          const order = linearization.map(({ operation }) => operation);
          expect(new Set(order).size).toBe(order.length);
          expect(isLegal(order, model)).toBe(true);
          expect(areStatesAllowed(linearization, model)).toBe(true);
        }
        if (verdict === 'holds') {
          const completed = operations.filter(({ returned }) => returned !== undefined);
          const linearized = partitions.flatMap(({ linearization }) => linearization);
          expect(linearized.map(({ operation }) => operation)).toEqual(
            expect.arrayContaining(completed),
          );
          return;
        }
        if (explanation === undefined) throw new Error('a violation without an explanation');
        const { blocked, key, prefix } = explanation;
        const keyOperations = operations.filter((operation) => model.key?.(operation) === key);
        const end = blocked.returned as number;
        expect(naiveCheck(truncateAt(keyOperations, end, true), model)).toBe(false);
        expect(naiveCheck(truncateAt(keyOperations, end, false), model)).toBe(true);
        expect(prefix).toBe(truncateAt(keyOperations, end, true).length);
        const mentioned = [...explanation.linearization.map(({ operation }) => operation), blocked];
        expect(new Set([...mentioned, ...explanation.open]).size).toBe(prefix);
        expect(mentioned.length + explanation.open.length).toBe(prefix);
      }),
      { seed: 14_82, numRuns: numRuns / 3 },
    );
  });

  test('are searched identically in increments and in one call', () => {
    fc.assert(
      fc.property(histories(subject), (operations) => {
        const full = new Search(model, operations);
        const slow = new Search(model, operations);
        full.run(1_000_000);
        while (slow.progress === 'open') slow.run(1);
        expect(slow.progress).toBe(full.progress);
        expect(slow.steps).toBe(full.steps);
        expect(slow.furthest).toEqual(full.furthest);
      }),
      { seed: 14_83, numRuns: numRuns / 3 },
    );
  });
});

/**
 * The history up to a point in time; a call that returns exactly then may count as completed or not. Pending calls keep
 * their eventual response.
 */
function truncateAt(
  operations: readonly Operation[],
  at: number,
  isIncluded: boolean,
): readonly Operation[] {
  return operations
    .filter(({ invoked }) => invoked <= at)
    .map((operation) => {
      const { returned, ...call } = operation;
      const isKnown = returned !== undefined && (isIncluded ? returned <= at : returned < at);
      return isKnown ? operation : call;
    });
}

/** Whether the model allows each state of the linearization after the previous one. */
function areStatesAllowed(
  linearization: readonly { readonly operation: Operation; readonly state: unknown }[],
  model: (typeof subjects)[string]['model'],
): boolean {
  return linearization.every(({ operation, state }, index) => {
    const before = index === 0 ? model.init : linearization[index - 1]?.state;
    return model.step(before, operation).some((next) => String(next) === String(state));
  });
}
