/** Tests the editor in a browser, and that the CLI gives the same results for its examples. */
import { readFileSync } from 'node:fs';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { runJob } from '../../notebooks/editor/job.ts';
import { exampleAt, examplePaths, textOf } from '../../notebooks/kit/course.ts';
import { pollOptions } from '../browser.ts';
import { counterpoint } from '../cli/terminal.ts';
import { createUserFolder } from '../examples/pages.ts';
import { deepSampled } from '../sizes.ts';
import { describeLessons } from './lesson-pages.ts';

const status = (page: Page) => page.locator('.editor-status').innerText();
const press = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click();

async function replaceCode(page: Page, source: string): Promise<void> {
  await page.locator('.cm-content').click();
  await page.keyboard.press('ControlOrMeta+a');
  await page.keyboard.insertText(source);
}

function edited(path: string, original: string, replacement: string): string {
  expect(textOf(path)).toContain(original);
  return textOf(path).replace(original, replacement);
}

describeLessons(['playground', 'lab-3'], (open) => {
  test('a design, its statechart and its violation are on the first screen', async () => {
    const { page, close } = await open('playground', { width: 1280 });
    await page.setViewportSize({ width: 1280, height: 800 });
    const boxOf = async (selector: string) =>
      (await page.locator(selector).first().boundingBox()) ?? expect.fail(selector);
    const code = await boxOf('.cm-editor');
    const expectBesideCode = async (selector: string) => {
      const { x, y, height } = await boxOf(selector);
      expect(x, selector).toBeGreaterThanOrEqual(code.x + code.width);
      expect(y + height, selector).toBeLessThanOrEqual(800);
    };
    await expectBesideCode('.editor-charts [data-state="bank.refund"]');
    await expectBesideCode('.editor-actions .primary');
    await press(page, 'Check');
    await page.locator('.view .status', { hasText: 'Violated: booked or compensated' }).waitFor();
    expect(await status(page)).toMatch(/^violated: booked or compensated( \(.*\))?$/);
    await expectBesideCode('.trace-viewer .cell:has-text("the late request bank.charge")');
    await expectBesideCode('.trace-viewer .facts');
    const sourceLine = page.locator('.trace-viewer .source .current');
    expect(await sourceLine.innerText()).toContain("'booked or compensated'");
    await page.locator('.trace-viewer .cell', { hasText: 'the late request' }).click();
    expect(await sourceLine.innerText()).toContain('yield* charge(order)');

    await page.getByLabel('Bug').selectOption('');
    await press(page, 'Check');
    await expect
      .poll(() => status(page), pollOptions)
      .toMatch(/^holds in every reachable state \([\d,]+ states\)$/);
    expect(await page.locator('.editor-results').innerText()).toMatch(/1 crash and 4 timeouts/);

    // Completion offers the operations of a service, and imports a name of the library. The chart follows the edit.
    await press(page, 'Statechart');
    const [before, after] = textOf('docs/examples/designs/trip.ts').split(
      'yield* seats.release(order.id);',
    );
    await replaceCode(page, after ?? '');
    await page.keyboard.press('ControlOrMeta+Home');
    await page.keyboard.insertText(`${before}yield* seats`);
    for (const [typed, name, rest] of [
      ['.rel', 'release', '(order.id); yield* '],
      ['sle', 'sleep', '(7);'],
    ] as const) {
      await page.keyboard.type(typed);
      await page.locator('.cm-completionLabel', { hasText: new RegExp(`^${name}$`) }).click();
      await page.keyboard.insertText(rest);
    }
    await page.locator('.editor-charts [data-state="sleep(7)"]').waitFor();
    await close();
  });

  test("the README's design is checked without the parameters of the example that it replaces", async () => {
    const { page, close } = await open('playground');
    await replaceCode(page, textOf('docs/examples/booking.ts'));
    await press(page, 'Check');
    await expect
      .poll(() => status(page), pollOptions)
      .toMatch(/^violated: never oversold( \(.*\))?$/);
    expect(await page.locator('.editor-bug').isVisible()).toBe(false);
    await press(page, 'Reset');
    expect(await page.getByLabel('Bug').inputValue()).toBe('remembersRefunds=false');
    await close();
  });

  test("Raft's roles fit one screen, and a module of one's own changes no lesson", async () => {
    const { page, close } = await open('playground', { width: 1280 });
    await page.setViewportSize({ width: 1280, height: 800 });
    await page.getByLabel('Example').selectOption('raft-voting.ts');
    const roles = await page.locator('.editor-charts [data-state=server]').boundingBox();
    expect(roles && roles.y + roles.height).toBeLessThanOrEqual(800);
    await replaceCode(page, textOf('docs/examples/first.ts'));
    await page.getByLabel('Parameters').fill('reads=tail');
    expect(await page.evaluate('Object.keys(localStorage)')).toEqual([
      'counterpoint:playground:raft-voting.ts',
    ]);
    await page.getByLabel('Example').selectOption('Your own module');
    await page.getByLabel('Code of my-system.ts').waitFor();
    await press(page, 'Check');
    await expect.poll(() => status(page), pollOptions).toMatch(/^holds/);
    await close();
  });

  test('a broken voting rule of Raft gives a counterexample that plays in the cluster view', async () => {
    const { page, close } = await open('playground');
    await page.getByLabel('Example').selectOption('The voting rules of Raft');
    await page.getByLabel('Code of raft-voting.ts').waitFor();
    await press(page, 'Check');
    await expect.poll(() => status(page), pollOptions).toMatch(/^holds in every reachable state/);

    const source = edited('notebooks/examples/raft-voting.ts', 'context.votedFor === null', 'true');
    await replaceCode(page, source);
    await page.locator('.editor.is-stale').waitFor();
    await page.keyboard.press('ControlOrMeta+Enter');
    await expect.poll(() => status(page), pollOptions).toMatch(/^violated/);
    const view = page.locator('.cluster-view');
    await view.locator('.status', { hasText: 'Violated: election safety' }).waitFor();
    await page.locator('.finding-rows button').first().click();
    await view.locator('.status:not([data-kind=violated])').waitFor({ state: 'attached' });
    await view.getByRole('button', { name: 'Go to start' }).click();
    await view.locator('.event', { hasText: /^The initial state/ }).waitFor();
    expect(await view.locator('[data-state=leader]').count()).toBe(0);
    await view.getByLabel('Speed').selectOption({ label: 'real time' });
    // Playback pauses at the violation, however fast the machine is.
    await view.getByRole('button', { name: 'Play' }).click();
    await expect
      .poll(() => view.locator('.status').innerText(), pollOptions)
      .toContain('Violated: election safety');
    expect(await view.locator('[data-state=leader]').count()).toBe(2);

    // The edit survives a reload, and the linked run replays on it.
    const link =
      (await page.locator('a[href]', { hasText: 'Link to this run' }).getAttribute('href')) ?? '';
    expect([...new URLSearchParams(link.split('#')[1]).keys()]).toEqual(['example', 'run']);
    await page.goto(new URL(link, page.url()).href);
    await page.reload();
    await expect
      .poll(() => status(page), pollOptions)
      .toBe('violated in the linked run: election safety');

    const [download] = await Promise.all([page.waitForEvent('download'), press(page, 'Download')]);
    expect(download.suggestedFilename()).toBe('raft-voting.ts');
    expect(readFileSync(await download.path(), 'utf8')).toBe(source);

    // The link does not include the edited code, and its run cannot be replayed on the original rules.
    await press(page, 'Reset');
    await page.reload();
    await expect.poll(() => status(page), pollOptions).toContain('does not replay on the code');
    await close();
  });

  test('an error is marked at its line, an infinite loop can be stopped, and run and fuzz work', async () => {
    const { page, close } = await open('playground');
    await page.getByLabel('Example').selectOption('first.ts');
    await page.getByLabel('Code of first.ts').waitFor();
    const examplePath = 'docs/examples/first.ts';
    await replaceCode(
      page,
      edited(
        examplePath,
        "CHARGED: 'paid'",
        "CHARGED: { target: 'paid', guard: ({ context }) => context.a.b }",
      ),
    );
    await press(page, 'Check');
    await expect.poll(() => status(page), pollOptions).toMatch(/^Line 11: .*reading 'b'/s);
    expect(await page.locator('.cm-line:has(.cm-lintRange-error)').innerText()).toContain(
      'context.a.b',
    );

    await replaceCode(page, 'while (true) {}');
    await press(page, 'Check');
    await press(page, 'Stop');
    expect(await status(page)).toBe('Stopped: no verdict');

    await press(page, 'Reset');
    await press(page, 'Run');
    await expect.poll(() => status(page), pollOptions).toMatch(/^holds: no property was violated/);
    await press(page, 'Fuzz');
    await expect.poll(() => status(page), pollOptions).toMatch(/^violated in /);
    await page.getByLabel('Scope of Check').fill('crashs=1');
    await press(page, 'Check');
    await expect.poll(() => status(page), pollOptions).toMatch(/crashs.*crashes/);
    await close();
  });

  test('an ordinary XState machine is checked, and its counterexample opens in the cluster view', async () => {
    const { page, close } = await open('playground');
    await page.getByLabel('Parameters', { exact: true }).fill('');
    await replaceCode(page, textOf('docs/examples/checkout.ts'));
    await press(page, 'Check');
    await page.locator('.editor-actions button:disabled', { hasText: 'Stop' }).waitFor();
    expect(await status(page)).toBe('violated, with the samples and bounds below');
    await page.locator('.cluster-view [data-node=checkout]').first().waitFor();
    await close();
  });

  test('a lab is graded in its page', async () => {
    const { page, text, close } = await open('lab-3');
    const solution = 'test/labs/solutions/3-commit-rule.ts';
    await replaceCode(page, edited(solution, ' && term === currentTerm', ''));
    await press(page, 'Grade');
    await expect.poll(() => status(page), pollOptions).toBe('6 of 10 points');
    expect(await text()).toContain('s1 committed entry 1 of term 1');
    await page.locator('.cluster-view [data-node=s3]').first().waitFor();
    await close();
  });
});

