import { expect, test } from 'vitest';
import { gradeOf } from './grading.ts';

test('a rule that is right in one case gets those points, also with the earlier field name `tell`', () => {
  const restartCoordinator = (_: readonly unknown[], participants: readonly string[]) => ({
    decision: 'abort',
    tell: participants,
  });
  const points = [4, 5].map(
    (requirement) => gradeOf('1-recovery', { restartCoordinator }, requirement).points,
  );
  expect(points).toEqual([2, 0]);
});
