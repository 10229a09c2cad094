// Every command that takes a workflow accepts non-Latin state names, and names of Object.prototype's members.
import { readFileSync } from 'node:fs';
import { afterAll, expect, test } from 'vitest';
import { hasTool } from '../prerequisites.ts';
import { counterpoint, folderWith } from './terminal.ts';

const names = ['预留图书', '收取费用', 'constructor', '__proto__', 'toString'];
const states = names.map((name, index) => [
  name,
  index + 1 < names.length
    ? { Type: 'Task', Resource: 'work', Next: names[index + 1] }
    : { Type: 'Task', Resource: 'arn:aws:states:::sqs:sendMessage.waitForTaskToken', End: true },
]);
const folder = folderWith({
  'names.asl.json': JSON.stringify({ StartAt: names[0], States: Object.fromEntries(states) }),
});
afterAll(() => folder.remove());
const file = folder.file('names.asl.json');

test.each(['workflow', 'check'])('%s shows the names in its counterexample', async (command) => {
  const { code, out } = await counterpoint([command, file]);
  expect([code, names.slice(0, 3).filter((name) => !out.includes(name))]).toEqual([1, []]);
});

test('fuzz finds the wait', async () => {
  const { code, out, err } = await counterpoint([
    'fuzz',
    file,
    '--runs',
    '20',
    '--set',
    'silence=50',
    'errors=0',
    '--out',
    folder.file('fuzz'),
  ]);
  expect([code, out], err).toEqual([1, expect.stringContaining('stuck')]);
});

test('explore writes a page', async () => {
  const page = folder.file('names.html');
  const { code, err } = await counterpoint(['explore', file, '--out', page]);
  expect(code, err).toBe(0);
  expect(readFileSync(page, 'utf8')).toMatch(/预留图书|\\u9884/);
});

test.runIf(hasTool('spin'))('Spin compiles the exported model, and agrees', async () => {
  const { code, out, err } = await counterpoint(['check', file, '--confirm', 'spin']);
  expect([code, out], err).toEqual([1, expect.stringMatching(/Spin \S+ agrees/)]);
});
