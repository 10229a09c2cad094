/**
 * Raft: the seed determines the leader, divergent logs are repaired, and figure 8 of the paper needs the commit rule.
 */
import type { Locator } from 'playwright-core';
import { expect, test } from 'vitest';
import { run } from '../../../src/index.ts';
import { raft } from '../../../src/protocols/index.ts';
import { liveView } from './live-view.ts';
import { describeLesson } from './shared-page.ts';

describeLesson('05-raft', (shared) => {
  test('a command goes from request to commit, one sentence at a time', async () => {
    const view = liveView((await shared()).page, 'One command is replicated');
    expect(await view.stepTo(/s3 learns from a heartbeat that entry 2/)).toMatch(
      /c1 sends the command.*s1 appends c1\.1.*s2 copies.*acknowledges.*s1 commits.*c1 learns/s,
    );
  });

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

    const [cutOff, figure8] = [2, 3].map((nth) => page.locator('.cluster-view').nth(nth)) as [
      Locator,
      Locator,
    ];
    const oldLeader = () => cutOff.locator('[data-row=s1]').innerText();
    expect(await read(oldLeader)).toMatch(/leader term 1.*#2 T1\s+c1\.1/s);
    await cutOff.getByRole('button', { name: 'Go to end' }).click();
    expect(await read(oldLeader)).toMatch(/follower term 2.*#2 T2\s+no-op/s);

    await page.getByLabel('count entries of every term').check();
    expect(await text()).toContain('Violated in this run: leader completeness');
    await figure8.getByLabel('Speed').selectOption('1');
    await figure8.getByRole('button', { name: 'Play' }).click();
    await figure8.locator('.status', { hasText: 'Violated: leader completeness' }).waitFor();
    await page.getByLabel('count entries of every term').uncheck();
    expect(await text()).toContain('Violated in this run: nothing');

    const violated = () => page.locator('td .violated').allInnerTexts();
    await page.getByLabel('remove it').check();
    expect(await text()).toContain('election safety');
    expect(await violated()).toHaveLength(1);
    await page.getByLabel('remove it').uncheck();
    expect(await read(violated)).toEqual([]);
    await page.getByLabel('the rule').selectOption('append only after an entry of the same term');
    await page.getByLabel('remove it').check();
    expect(await text()).toMatch(/log matching\s+violated/);
  });
});
