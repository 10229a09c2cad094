/** Every command on a small input, so that `npm test` covers each. Their detailed tests are in the integration tier. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { counterpoint, folderWith, modules, root, splitArguments } from './terminal.ts';

const example = (name: string): string => readFileSync(join(root, 'docs/examples', name), 'utf8');
const folder = folderWith({
  'good.ts': modules.good.replace('participants: 2', 'participants: 1'),
  'rules.yml': example('rules.yml'),
  'order.asl.json': example('order.asl.json'),
  'stale.edn': `{:process 0, :type :invoke, :f :write, :value 1}
{:process 0, :type :ok, :f :write, :value 1}
{:process 1, :type :invoke, :f :read, :value nil}
{:process 1, :type :ok, :f :read, :value 2}
`,
});
afterAll(folder.remove);

/** The order matters: later commands read files that earlier ones wrote. */
const cases: readonly (readonly [line: string, code: number, output: RegExp, file?: string])[] = [
  ['list paxos', 0, /acceptors/],
  ['init mine', 0, /mine\.ts/, 'mine.ts'],
  // Only a usage error is tested, since building the site takes a minute. `check:package` builds it in
  // test/deep/site.deep.test.ts.
  ['site --report missing', 2, /^$/],
  ['lab 3 --init', 0, /lab3\.ts/, 'lab3.ts'],
  ['demo --out demo.html', 0, /crash/, 'demo.html'],
  [
    'run two-phase-commit --seed 1 --scenario coordinator-crash --story --trace run.jsonl',
    0,
    /crashes/,
    'run.jsonl',
  ],
  ['run kv-raft --seed 1 --scenario lost-answer', 0, /linearizable/],
  ['run kv-multi-paxos --seed 1 --scenario lost-answer', 0, /linearizable/],
  ['run distributed-orchestrator/small --seed 1', 0, /holds/],
  ['replay run.jsonl', 0, /holds/],
  ['explore run.jsonl --out explorer.html', 0, /explorer\.html/, 'explorer.html'],
  ['run two-phase-commit --seed 1 --runs 10 --parts parts --workers 1', 0, /10 runs/, 'parts'],
  ['merge parts', 0, /10 runs/],
  ['fuzz two-phase-commit --seed 1 --runs 2 --verbose', 0, /transitions taken/],
  ['check calibration/tcommit', 0, /34 distinct states/],
  ['check calibration/tcommit --export promela model.pml', 0, /model\.pml/, 'model.pml'],
  [
    'check calibration/two-phase --max-states 100 --save check.search',
    3,
    /check\.search/,
    'check.search',
  ],
  ['history stale.edn --model register', 1, /violated/],
  ['alerts rules.yml --seed 1 --runs 1', 0, /fire/i],
  ['workflow order.asl.json --json', 1, /unbounded-wait/],
  ['compare good.ts --quick --out report', 0, /report/, 'report/index.html'],
];

for (const [line, expectedCode, output, file] of cases)
  test(line, async () => {
    const { code, out, err } = await counterpoint(splitArguments(line), { cwd: folder.path });
    expect(code, err + out).toBe(expectedCode);
    expect(out).toMatch(output);
    if (file !== undefined) expect(existsSync(folder.file(file))).toBe(true);
  });

test('every command has a case', async () => {
  const { out } = await counterpoint(['--help']);
  const commandList = out.slice(out.indexOf('Get started:'), out.indexOf('\n  help '));
  const commands = [...commandList.matchAll(/^ {2}([a-z]+) /gm)].map(([, name]) => name);
  expect(new Set(cases.map(([line]) => splitArguments(line)[0]))).toEqual(new Set(commands));
});
