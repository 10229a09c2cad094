/** How a program ends, and what its next start finds. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { expect, test } from 'vitest';
import { type Fault, run } from '../../src/index.ts';
import {
  client,
  defineRealServices,
  type ProgramOptions,
  program,
} from '../../src/real-services/index.ts';
import { exitingPrograms } from './programs/exiting-programs.ts';
import { projects } from './projects.ts';
import { marksOf, resultsOf } from './results.ts';

const folder = projects()(exitingPrograms);

function start(CODE: string, faults: readonly Fault[] = [], options: ProgramOptions = {}) {
  const type = CODE.includes('serve()') ? 'insist' : 'one';
  const nodes = {
    app: program(folder.url('app.cjs'), { env: { CODE }, ...options }),
    user: client(folder.url('user.mjs'), { operations: [{ type }] }),
  };
  return run(defineRealServices({ name: 'exits', nodes }), { seed: 1, trace: true, faults });
}

const announces = `for (const event of ['beforeExit', 'exit'])
  process.addListener(event, (code) => console.log(event + ' ' + code));`;

test.each([
  'process.exit(0)',
  'process.exit(3)',
  'process.exitCode = 4',
  'throw new Error()',
  "process.addListener('exit', () => { process.exitCode = 0; }); process.exit(5)",
  "process.once('beforeExit', () => later(() => console.log('more'))); process.exitCode = 6",
])('%s ends a program as in Node', (ending) => {
  const CODE = `${announces} later(() => { ${ending} });`;
  const real = spawnSync(process.execPath, [folder.file('app.cjs')], { env: { CODE } });
  const result = start(CODE);
  expect(marksOf(result, 'log')).toEqual(String(real.stdout).trim().split('\n'));
  expect(result.verdict).toBe(real.status === 0 ? 'holds' : 'violated');
});

test.each([
  ['terminate', 'holds'],
  ['kill', 'violated'],
] as const)('with a lock file that a listener of exit removes, %s gives %s', (fault, verdict) => {
  const code = `fs.writeFileSync(lock, '', { flag: 'wx' }); serve();
    process.addListener('exit', () => fs.unlinkSync(lock)).on('SIGTERM', () => process.exit());`;
  expect(start(code, [{ fault, node: 'app', atMs: 500, forMs: 100 }]).verdict).toBe(verdict);
  expect(existsSync(folder.file('app.pid'))).toBe(false);
});

test.each(['process.exit()', ''])('a run ends although a job that ends by "%s" recurs', (end) => {
  const result = start(`later(() => { ${end} })`, [], { restartAfterMs: 20_000 });
  // The run waits for the timers of the first restart after its operations, and for none of the next.
  expect([result.verdict, marksOf(result, 'exited').length]).toEqual(['holds', 3]);
});

test('a run outlasts a termination that is longer than any timer it waits for', () => {
  const result = start('serve()', [{ fault: 'terminate', node: 'app', atMs: 25, forMs: 170_000 }]);
  expect([result.verdict, ...resultsOf(result)]).toEqual(['holds', 200]);
});

test.each([
  'process.nextTick(() => { Promise.reject(new Error()); throw new Error(); })',
  'process.nextTick(() => { Promise.reject(new Error()); process.exit(1); })',
  'for (const _ of [1, 2, 3, 4]) process.nextTick(() => { Promise.reject(new Error()); throw new Error(); })',
])('no error of %s reaches the next start', (crash) => {
  const code = `if (fs.existsSync(lock)) serve();
    else later(() => { fs.writeFileSync(lock, ''); ${crash}; });`;
  const result = start(code, [], { restartAfterMs: 100 });
  expect(marksOf(result, 'exited')).toHaveLength(1);
  expect([result.verdict, ...resultsOf(result)]).toEqual(['holds', 200]);
});
