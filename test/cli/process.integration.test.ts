/** The command as a real process: exit codes, pipes and signals. */
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { escapeControlCharacters, processIo } from '../../src/cli/process-io.ts';
import { root } from './terminal.ts';

// Inside the repository, where modules find `counterpoint` and `xstate` by name; git ignores it.
mkdirSync(join(root, 'coverage'), { recursive: true });
const folder = mkdtempSync(join(root, 'coverage', 'cli-'));
const children = new Set<ChildProcess>();
afterAll(() => {
  // Kill any process that missed its Ctrl-C, so that it does not keep checking.
  for (const child of children) child.kill('SIGKILL');
  rmSync(folder, { recursive: true, force: true });
});

const command = join(root, 'bin/counterpoint.mjs');

interface ProcessResult {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

function start(
  argv: readonly string[],
  onStderr: (err: string, kill: () => void) => void = () => {},
) {
  const child = spawn(process.execPath, [command, ...argv], {
    cwd: root,
    env: { ...process.env, npm_lifecycle_event: '' },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  children.add(child);
  let out = '';
  let err = '';
  child.stdout.on('data', (chunk: Buffer) => {
    out += chunk.toString();
  });
  child.stderr.on('data', (chunk: Buffer) => {
    err += chunk.toString();
    onStderr(err, () => child.kill('SIGINT'));
  });
  return new Promise<ProcessResult>((resolve) => {
    child.on('close', (code) => {
      children.delete(child);
      resolve({ code, out, err });
    });
  });
}

describe('the process', () => {
  test('writes one JSON document to a pipe and exits 0', async () => {
    const { code, out, err } = await start(['run', 'two-phase-commit', '--seed', '7', '--json']);
    expect({ code, err }).toEqual({ code: 0, err: '' });
    expect(JSON.parse(out)).toMatchObject({ system: 'two-phase-commit', seed: 7 });
  });

  test('prints a user error in one line and exits with 2', async () => {
    const { code, out, err } = await start(['run', 'two-phase-comit', '--seed', '7']);
    expect({ code, out }).toEqual({ code: 2, out: '' });
    expect(err).toBe('unknown system "two-phase-comit"; did you mean "two-phase-commit"?\n');
  });

  test("loads a user's module that imports counterpoint and xstate by name", async () => {
    const path = join(folder, 'mine.ts');
    writeFileSync(
      path,
      `import { constant, defineProcess, defineSystem } from 'counterpoint';
       import { setup } from 'xstate';
       const machine = setup({ delays: { nap: 10 } }).createMachine({
         id: 'sleeper', initial: 'asleep',
         states: { asleep: { after: { nap: 'awake' } }, awake: {} },
       });
       export const system = defineSystem({
         name: 'sleepers',
         nodes: () => ({ one: defineProcess({ machine, delays: { nap: constant(30) } }) }),
         settled: ({ all }) => all.every((process: { in(path: string): boolean }) => process.in('awake')),
       });`,
    );
    const result = await start(['run', path, '--seed', '1', '--json']);
    // The system has no properties, so the verdict is unknown.
    expect({ code: result.code, err: result.err }).toEqual({ code: 3, err: '' });
    expect(JSON.parse(result.out)).toMatchObject({ outcome: 'recovered', virtualMs: 30 });
    const checked = await start(['check', path, '--json']);
    expect({ code: checked.code, err: checked.err }).toEqual({ code: 3, err: '' });
    expect(JSON.parse(checked.out)).toMatchObject({ complete: true, distinct: 2 });
  });

  test('shares its modules with a CommonJS project', async () => {
    const project = mkdtempSync(join(tmpdir(), 'counterpoint-project-'));
    onTestFinished(() => rmSync(project, { recursive: true }));
    mkdirSync(join(project, 'node_modules'));
    symlinkSync(root, join(project, 'node_modules/counterpoint'), 'junction');
    writeFileSync(join(project, 'package.json'), '{ "type": "commonjs" }');
    writeFileSync(
      join(project, 'booking.ts'),
      `${readFileSync(join(root, 'docs/examples/booking.ts'), 'utf8')}
       void import('counterpoint/designs').then((imported) => console.error('shared:', imported.service === service));`,
    );
    const { code, out, err } = await start(['check', join(project, 'booking.ts')]);
    expect(code).toBe(1);
    expect(err).toContain('shared: true');
    expect(out).toContain('seats.count() returns 1  booking.ts:14');
  });

  test.skipIf(process.platform === 'win32')(
    'ends a check on Ctrl-C with unknown, exit 3, and the partial result',
    async () => {
      const argv = ['check', 'two-phase-commit', '--set', 'participants=5'];
      const { code, out } = await start(argv, (err, interrupt) => {
        if (err.includes(' states, ')) interrupt();
      });
      expect(code).toBe(3);
      expect(out).toMatch(/it\s+was\s+interrupted/);
      expect(out).toMatch(/[1-9][\d,]* distinct states/);
    },
  );

  test.skipIf(process.platform === 'win32')(
    'ends alerts on Ctrl-C with exit 3 and the table of the runs that were done',
    async () => {
      const rules = join(folder, 'rules.yml');
      writeFileSync(rules, 'groups: [{ name: shop, rules: [{ alert: Down, expr: up == 0 }] }]');
      const shortRun = [
        '--incident',
        'incidents',
        '--scenario',
        'dependency-down',
        '--runs',
        '1000',
      ];
      const { code, out } = await start(['alerts', rules, ...shortRun], (err, interrupt) => {
        if (/\d of 1,000 runs/.test(err)) interrupt();
      });
      expect(code).toBe(3);
      expect(out).toMatch(/Down +0s +\d+ of \d+/);
      expect(out).toMatch(/Stopped after [1-9]\d* of 1,000 runs\./);
    },
  );

  test.skipIf(process.platform === 'win32')(
    'ends compare on Ctrl-C with exit 3, and a rerun writes to the same folder',
    async () => {
      const out = join(folder, 'report');
      for (const attempt of ['first', 'second']) {
        const ended = await start(['compare', '--out', out], (err, interrupt) => {
          if (err.includes('%: the protocols')) interrupt();
        });
        expect(ended.code, attempt).toBe(3);
        expect(ended.out).toMatch(/^Stopped: the report in/);
        writeFileSync(join(out, 'index.html'), 'the first page, which is written early');
      }
    },
  );
});

test('two signals in quick succession do not end the process before it prints the result', () => {
  vi.useFakeTimers();
  const listenerCount = () => process.listenerCount('SIGTERM');
  const before = listenerCount();
  let stops = 0;
  const unsubscribe = processIo().onInterrupt(() => {
    stops++;
  });
  process.emit('SIGTERM');
  // The command may finish its work before the second signal arrives.
  unsubscribe();
  expect(listenerCount()).toBe(before + 1);
  process.emit('SIGTERM');
  expect(stops).toBe(1);
  vi.runAllTimers();
  expect(listenerCount()).toBe(before);
  vi.useRealTimers();
});

test('control characters in names do not reach the terminal, and colours do', () => {
  expect(escapeControlCharacters('\u001b[31mred\u001b[39m\r\u001b[K\tx\n')).toBe(
    '\u001b[31mred\u001b[39m\r\u001b[K\tx\n',
  );
  expect(escapeControlCharacters('\u001b]0;title\u0007 \u001b[2J')).toBe(
    '\\u001b]0;title\\u0007 \\u001b[2J',
  );
});
