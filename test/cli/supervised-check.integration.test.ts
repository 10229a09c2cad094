/** `check` as a real process: it loads a module once, whichever loader it needs, and survives a full heap. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { packageFolder } from '../command-process.ts';
import { folderWith, root } from './terminal.ts';

function check(
  files: Readonly<Record<string, string>>,
  args: readonly string[] = [],
  nodeOptions: readonly string[] = [],
) {
  const project = folderWith({ 'package.json': '{ "type": "module" }', ...files });
  onTestFinished(project.remove);
  mkdirSync(project.file('node_modules'));
  symlinkSync(packageFolder, project.file('node_modules/counterpoint'), 'junction');
  const argv = [
    ...nodeOptions,
    join(packageFolder, 'bin/counterpoint.mjs'),
    'check',
    'mine.ts',
    ...args,
  ];
  return spawnSync(process.execPath, argv, { cwd: project.path, encoding: 'utf8' });
}

/** A counter up to `limit`, which runs the code `onStep` in each state `n`. */
const counter = (onStep = '') => `
  import { defineTransitionSystem, invariant } from 'counterpoint';
  export const system = defineTransitionSystem({
    name: 'counter', parameters: { limit: 3 },
    initial: () => [0],
    next(n: number, { limit }) {
      ${onStep};
      return n < limit ? [{ label: 'increment', state: n + 1 }] : [];
    },
    properties: [invariant('not negative', (n) => n >= 0)],
  });`;

test('a long check loads its module once, and what that prints comes first', () => {
  const source = `console.log('one'); console.log('two'); ${counter()}`;
  const { status, stdout } = check({ 'mine.ts': source }, [
    '--set',
    'limit=1000000000',
    '--max-seconds',
    '2',
  ]);
  expect(status).toBe(3);
  expect(stdout).toMatch(/^one\ntwo\ncounter/);
  expect(stdout.match(/^one$/gm)).toHaveLength(1);
});

test('a module can set its time zone and its file mode mask', () => {
  const source = `Object.assign(process.env, { TZ: 'Asia/Tokyo' }); process.umask(0o27);
    console.log(new Date(0).getHours(), process.umask().toString(8), process.stdout.fd); ${counter()}`;
  expect(check({ 'mine.ts': source }).stdout).toMatch(/^9 27 1\n/);
});

test('a module can change the working directory', () => {
  const source = `process.chdir('node_modules'); console.log(process.cwd()); ${counter()}`;
  expect(check({ 'mine.ts': source })).toMatchObject({
    status: 0,
    stdout: expect.stringMatching(/node_modules\n/),
  });
});

test('a module that exits with 0 does not pass for one that holds', () => {
  expect(check({ 'mine.ts': `process.exit(0); ${counter()}` })).toMatchObject({
    status: 2,
    stderr: expect.stringContaining('look for process.exit()'),
  });
});

const smallHeap = ['--max-old-space-size=100'];
const fillHeap = 'for (const kept = []; ; ) kept.push(new Array(10_000).fill(0))';

test('a search that fills the heap is unknown', () => {
  const { status, stdout } = check(
    { 'mine.ts': counter(`if (n === 2) ${fillHeap}`) },
    [],
    smallHeap,
  );
  expect([status, stdout]).toEqual([3, expect.stringContaining('unknown: it ran out of memory')]);
  expect(stdout).toContain('--max-old-space-size=200');
});

test('an allocation that fails outside the heap does not blame the heap', () => {
  const failTables =
    'Int32Array = new Proxy(Int32Array, { construct: () => new ArrayBuffer(2 ** 52) })';
  const { stdout } = check({ 'mine.ts': counter(`if (n === 2) ${failTables}`) }, [
    '--set',
    'limit=100000',
  ]);
  expect(stdout).toContain('unknown: it ran out of memory');
  expect(stdout).not.toContain('--max-old-space-size');
});

