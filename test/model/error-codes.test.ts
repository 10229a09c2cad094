/** A user error has a code that survives added context and other threads. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { deserializeError, serializeError } from '../../src/cli/threads/serialized-error.ts';
import { errorCodes } from '../../src/model/data/error-codes.ts';
import { UserError } from '../../src/model/data/errors.ts';

test('an error that adds context to a user error keeps its code', () => {
  const code = 'invalid-file';
  const codeWith = (cause: Error) => new UserError('in a file', { code, cause }).code;
  expect(codeWith(new UserError('no', 'invalid-scope'))).toBe('invalid-scope');
  expect(codeWith(Object.assign(new Error('no'), { code: 'ENOENT' }))).toBe(code);
});

test('the code is sent between threads', () => {
  const sent = structuredClone(serializeError(new UserError('no', 'invalid-scope')));
  expect(deserializeError(sent)).toMatchObject({ message: 'no', code: 'invalid-scope' });
});

test('docs/errors.md describes every code', () => {
  const page = readFileSync(new URL('../../docs/errors.md', import.meta.url), 'utf8');
  expect([...page.matchAll(/^\| `(.*?)` \|/gm)].map(([, code]) => code)).toEqual(errorCodes);
});
