/** The mutant benchmark reports only results of the current sources, and no dead process as a result. */
import { pathToFileURL } from 'node:url';
import { afterAll, expect, test } from 'vitest';
import { folderWith } from '../../cli/terminal.ts';
import { Trials, type TrialsOptions } from './trials.ts';

const folder = folderWith({
  'runner.mjs': `process.on('message', ({ id }) =>
    id === 'dies' ? process.exit(9) : process.send({ result: 'survived', detail: String(process.pid), seconds: 0 }));`,
});
afterAll(folder.remove);

async function runAll(ids: readonly string[], file: string, options: Partial<TrialsOptions> = {}) {
  const trials = new Trials({
    file: folder.file(file),
    mayRun: true,
    hashSources: () => 'first',
    runner: pathToFileURL(folder.file('runner.mjs')),
    onMeasured() {},
    ...options,
  });
  try {
    const running = ids.map((id) => trials.run({ id, tool: 'fuzz', seed: 1, budgetSeconds: 60 }));
    return { rows: await Promise.all(running), ...trials.counts };
  } finally {
    trials.close();
  }
}

test('a stored result counts only for the sources that it was measured with', async () => {
  const again = (options = {}) => runAll(['raft'], 'reuse.jsonl', options);
  const hashSources = () => 'second';
  expect(await again()).toMatchObject({ measured: 1, reused: 0, old: 0 });
  expect(await again()).toMatchObject({ measured: 0, reused: 1, old: 0 });
  expect(await again({ hashSources, mayRun: false })).toMatchObject({ rows: [undefined], old: 1 });
  expect(await again({ hashSources })).toMatchObject({ measured: 1, reused: 0, old: 1 });
});

test('a trial whose process dies has failed, and is measured again next time', async () => {
  for (const _ of [1, 2])
    expect(await runAll(['dies'], 'dead.jsonl')).toMatchObject({
      rows: [{ result: 'failed' }],
      measured: 1,
    });
});

test('trials that overlap run in different processes', async () => {
  const { rows } = await runAll(['raft', 'paxos'], 'two.jsonl');
  expect(new Set(rows.map((row) => row?.detail)).size).toBe(2);
});

test('a change of the sources during a trial ends the benchmark', async () => {
  let version = 0;
  const hashSources = () => String(version++);
  await expect(runAll(['raft'], 'changed.jsonl', { hashSources })).rejects.toThrow(/have changed/);
});
