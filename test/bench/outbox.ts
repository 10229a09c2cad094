/** `npm run bench -- outbox [ORDERS...]`: the check of the outbox beside Spin on a hand-written model of it. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { checkCalls } from '../../src/designs/calls/index.ts';
import { outboxOrders } from './outbox-orders.ts';
import { hasSpin } from './spin.ts';

const compileFlags = ['-O2', '-DSAFETY', '-DNOFAIR', '-DMEMLIM=2048'];

interface Measurement {
  readonly verdict: string;
  readonly states: number;
  readonly seconds: number;
}

export function outboxBesideSpin(given: readonly string[]): void {
  const show = (tool: string, { verdict, states, seconds }: Measurement) =>
    console.log(
      `  ${tool}: ${verdict}, ${states.toLocaleString('en')} states, ${seconds.toFixed(2)} CPU s`,
    );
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

function checked(orders: number): Measurement {
  const before = process.cpuUsage();
  const outcome = checkCalls(outboxOrders, { parameters: { orders } });
  const { user, system } = process.cpuUsage(before);
  if (outcome === undefined || 'whyNot' in outcome) throw new Error('the outbox has no call level');
  const { verdict, distinct } = outcome.result;
  return { verdict, states: distinct, seconds: (user + system) / 1e6 };
}

/** The time leaves out the compilation. The hash table fits the number of states, so that clearing it costs little. */
function checkedBySpin(orders: number): Measurement {
  const cwd = mkdtempSync(join(tmpdir(), 'outbox-'));
  try {
    const model = fileURLToPath(new URL('outbox.pml', import.meta.url));
    execFileSync('spin', [`-DN=${orders}`, '-a', model], { cwd });
    execFileSync('gcc', [...compileFlags, '-w', '-o', 'pan', 'pan.c'], { cwd });
    // The last line of the shell's `times` gives the CPU time of its child processes.
    const line = `./pan -E -n -m100000 -w${[18, 23, 25][orders - 1]}; times`;
    const output = execFileSync('sh', ['-c', line], { cwd, encoding: 'utf8' });
    if (!/errors: 0/.test(output)) throw new Error(`Spin disagrees:\n${output}`);
    const times = output.trim().split('\n').at(-1) ?? '';
    const isUnfinished = /Search not completed|max search depth too small/.test(output);
    return {
      verdict: isUnfinished ? 'unknown at its limit' : 'holds',
      states: Number(/(\S+) states, stored/.exec(output)?.[1]),
      seconds: [...times.matchAll(/(\d+)m([\d.]+)s/g)].reduce(
        (sum, [, minutes, seconds]) => sum + 60 * Number(minutes) + Number(seconds),
        0,
      ),
    };
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}
