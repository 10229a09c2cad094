/** Raft: seeds elect leaders, logs differ and are repaired, and figure 8 needs its rule. */
import { expect, test } from 'vitest';
import { run } from '../../../src/index.ts';
import { raft } from '../../../src/protocols/index.ts';
import { describeLessons, patience } from '../lesson-pages.ts';

describeLessons(['05-raft'], (open) => {
  test('every control changes what it should', async () => {
    const { page, text, close } = await open('05-raft');
    const move = (label: string, value: string, nth = 0) =>
      page.getByLabel(label, { exact: true }).nth(nth).fill(value);

    const { end } = run(raft, {
      ...{ seed: 4, scenario: 'fault-free', horizonMs: 280 },
      parameters: { servers: 5, clients: 0, commands: 0 },
    });
    const [winner] = Object.values((end.observed as { leaders: Record<string, string> }).leaders);
    await move('servers', '5');
    await move('seed', '4');
    await expect.poll(text, patience).toContain(`Here ${winner} wins`);

    const logs = page.locator('.logs');
    const oldLeader = () => logs.first().locator('tbody tr').first().innerText();
    expect(await oldLeader()).toMatch(/s1\s+leader\s+1\s+1: start\s+1: c1\.1/);
    await move('look at it after (ms)', '1800');
    await expect.poll(oldLeader, patience).toMatch(/s1\s+follower\s+2\s+1: start\s+2: start/);

    expect(await text()).toContain('Violated in this run: leader completeness');
    await page.getByLabel('count entries of every term').uncheck();
    await expect.poll(text, patience).toContain('Violated in this run: nothing');
    const shown = () => logs.nth(1).innerText();
    const before = await shown();
    await move('look at it after (ms)', '200', 1);
    await expect.poll(shown, patience).not.toBe(before);

    // A film runs until it is stopped, and the logs follow it.
    const film = page.locator('.stage').nth(1);
    expect(await film.locator('.node').allTextContents()).toEqual(['s1', 's2', 's3', 's4', 's5']);
    const clock = () => film.locator('output').innerText();
    await film.getByRole('button', { name: 'Play' }).click();
    await expect.poll(clock, patience).not.toBe('200 ms');
    await film.getByRole('button', { name: 'Stop' }).click();
    const stopped = await clock();
    await page.waitForTimeout(300);
    expect(await clock()).toBe(stopped);
    await move('look at it after (ms)', '600', 1);
    await expect.poll(shown, patience).toBe(before);

    const violated = () => page.locator('td .violated').allInnerTexts();
    await expect.poll(text, patience).toContain('election safety');
    expect(await violated()).toHaveLength(1);
    await page.getByLabel('take it out').uncheck();
    await expect.poll(violated, patience).toEqual([]);
    await page.getByLabel('the rule').selectOption('append only after an entry of the same term');
    await page.getByLabel('take it out').check();
    await expect.poll(text, patience).toMatch(/log matching\s+violated/);
    await close();
  });
});
