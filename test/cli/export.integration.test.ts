/** `check --export promela` writes the model of the requested check. */
import { readFileSync } from 'node:fs';
import { afterAll, describe, expect, test } from 'vitest';
import { counterpoint, folderWith, modules } from './terminal.ts';

describe('the exported model', () => {
  const folder = folderWith({ 'twice.ts': modules.twice });
  afterAll(() => folder.remove());
  const jsonOf = async (line: string) =>
    JSON.parse((await counterpoint(`${line} --json`.split(' '), { cwd: folder.path })).out);

  test('uses the same copy limit for equal messages as the check', async () => {
    const checked = await jsonOf('check twice.ts');
    const { distinct } = await jsonOf('check twice.ts --export promela twice.pml');
    expect([checked.scope.copies, checked.distinct]).toEqual([2, distinct]);
    expect(readFileSync(folder.file('twice.pml'), 'utf8')).toContain('copies <= 2');
    const singleCopy = await jsonOf('check twice.ts --scope copies=1 --export promela one.pml');
    expect(singleCopy.distinct).not.toBe(distinct);
  });

  test('has the operations of the given workload', async () => {
    const operation = { type: 'REQUEST', service: 'service', call: 'x' };
    folder.write('one.json', JSON.stringify([{ process: 'client1', operation, atMs: 0 }]));
    const faultFreeCheck = 'check service --scope crashes=0 loss=false duplication=false';
    const defaultResult = await jsonOf(`${faultFreeCheck} --export promela usual.pml`);
    const singleOperation = await jsonOf(
      `${faultFreeCheck} --workload one.json --export promela one.pml`,
    );
    expect(singleOperation.distinct).toBeLessThan(defaultResult.distinct);
  });

  test('is rejected under timed timing before any work', async () => {
    const line = ['check', 'two-phase-commit', '--timing', 'timed', '--export', 'promela'];
    const { code, err } = await counterpoint(line);
    expect([code, err]).toEqual([2, expect.stringContaining('the Promela model has no clocks')]);
  });
});
