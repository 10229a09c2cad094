/** The progress of a long task: how much is done, and the estimated time left. */
import { expect, test } from 'vitest';
import { formatTaskProgress } from '../../src/cli/output/progress.ts';

const progressAt = (done: number) => ({ what: 'runs', done, of: 100 });

test.each([
  // No estimate is printed before there is enough data.
  [5, 50, '[#####-----] 50 %: runs'],
  [60, 0, '[----------] 0 %: runs'],
  [20, 1, '[----------] 1 %: runs'],
  [60, 1, '[----------] 1 %, about 99 min left: runs'],
  [60, 25, '[###-------] 25 %, about 3 min left: runs'],
  [60, 50, '[#####-----] 50 %, about 60 s left: runs'],
  [90, 95, '[##########] 95 %, a few seconds left: runs'],
])('after %d s, with %d of 100 done: %s', (seconds, done, text) => {
  expect(formatTaskProgress(progressAt(done), seconds)).toBe(text);
});
