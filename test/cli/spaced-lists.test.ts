/** PowerShell can pass an unquoted `a,b` as `a b`. Each option that rejects such a list advises quotes. */
import { afterAll, expect, test } from 'vitest';
import { counterpoint, folderWith, splitArguments } from './terminal.ts';

const folder = folderWith({
  'rules.yml': 'groups: [{ name: g, rules: [{ alert: Down, expr: up == 0 }] }]',
});
afterAll(() => folder.remove());
const command = (line: string) => counterpoint(splitArguments(line), { cwd: folder.path });

test.each([
  ['compare two-phase-commit --set', 'participants=2,3,4'],
  ['check two-phase-commit --set participants=2', 'cooperative=true,false'],
  ['check two-phase-commit --scope', 'crashes=0,1'],
  ['run three-phase-commit/quorum --set', 'weights=2,1,1'],
  ['fuzz two-phase-commit --strategies', 'faults,walks'],
  ['fuzz two-phase-commit', '--strategies=faults,walks'],
  ['alerts rules.yml --buckets', '0.1,0.5'],
  ['alerts rules.yml --for', '0s,2m'],
  ['alerts rules.yml --status', 'code=200,503'],
])('%s %s, with spaces for its commas', async (line, list) => {
  const { code, err } = await command(`${line} "${list.replaceAll(',', ' ')}"`);
  expect(err).toContain(`quotes: "${list}"`);
  expect(code).toBe(2);
});

test.each([
  'run two-phase-commit --scenario "a b"',
  'run two-phase-commit --set "participants=2 readers=1"',
  'run no-such-system --set "participants=2 3"',
  'alerts rules.yml --for "5 m"',
])('%s has another mistake', async (line) => {
  expect(await command(line)).toMatchObject({
    code: 2,
    err: expect.not.stringContaining('quotes'),
  });
});
