/** `npm run bench -- outbox [ORDERS...]`: the command `check` on the outbox, beside Spin on a hand-written model of it. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { CheckResult } from '../../src/index.ts';
import { hasSpin } from './spin.ts';

const compileFlags = ['-O2', '-DSAFETY', '-DNOFAIR', '-DMEMLIM=2048'];

const maxSeconds = 240;

const pathOf = (file: string): string => fileURLToPath(new URL(file, import.meta.url));

const command = pathOf('../../bin/counterpoint.mjs');

interface Measurement {
  readonly verdict: string;
  readonly states?: number;
  readonly seconds: number;
  /** Known only with GNU time. */
  readonly megabytes: number | undefined;
}

export function outboxBesideSpin(given: readonly string[]): void {
  // The first start compiles the sources.
  execFileSync(process.execPath, [command, '--version']);
  for (const orders of given.length > 0 ? given.map(Number) : [1, 2, 3]) {
    console.log(`outbox, orders=${orders}, one timeout and one crash`);
    const own = checked(orders);
    show('check, with liveness', own);
    if (!hasSpin()) {
      console.log('  not compared, spin or gcc is missing');
      continue;
    }
    const spin = checkedBySpin(orders);
    show(`Spin, safety only (gcc ${compileFlags.join(' ')})`, spin);
    if (own.verdict === 'holds' && spin.verdict === 'holds')
      console.log(`  ratio ${(spin.seconds / own.seconds).toFixed(2)}`);
  }
}

function show(tool: string, { verdict, states, seconds, megabytes }: Measurement): void {
  const parts = [
    verdict,
    states && `${states.toLocaleString('en')} states`,
    `${seconds.toFixed(2)} CPU s`,
    megabytes && `${megabytes} MB`,
  ];
  console.log(`  ${tool}: ${parts.filter(Boolean).join(', ')}`);
}

/** The time includes the start of the command, and the simulated runs after the search. */
function checked(orders: number): Measurement {
  const options = ['--set', `orders=${orders}`, '--json'];
  const { output, ...cost } = measured([
    process.execPath,
    command,
    'check',
    pathOf('outbox-orders.ts'),
    ...options,
  ]);
  if (output === undefined) return { verdict: 'stopped', ...cost };
  const { verdict, distinct } = JSON.parse(output) as CheckResult;
  return { verdict, states: distinct, ...cost };
}

/** The time leaves out the compilation. The hash table fits the number of states, so that clearing it costs little. */
function checkedBySpin(orders: number): Measurement {
  const cwd = mkdtempSync(join(tmpdir(), 'outbox-'));
  try {
    execFileSync('spin', [`-DN=${orders}`, '-a', pathOf('outbox.pml')], { cwd });
    execFileSync('gcc', [...compileFlags, '-w', '-o', 'pan', 'pan.c'], { cwd });
    const options = ['-E', '-n', '-m100000', `-w${[18, 23, 25][orders - 1]}`];
    const { output, ...cost } = measured(['./pan', ...options], cwd);
    if (output === undefined) return { verdict: 'stopped', ...cost };
    if (!/errors: 0/.test(output)) throw new Error(`Spin disagrees:\n${output}`);
    const isUnfinished = /Search not completed|max search depth too small/.test(output);
    const states = Number(/(\S+) states, stored/.exec(output)?.[1]);
    return { verdict: isUnfinished ? 'unknown at its limit' : 'holds', states, ...cost };
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

/** Runs a program with all its threads. It has no output if it has reached the limit on CPU time. */
function measured(program: readonly string[], cwd?: string) {
  const hasTime = process.platform === 'linux' && existsSync('/usr/bin/time');
  const timed = [...(hasTime ? ['/usr/bin/time', '-f', 'peak %M'] : []), ...program];
  // The last line of the shell's `times` gives the CPU time of its child processes.
  const script = `ulimit -t ${maxSeconds}; "$@"; [ $? -gt 128 ] && echo killed >&2; times >&2`;
  const { stdout, stderr } = spawnSync('sh', ['-c', script, 'sh', ...timed], {
    cwd,
    encoding: 'utf8',
    maxBuffer: 2 ** 28,
  });
  const times = stderr.trim().split('\n').at(-1) ?? '';
  const seconds = [...times.matchAll(/(\d+)m([\d.]+)s/g)].reduce(
    (sum, [, minutes, rest]) => sum + 60 * Number(minutes) + Number(rest),
    0,
  );
  // The kernel applies the limit by a coarser clock than it reports.
  const isStopped = seconds > 0.9 * maxSeconds && /^killed$/m.test(stderr);
  if (stdout === '' && !isStopped) throw new Error(`${program.join(' ')} has failed:\n${stderr}`);
  const kilobytes = /^peak (\d+)$/m.exec(stderr)?.[1];
  const megabytes = kilobytes === undefined ? undefined : Math.round(Number(kilobytes) / 1024);
  return { output: isStopped ? undefined : stdout, seconds, megabytes };
}