test('a check of an unbounded log ends with unknown before the memory is full', async () => {
  const source = edited('docs/examples/first.ts', 'durable.length <= 1', 'durable.length >= 0');
  const settings = { set: '', scope: '', scenario: '', seed: '1' };
  const outcome = await runJob({ action: 'check', source, file: 'first.ts', settings }, () => {});
  expect(outcome).toMatchObject({
    report: {
      verdict: 'unknown',
      notes: expect.arrayContaining([expect.stringContaining('may grow without bound')]),
    },
  });
});

const exitCodes = { holds: 0, violated: 1, unknown: 3 };

const checkedPaths = examplePaths().filter(
  (path) => exampleAt(path).actions?.includes('check') ?? true,
);

test.each(deepSampled(checkedPaths, 6))('the editor and the command agree on %s', async (path) => {
  const { source, file, settings } = exampleAt(path);
  const { scope = '', set = '' } = settings ?? {};
  const outcome = await runJob(
    { action: 'check', source, file, settings: { set, scope, scenario: '', seed: '1' } },
    () => {},
  );
  if (!('report' in outcome)) throw new Error(outcome.message);
  const folder = createUserFolder();
  const options = Object.entries({ '--scope': scope, '--set': set }).flatMap(([option, pairs]) =>
    pairs === '' ? [] : [option, ...pairs.split(' ')],
  );
  const { code, out } = await counterpoint([
    'check',
    folder.file(file, source),
    ...options,
    '--max-states',
    '1000000',
    '--workers',
    '1',
    '--json',
  ]);
  folder.remove();
  expect(code).toBe(exitCodes[outcome.report.verdict]);
  expect(outcome.report.notes[0]).toContain(
    `${JSON.parse(out).distinct.toLocaleString('en')} distinct`,
  );
});

