/** Histories: which responses are legal, which rule of the store matters when, and an edited recording. */
import { expect, test } from 'vitest';
import { expectSeedToMatter } from './seed.ts';
import { describeLesson } from './shared-page.ts';

const lesson = '11-histories';

describeLesson(lesson, (shared) => {
  test('whether a result is linearizable depends on its timing and on what other clients have read', async () => {
    const { page, read } = await shared();
    const verdictLine = page.getByText('The checker says').first();
    const verdictText = (): Promise<string> => verdictLine.innerText();
    expect(await read(verdictText)).toContain('holds. Each dot');
    await page.getByRole('radio', { name: 'nothing', exact: true }).check();
    expect(await read(verdictText)).toContain("violated. Cid read null after Ann's write of 1");
    await page.getByLabel('Cid reads at').first().fill('30');
    expect(await read(verdictText)).toContain('holds');
    await page.getByLabel('Cid reads at').first().fill('50');
    await page.getByRole('radio', { name: '2', exact: true }).check();
    await page.getByLabel('and gets 2').check();
    expect(await read(verdictText)).toContain('holds');
    await page.getByLabel('and gets 1').check();
    expect(await read(verdictText)).toContain('violated. Dan read 1 after Cid had read 2');
  });

  test('each rule of the store matters in one scenario', async () => {
    const { page, read } = await shared();
    const [scenario, rule] = [page.locator('select').nth(0), page.locator('select').nth(1)];
    const verdictLine = page.getByText('The checker says').nth(1);
    const editedVerdictLine = page.getByText('The checker says').nth(2);
    const verdicts: string[][] = [];
    for (const disabledRule of [0, 1, 2]) {
      await rule.selectOption({ index: disabledRule });
      const row: string[] = [];
      for (const scenarioIndex of [0, 1]) {
        await scenario.selectOption({ index: scenarioIndex });
        // The editor shows the history of this scenario only.
        const editor = page.getByLabel('the history');
        expect(await read(async () => (await editor.inputValue()).includes(':client "c2"'))).toBe(
          scenarioIndex === 1,
        );
        row.push(/says: (\w+)/.exec(await verdictLine.innerText())?.[1] ?? '');
      }
      verdicts.push(row);
    }
    expect(verdicts).toEqual([
      ['holds', 'holds'],
      ['violated', 'holds'],
      ['holds', 'violated'],
    ]);

    await rule.selectOption({ index: 0 });
    expect(await read(() => editedVerdictLine.innerText())).toContain('holds');
    const editor = page.getByLabel('the history');
    await editor.fill((await editor.inputValue()).replace(/"c1.1 "(?=.*\n?$)/, '"something else"'));
    expect(await read(() => editedVerdictLine.innerText())).toContain('violated');
    await editor.fill((await editor.inputValue()).split('\n')[0] ?? '');
    expect(await read(() => editedVerdictLine.innerText())).toContain('vacuous');
    await editor.fill('nonsense');
    expect(await read(() => page.locator('main').innerText())).toContain('Invalid history');
  });

  test('independent replicas are not linearizable; majority quorums are', async () => {
    const { page, read, text } = await shared();
    const row = (): Promise<string> => page.getByRole('row', { name: /^linearizable/ }).innerText();
    expect(await read(row)).toContain('violated');
    expect(await text()).toContain('A shortest counterexample');
    await page.getByLabel('use majority quorums').check();
    expect(await read(row)).toContain('holds');
    await page.getByLabel('use majority quorums').uncheck();
    expect(await read(row)).toContain('violated');
    await page.getByLabel('replicas').first().fill('1');
    expect(await read(row)).toContain('holds');
  });

  test('the seed changes the run', async () => {
    const opened = await shared();
    // The other scenarios have no random requests.
    await opened.page.locator('select').first().selectOption({ index: 2 });
    await expectSeedToMatter(opened);
  });
});
