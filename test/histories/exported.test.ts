/** The histories in docs/histories match what the clients of the simulated stores observe. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { builtInModel, checkHistory, readHistory } from '../../src/histories/index.ts';
import { exported, operationsOf, textOf } from './exported.ts';

const folder = new URL('../../docs/histories/', import.meta.url);

describe.each(exported)('$file', (one) => {
  test('matches what its run produces', () => {
    const text = textOf(one);
    if (process.env.UPDATE_GOLDEN === '1') {
      mkdirSync(folder, { recursive: true });
      writeFileSync(new URL(one.file, folder), text);
    }
    expect(readFileSync(new URL(one.file, folder), 'utf8')).toBe(text);
  });

  test(`with model ${one.model}: ${one.verdict}`, () => {
    const { operations } = readHistory(readFileSync(new URL(one.file, folder), 'utf8'), one.file);
    const { verdict, explanation } = checkHistory(operations, builtInModel(one.model));
    expect(verdict).toBe(one.verdict);
    expect(explanation === undefined).toBe(verdict === 'holds');
    // After a write and read round trip, it equals the history that the system's property checked.
    expect(checkHistory(operationsOf(one), builtInModel(one.model)).verdict).toBe(verdict);
  });
});