test('a table goes on after a search that fills the heap, and repeats none', () => {
  const source = `console.error('loaded'); ${counter(`console.error('limit', limit); if (limit === 2) ${fillHeap}`)}`;
  const { status, stdout, stderr } = check(
    { 'mine.ts': source },
    ['--set', 'limit=1,2,3'],
    smallHeap,
  );
  const events = stderr.match(/^(loaded|limit \d)$/gm) ?? [];
  expect(events.filter((event, index) => event !== events[index - 1])).toEqual([
    'loaded',
    'limit 1',
    'limit 2',
    'loaded',
    'limit 3',
  ]);
  expect([status, stdout]).toEqual([3, expect.stringMatching(/holds.*unknown.*holds/s)]);
});

/** A design that counts to 100. `onAdd` runs for each new count `n`. */
const design = (onAdd: string) => `
  import { defineDesign, job, service } from 'counterpoint/designs';
  export const system = defineDesign({
    name: 'adding',
    services: { log: service({ state: { n: 0 }, operations: { add(state) { const n = ++state.n; ${onAdd}; } } }) },
    processes: ({ log }) => ({ main: job(function* () { for (let i = 0; i < 100; i++) yield* log.add(); }) }),
    properties: ({ invariant }) => [invariant('positive', ({ log }) => log.n >= 0)],
  });`;

test.each([
  ['at once', `if (n === 30) ${fillHeap}`, [], smallHeap, "100 MB of Node's heap"],
  ['in the heap', 'keep(new Array(100_000).fill(0))', [], smallHeap, "MB of Node's heap"],
  [
    'in buffers',
    'keep(Buffer.alloc(4e6, 1))',
    ['--max-memory', '400'],
    [],
    '400 MB of --max-memory',
  ],
])(
  'a design that runs out of memory %s has the summary of a design',
  (_, onAdd, args, options, limit) => {
    const source = `const keep = [].push.bind([]); ${design(onAdd)}`;
    const { status, stdout } = check({ 'mine.ts': source }, args, options);
    expect([status, stdout]).toEqual([3, expect.stringContaining(limit)]);
    expect(stdout).toMatch(/it ran out of memory.*Proved.*Try.*calls can take any time/s);
    expect(stdout).not.toMatch(/asynchronous|precondition/);
  },
);

test('a module that fills the heap while it loads gives no result', () => {
  expect(check({ 'mine.ts': `${fillHeap}; ${counter()}` }, [], smallHeap)).toMatchObject({
    status: 3,
    stderr: 'no result: it ran out of memory\n',
  });
});

test.each(['module', 'commonjs'])(
  'a design of one file (%s) runs without tsx as it does with it',
  (type) => {
    const source = `${readFileSync(join(root, 'docs/examples/booking.ts'), 'utf8')}
    class Declared { field?: number }
    console.log(Object.keys(new Declared()), typeof __dirname, String(() => { const named = () => 1; return named; }));
    console.error('tsx:', process.getBuiltinModule('module')._extensions['.ts'] !== undefined);`;
    const [alone, withTsx] = ['', "import './other.ts';"].map((further) => {
      const { stdout, stderr } = check({
        'package.json': JSON.stringify({ type }),
        'tsconfig.json': '{ "compilerOptions": { "useDefineForClassFields": false } }',
        'mine.ts': source + further,
        'other.ts': '',
      });
      expect(stderr).toContain(`tsx: ${further !== ''}`);
      return stdout.replace(/[\d.]+ s$/m, '');
    });
    expect(alone).toContain('seats.count() returns 1  mine.ts:14');
    expect(alone).toBe(withTsx);
  },
);

test.each(['module', 'commonjs'])('a system of one file (%s) knows its own URL', (type) => {
  const { stdout, stderr } = check({
    'package.json': JSON.stringify({ type }),
    'mine.ts': `${readFileSync(join(root, 'docs/examples/booking.ts'), 'utf8')}
    console.log(process.getBuiltinModule('fs').readFileSync(new URL('./note.txt', import.meta.url), 'utf8'));
    console.error('tsx:', process.getBuiltinModule('module')._extensions['.ts'] !== undefined);`,
    'note.txt': 'beside the system',
  });
  expect(stdout).toContain('beside the system');
  expect(stderr).toContain(`tsx: ${type === 'commonjs'}`);
});
