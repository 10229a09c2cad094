/** Every exported function that takes options rejects an unknown one, at every depth of the options. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { constant, isUserError } from '../../src/index.ts';
import { optionCases, withoutOptions } from './option-cases.ts';

const manifest = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8'));
const entries = Object.values<{ 'counterpoint-source'?: string }>(manifest.exports).flatMap(
  (entry) => entry['counterpoint-source'] ?? [],
);

test('every exported function is listed, with an example of its options or as taking none', async () => {
  const exported = new Set<string>();
  for (const entry of entries) {
    const module = await import(new URL(`../../${entry}`, import.meta.url).href);
    for (const [name, value] of Object.entries(module))
      if (typeof value === 'function') exported.add(name);
  }
  const listed = [...Object.keys(optionCases), ...withoutOptions];
  expect([...exported].sort(), 'see test/structure/option-cases.ts').toEqual(listed.sort());
});

/** Copies of the value, each with an unknown key in one of its objects. Frozen objects are user data. */
function* withUnknownKey(value: unknown, path = 'options'): Generator<readonly [string, unknown]> {
  if (typeof value !== 'object' || value === null || Object.isFrozen(value)) return;
  if (!Array.isArray(value)) yield [path, { ...value, misspelt: constant(1) }];
  for (const [key, child] of Object.entries(value))
    for (const [keyPath, changed] of withUnknownKey(child, `${path}.${key}`))
      yield [keyPath, Object.assign(Array.isArray(value) ? [] : {}, value, { [key]: changed })];
}

describe.each(Object.entries(optionCases))('%s', (_, { options, call, isCostly }) => {
  if (isCostly !== true)
    test('accepts its example', async () => {
      await expect((async () => call(options as never))()).resolves.toBeDefined();
    });

  test.each([...withUnknownKey(options)])('rejects an unknown key in %s', async (_, input) => {
    const error = await (async () => call(input as never))().then(
      () => undefined,
      (thrown: unknown) => thrown,
    );
    expect(isUserError(error) ? error.message : error).toMatch(/misspelt/);
  });
});

/** Copies of the value, each with one of its numbers as a string. */
function* withQuotedNumber(value: unknown): Generator<readonly [string, unknown]> {
  if (typeof value === 'number') yield [`"${value}"`, String(value)];
  if (typeof value !== 'object' || value === null) return;
  if (Object.isFrozen(value) && !('ms' in value)) return;
  for (const [key, child] of Object.entries(value))
    for (const [quoted, changed] of withQuotedNumber(child))
      yield [quoted, Object.assign(Array.isArray(value) ? [] : {}, value, { [key]: changed })];
}

test('a message that rejects a string in place of a number shows its quotes', async () => {
  const messages: (readonly [quoted: string, message: string])[] = [];
  for (const { options, call, isCostly } of Object.values(optionCases))
    for (const [quoted, input] of isCostly ? [] : withQuotedNumber(options))
      try {
        await call(input as never);
      } catch (error) {
        messages.push([quoted, String(error)]);
      }
  expect(messages.length).toBeGreaterThan(30);
  expect(messages.filter(([quoted, message]) => !message.includes(quoted))).toEqual([]);
});
