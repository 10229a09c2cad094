/** `run --against` gives the same runs alone, in a batch, in threads and in parts. */
import { afterAll, expect, test } from 'vitest';
import { counterpoint, folderWith, splitArguments } from './terminal.ts';

const folder = folderWith({});
afterAll(() => folder.remove());
const command = (line: string) =>
  counterpoint(splitArguments(line), { cwd: folder.path, width: 200, hasThreads: true });
const json = async (line: string) => JSON.parse((await command(`${line} --json`)).out);

test('threads and merged parts give the result of one thread', async () => {
  const alone = 'run two-phase-commit --runs 6 --faults crash --set participants=2';
  const line = `${alone} --against paxos-commit`;
  const expected = await json(line);
  expect(expected).toMatchObject(await json(alone));
  expect(expected.against.parameters.participants).toBe(2);
  await command(`${line} --parts parts --workers 2`);
  expect(await json('merge parts')).toEqual(expected);
  expect((await command('merge parts')).out).toMatch(/Not shared:.*coordinator.*\noutcome/s);
  for (const other of [alone, `${alone} --against three-phase-commit`])
    expect((await command(`${other} --parts parts`)).err).toContain('--against is paxos-commit');
});

test('a violation of the second system is the verdict, and can be repeated and replayed', async () => {
  const line =
    'run three-phase-commit/quorum --scenario partition-unhealed --against three-phase-commit';
  const { code, out } = await command(`${line} --runs 2 --trace many.jsonl`);
  expect(code).toBe(1);
  expect(out).toMatch(/Verdict +violated.*second system/);
  const [, repeat] = /counterpoint (run .*) --story/.exec(out) ?? [];
  expect(await json(`${repeat} --trace one.jsonl`)).toMatchObject({
    verdict: 'holds',
    against: { system: 'three-phase-commit', verdict: 'violated' },
  });
  expect((await command(`${repeat}`)).code).toBe(1);
  for (const file of ['many.jsonl', 'one.jsonl'])
    expect(await json(`replay ${file}`)).toMatchObject({
      same: true,
      system: 'three-phase-commit',
    });
});

test('a scenario that only the second system has asks for the other order', async () => {
  const { code, err } = await command(
    'run two-phase-commit --against three-phase-commit --scenario cascade',
  );
  expect([code, err]).toEqual([2, expect.stringContaining('swap')]);
});

test('a difference over fewer pairs than its means says so', async () => {
  const line = 'run two-phase-commit --set participants=5 --against paxos-commit --runs 4';
  expect((await command(`${line} --faults crash`)).out).toContain('only the pairs');
  expect((await command(line)).out).not.toContain('only the pairs');
});

test.each([
  ['three-phase-commit', 'three-phase-commit'],
  ['two-phase-commit', 'two-phase-commit (second system)'],
])('against %s, each table of outcomes names its system', async (second, name) => {
  const { out } = await command(`run two-phase-commit --runs 2 --against ${second}`);
  expect(out.match(/(?<=^outcome of ).*?(?= +runs)/gm)).toEqual(['two-phase-commit', name]);
});

const crash = '--crash coordinator@before:1:COMMIT';

test.each([
  [crash, 'faults added to scenario fault-free'],
  ['--faults crash', 'faults added to scenario fault-free'],
  ['--faults none', 'scenario fault-free'],
  ['--scenario coordinator-crash', 'scenario coordinator-crash'],
  [
    '--scenario coordinator-crash --faults duplication',
    'faults added to scenario coordinator-crash',
  ],
])('the heading of a run with %s says "%s"', async (flags, note) => {
  for (const mode of ['--seed 1', '--runs 2', '--against three-phase-commit'])
    expect((await command(`run two-phase-commit ${flags} ${mode}`)).out).toContain(
      `two-phase-commit, ${note}, seed`,
    );
});

test('the heading of a stored run says that it has faults', async () => {
  await command(`run two-phase-commit ${crash} --trace crashed.jsonl`);
  await command(`run two-phase-commit ${crash} --runs 2 --workers 1 --parts crashed`);
  for (const line of ['replay crashed.jsonl', 'merge crashed'])
    expect((await command(line)).out).toContain('with faults, based on scenario fault-free');
});
