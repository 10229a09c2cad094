/** Markdown lessons are split into cells, and compiler errors point into the lesson. */
import { describe, expect, test } from 'vitest';
import {
  cellsOf,
  figuresOf,
  moduleOf,
  predictionsIn,
  proseForPage,
  titleOf,
  valuesOf,
} from '../../notebooks/kit/cells.ts';

const lesson = [
  '# A lesson',
  '',
  'Words.',
  '',
  '```ts',
  'const a = 1;',
  '```',
  '```ts hide',
  'const b = a;',
  '```',
  '```ts static',
  'never run',
  '```',
  '```sh',
  'ls',
  '```',
].join('\n');

describe('cells', () => {
  test('are prose and the ts fences that are to be run', () => {
    expect(cellsOf(lesson)).toEqual([
      { id: 1, mode: 'md', value: '# A lesson\n\nWords.', pinned: false, line: 1 },
      { id: 2, mode: 'ts', value: 'const a = 1;', pinned: true, line: 6 },
      { id: 3, mode: 'ts', value: 'const b = a;', pinned: false, line: 9 },
      {
        id: 4,
        mode: 'md',
        value: '```ts static\nnever run\n```\n```sh\nls\n```',
        pinned: false,
        line: 11,
      },
    ]);
    expect(titleOf(lesson)).toBe('A lesson');
  });

  test('keep their lines in the module that is checked', () => {
    const lines = moduleOf(lesson).split('\n');
    expect(lines[5]).toBe('const a = 1;');
    expect(lines[8]).toBe('const b = a;');
  });

  test('that are written wrongly are rejected with their line', () => {
    expect(() => cellsOf('x\n```ts\nconst a = 1;')).toThrow('line 2: the code fence is not closed');
    expect(() => cellsOf('```ts hid\n```')).toThrow(
      'line 1: a ts fence may say hide, folded, worker or static',
    );
    expect(() => titleOf('no heading')).toThrow('a lesson begins with a heading');
  });

  test('hold values and pictures for readers of the file, and expressions for the page', () => {
    const prose = `It took **12**<!--\${sent}--> messages.\n\n![All vote](figures/02-votes.svg)\n\nEnd.`;
    expect(valuesOf(prose)).toEqual([{ text: '12', expression: 'sent', offset: 20 }]);
    expect(figuresOf(prose)).toEqual(['02-votes.svg']);
    expect(proseForPage(prose, (expression) => expression)).toBe(
      'It took <strong id="sent">12</strong> messages.\n\n\n\nEnd.',
    );
  });

  test('reveal their source on request if the fence says folded or worker', () => {
    const [folded, workerCell] = cellsOf('```ts folded\na;\n```\n```ts worker\nb;\n```');
    expect(folded).toMatchObject({ value: 'a;', pinned: false, isFolded: true });
    expect(workerCell).toMatchObject({
      value: 'b;',
      pinned: false,
      isFolded: true,
      isInWorker: true,
    });
  });

  test('ask for predictions, which are forms in the page', () => {
    const prose = [
      '> **Predict first.** One',
      '> or two?',
      '>',
      '> - [ ] one',
      '> - [ ] two',
      '>',
      '> <details><summary>Answer</summary>',
      '>',
      `> **two**<!--\${many}-->, since it asks again.`,
      '>',
      '> </details>',
      '',
      '> A quotation.',
    ].join('\n');
    expect(predictionsIn(prose)).toEqual([{ choices: ['one', 'two'], right: 'two' }]);
    const form = proseForPage(prose, (expression) => expression);
    expect(form).toMatch(/^<form class="prediction">\n\n\*\*Predict first\.\*\* One\nor two\?\n/);
    expect(form.match(/<input type="radio"/g)).toHaveLength(2);
    expect(form).toContain('<strong id="many">two</strong>, since it asks again.\n\n</details>');
    expect(form).toMatch(/<\/form>\n\n> A quotation\.$/);
  });
});
