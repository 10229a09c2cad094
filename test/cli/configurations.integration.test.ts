/** `check` searches every default configuration: some bugs need three servers, and others two candidates in a term. */
import { afterAll, expect, test } from 'vitest';
import { counterpoint, folderWith } from './terminal.ts';

const urlOf = (path: string): string => new URL(path, import.meta.url).href;
const mutant = (name: string): string => `
import { variant } from '${urlOf('../../src/index.ts')}';
import { raftOverSet } from '${urlOf('../../src/protocols/index.ts')}';
import { bugs } from '${urlOf('../bugs/raft-bugs.ts')}';
export const system = variant(raftOverSet, 'mutant', bugs.find((one) => one.name === '${name}').variation);
`;
const folder = folderWith({
  'no-up-to-date-check.ts': mutant('no-up-to-date-check'),
  'half-is-a-majority.ts': mutant('half-is-a-majority'),
  'votes-twice.ts': mutant('votes-twice'),
});
afterAll(folder.remove);

async function checkAsJson(...argv: string[]) {
  const { code, out, err } = await counterpoint(['check', ...argv, '--json']);
  expect(err).toBe('');
  return { code, ...JSON.parse(out) };
}

test.each([
  ['no-up-to-date-check.ts', ['commands=0'], { servers: 3, standing: 's1 s2' }],
  ['half-is-a-majority.ts', [], { servers: 2, standing: '' }],
  ['votes-twice.ts', ['servers=3', 'terms=1'], { servers: 3, standing: '' }],
])('%s with %j is violated in %j', async (file, assignments, parameters) => {
  const setArguments = assignments.length === 0 ? [] : ['--set', ...assignments];
  expect(await checkAsJson(folder.file(file), ...setArguments)).toMatchObject({
    code: 1,
    parameters,
  });
});

test('logs of three servers need no servers=3', async () => {
  const result = await checkAsJson('raft/set', '--set', 'logs=1 - -', 'standing=- s1,s2');
  // A regression pin: the count of release 0.1.0.
  expect(result).toMatchObject({ code: 0, distinct: 657 });
  expect(result).not.toHaveProperty('alsoChecked');
});

test('the other configuration is reported', async () => {
  const argv = ['raft/set', '--set', 'terms=1'];
  expect(await checkAsJson(...argv)).toMatchObject({
    code: 0,
    parameters: { servers: 3 },
    alsoChecked: [{ parameters: { servers: 2, standing: '', commands: 1 }, verdict: 'holds' }],
  });
  expect((await counterpoint(['check', ...argv])).out).toMatch(
    /Also checked with servers=2.*: holds, \d+ states/,
  );
});
