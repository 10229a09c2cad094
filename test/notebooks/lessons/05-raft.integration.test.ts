/**
 * Raft: the seed determines the leader, divergent logs are repaired, and figure 8 of the paper needs the commit rule.
 */
import type { Locator } from 'playwright-core';
import { expect, test } from 'vitest';
import { run } from '../../../src/index.ts';
import { raft } from '../../../src/protocols/index.ts';
import { describeLesson } from './shared-page.ts';

describeLesson('05-raft', (shared) => {
  test('every control changes what it should', async () => {
    const { page, read, text } = await shared();
    const setControl = (label: string, value: string, nth = 0) =>
      page.getByLabel(label, { exact: true }).nth(nth).fill(value);

    const { end } = run(raft, {
      seed: 4,
      scenario: 'fault-free',
      horizonMs: 280,
      parameters: { servers: 5, clients: 0, commands: 0 },
    });
    const [winner] = Object.values((end.observed as { leaders: Record<string, string> }).leaders);
    await setControl('servers', '5');
    await setControl('seed', '4');
    expect(await text()).toContain(`Here ${winner} wins`);

    const [cutOff, figure8] = [0, 1].map((nth) => page.locator('.cluster-view').nth(nth)) as [
      Locator,
      Locator,
    ];
    const oldLeader = () => cutOff.locator('[data-row=s1]').innerText();
    expect(await read(oldLeader)).toMatch(/leader term 1.*#2 T1\s+c1\.1/s);
    await cutOff.getByRole('button', { name: 'Go to end' }).click();
    expect(await read(oldLeader)).toMatch(/follower term 2.*#2 T2\s+no-op/s);

    expect(await text()).toContain('Violated in this run: leader completeness');
    await figure8.getByLabel('Speed').selectOption('1');
    await figure8.getByRole('button', { name: 'Play' }).click();
    await figure8.locator('.status', { hasText: 'Violated: leader completeness' }).waitFor();
    await page.getByLabel('count entries of every term').uncheck();
    expect(await text()).toContain('Violated in this run: nothing');

    const violated = () => page.locator('td .violated').allInnerTexts();
    expect(await text()).toContain('election safety');
    expect(await violated()).toHaveLength(1);
    await page.getByLabel('remove it').uncheck();
    expect(await read(violated)).toEqual([]);
    await page.getByLabel('the rule').selectOption('append only after an entry of the same term');
    await page.getByLabel('remove it').check();
    expect(await text()).toMatch(/log matching\s+violated/);
  });
});