test("the editor has the command's summary of Paxos, whose messages form a set", async () => {
  const { source, file } = exampleAt('notebooks/examples/paxos-rules.ts');
  const settings = { set: '', scope: 'crashes=0', scenario: '', seed: '1' };
  const outcome = await runJob({ action: 'check', source, file, settings }, () => {});
  if (!('report' in outcome)) throw new Error(outcome.message);
  const { summary, scope, notes } = outcome.report;
  expect(scope).toContain('messages can be lost, duplicated and reordered');
  const folder = createUserFolder();
  const { out } = await counterpoint([
    'check',
    folder.file(file, source),
    '--scope',
    settings.scope,
    '--workers',
    '1',
  ]);
  folder.remove();
  // The editor has its notes below the summary.
  const printed = out.slice(out.indexOf('Verdict  ')).replace('note above', 'note below');
  for (const entry of printed.split(/[A-Z]\w+ {2}/))
    expect([summary, scope, ...notes].join()).toContain(entry.replace(/\s+/g, ' ').trim());
});

/** The results that the lessons state for their exercises. */
test.each([
  ['paxos-rules', 'event.ballot >= context.maxBal', 'event.ballot > context.maxBal', '', 'holds'],
  ['paxos-rules', '>= context.phase1Quorum', '>= 1', '', 'violated'],
  [
    'raft-voting',
    "if (event.type !== 'RequestVote') return false;",
    'return true;',
    "terms=3 logs='1 1 -' standing='- s1 s3'",
    'violated',
  ],
  [
    'lost-update',
    '() => false',
    '({ context, event }) => event.seen !== context.count',
    '',
    'holds',
  ],
  [
    'order-workflow',
    "attempt(parallel(task('stock'), task('payments'))).catch(\n  sequence(task('release'), fail('unpaid')),\n)",
    /```js\n([\s\S]*?)```/.exec(textOf('notebooks/07-workflows.md'))?.[1] ?? '',
    '',
    'holds',
  ],
])('exercise: %s with %s replaced', async (name, original, replacement, set, verdict) => {
  const path = `notebooks/examples/${name}.ts`;
  const settings = { set, scope: '', scenario: '', seed: '1', ...exampleAt(path).settings };
  const source = edited(path, original, replacement).replace(
    '{ attempt,',
    '{ choice, compute, attempt,',
  );
  const outcome = await runJob({ action: 'check', source, file: name, settings }, () => {});
  expect(outcome).toMatchObject({ report: { verdict } });
});
