/** `--workload FILE` of run, check and fuzz. */
import { afterAll, describe, expect, test } from 'vitest';
import { counterpoint, folderWith, splitArguments } from './terminal.ts';

const loop = {
  loop: 'open',
  arrivals: { kind: 'poisson', perSecond: 20 },
  mix: [{ operation: { type: 'REQUEST', service: 'service' } }],
  fields: { call: { kind: 'serial' } },
};
const folder = folderWith({
  'load.json': JSON.stringify([{ ...loop, untilMs: 1000 }]),
  'two.json': JSON.stringify([{ ...loop, operations: 2 }]),
  'many.json': JSON.stringify([{ ...loop, operations: 500 }]),
  'list.json': JSON.stringify([
    {
      process: 'client1',
      operation: { type: 'REQUEST', service: 'service', call: 'x' },
      atMs: 7,
    },
  ]),
  'wrong.json': JSON.stringify([{ ...loop, arrivals: { kind: 'poisson', perSecond: -1 } }]),
});
afterAll(() => folder.remove());
const runCommand = (line: string) => counterpoint(splitArguments(line), { cwd: folder.path });

describe('run --workload', () => {
  test('issues the operations in the file, and includes the file in the printed command', async () => {
    const { code, out } = await runCommand('run service --seed 1 --workload load.json');
    expect(code).toBe(0);
    expect(out).toContain('run service --seed 1 --scenario quiet --workload load.json');
    expect(out).toMatch(/operations +\d+ of \d+ returned/);
  });

  test('warns if the run ended before all operations of the workload started', async () => {
    const early = await runCommand('run service --seed 1 --workload two.json --horizon 1');
    expect(early.out).toContain('before the last 2 of the operations of its workload');
    const later = await runCommand('run service --seed 1 --workload many.json --horizon 1000');
    expect(later.out).toMatch(/before the last \d+ of the operations of its workload/);
    for (const file of ['two.json', 'load.json'])
      expect((await runCommand(`run service --seed 1 --workload ${file}`)).out).not.toContain(
        'of its workload',
      );
  });

  test('takes a list of operations too, writes both into the run file, and replays', async () => {
    for (const file of ['load.json', 'list.json']) {
      expect(
        (await runCommand(`run service --seed 1 --workload ${file} --trace run.jsonl --json`)).code,
      ).toBe(0);
      const { code, out } = await runCommand('replay run.jsonl --json');
      expect(code, out).toBe(0);
    }
  });

  test('counts many runs', async () => {
    const { code, out } = await runCommand(
      'run service --seed 1 --runs 5 --workers 1 --workload load.json --json',
    );
    expect(code).toBe(0);
    const { figures } = JSON.parse(out) as {
      figures: Record<string, { n: number; mean: number }>;
    };
    expect(figures['operations.throughputPerSecond']?.n).toBe(5);
    expect(figures['operations.arrived']?.mean).toBeGreaterThan(10);
  });

  test('reports an error in the file in one line', async () => {
    const { code, err } = await runCommand('run service --seed 1 --workload wrong.json');
    expect(code).toBe(2);
    expect(err).toBe(
      'wrong.json: loop 1: arrivals.perSecond is -1; it must be a number above zero\n',
    );
    const missing = await runCommand('run service --seed 1 --workload none.json');
    expect(missing.err).toBe('none.json cannot be read: there is no such file or folder\n');
  });
});

describe('check --workload', () => {
  test('explores every order of the operations that the file can generate', async () => {
    const { code, out } = await runCommand(
      'check service --scope crashes=0 duplication=false --workload two.json --json',
    );
    expect(code).toBe(0);
    expect(JSON.parse(out)).toMatchObject({ verdict: 'holds', complete: true });
  });

  test('writes a counterexample that replays', async () => {
    const { code } = await runCommand(
      'check service --set effects=every --scope crashes=0 --workload two.json --trace bad.jsonl',
    );
    expect(code).toBe(1);
    expect((await runCommand('replay bad.jsonl')).code).toBe(1);
  });

  test('is rejected for a system without clients', async () => {
    const { code, err } = await runCommand('check calibration/tcommit --workload two.json');
    expect(code).toBe(2);
    expect(err).toContain('is a transition system, which has none; leave it out');
  });
});

describe('fuzz --workload', () => {
  test('generates operations from the loops', async () => {
    const { code, out } = await runCommand('fuzz service --runs 10 --workload two.json --json');
    expect(code).toBe(0);
    expect(JSON.parse(out)).toMatchObject({ verdict: 'holds', runs: 10 });
  });

  test('rejects a list, which it could only repeat', async () => {
    const { code, err } = await runCommand('fuzz service --runs 5 --workload list.json');
    expect(code).toBe(2);
    expect(err).toContain('list.json is a list of operations, but fuzzing generates its own');
  });
});
