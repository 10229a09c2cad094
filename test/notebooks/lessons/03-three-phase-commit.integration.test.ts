/** Three-phase commit: at which times a partition breaks it, and the checker's verdicts. */
import { expect, test } from 'vitest';
import { check, run } from '../../../src/index.ts';
import { threePhaseCommit } from '../../../src/protocols/index.ts';
import { pollOptions } from '../../browser.ts';
import { describeLesson, type SharedPage } from './shared-page.ts';

const suite = (shared: SharedPage): void => {
  test('participants, crash points, partitions and slowness determine the outcome of a run', async () => {
    const { page, read, text } = await shared();
    const setControl = (label: string, value: string) => page.getByLabel(label).first().fill(value);
    expect(await text()).toContain('It took 15 messages');
    await setControl('participants', '5');
    expect(await text()).toContain('It took 25 messages');

    expect(await text()).toContain('The others decide abort');
    await setControl('crash point', '20');
    expect(await text()).toContain('The others decide commit');

    const decided = (nth: number) =>
      page
        .getByText(/^Decided: /)
        .nth(nth)
        .innerText();
    await setControl('it heals after (ms)', '600');
    expect(await read(() => decided(0))).toBe('Decided: abort and commit.');
    await page.getByLabel('the two sides').selectOption('p3 alone | the rest');
    expect(await read(() => decided(0))).toBe('Decided: commit.');
    await setControl('it starts after (ms)', '10');
    expect(await read(() => decided(0))).toBe('Decided: abort.');

    expect(await decided(1)).toMatch(/^Decided: abort and commit/);
    await setControl('ms for each message', '50');
    expect(await read(() => decided(1))).toMatch(/^Decided: commit/);
  });

  test('accurate timeouts hold under crashes, and not under a partition', async () => {
    const { page, text } = await shared();
    await page.getByLabel('crashes at most').first().fill('0');
    expect(await text()).toMatch(/Bounds\s+no crash.*\(synchronous\)/);
    expect(await text()).not.toContain('A shortest counterexample');
    await page.getByLabel('partitions at most').first().fill('1');
    expect(await text()).toContain('A shortest counterexample');
  });

  test('the fatal crash points and state counts match those computed here, and the controls change them', async () => {
    const { page, text } = await shared();
    const fatal = Array.from({ length: 61 }, (_, atMs) =>
      run(threePhaseCommit, {
        seed: 1,
        scenario: 'fault-free',
        faults: [{ fault: 'partition', groups: [['coordinator', 'p1']], atMs, forMs: 2000 }],
      }),
    ).filter(({ verdict }) => verdict === 'violated');
    expect(fatal.length).toBeGreaterThan(0);
    expect(await text()).toContain(`${fatal.length} of 61 moments`);
    const { distinct } = check(threePhaseCommit, {
      parameters: { participants: 2, votes: 'yes' },
      scope: { crashes: 1, duplication: false },
    });
    expect(await text()).toContain(`${distinct.toLocaleString('en')} distinct states`);

    // If the partition heals early, the coordinator has time to retransmit.
    await page.getByLabel('it heals after (ms)').first().fill('100');
    expect(await text()).toMatch(/\b0 of 61 moments/);
    // Asynchronous timing, and a rule that is turned off, each give a counterexample.
    await page.getByLabel('asynchronous').check();
    expect(await text()).toContain('A shortest counterexample');
    await page.locator('form select').last().selectOption({ index: 1 });
    expect(await text()).toContain('What goes wrong');

    // The counterexample opens in the explorer, where its end shows what is violated.
    const link = page.getByRole('link', { name: 'Step through this run' }).last();
    await expect.poll(() => link.getAttribute('href'), pollOptions).toContain('#run=');
    await link.click();
    await expect
      .poll(() => page.locator('#ending').innerText(), pollOptions)
      .toMatch(/^Violated: /);
  });
};

describeLesson('03-three-phase-commit', suite);
