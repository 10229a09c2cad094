/** How the data of a mark reads in a trace. */
import { expect, test } from 'vitest';
import { messageLines, responseLines } from '../../src/reports/diagrams/picture-labels.ts';
import { formatMark } from '../../src/reports/story/words.ts';

test.each([
  [[0, 1], 'snapshot: [0, 1]'],
  [[true], 'snapshot: [true]'],
  [[], 'snapshot: []'],
])('the list %j shows its values without their indexes', (data, text) => {
  expect(formatMark('snapshot', data)).toBe(text);
});

test('an empty string is visible in a sentence, a response and a shortened message', () => {
  const message = { type: 'VERSION', op: 1, version: { time: 0, value: '' } };
  expect(formatMark('returned', { result: '' })).toBe('returned: ""');
  expect(responseLines({ result: '' })).toEqual(['returns ""']);
  expect(messageLines(message).join(' ')).toBe('VERSION (op 1, "", …)');
});
