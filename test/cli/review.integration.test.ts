/** The design review of `check --out` and `compare`, as Markdown-it, Mermaid, jsdom and Chromium read it. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { JSDOM } from 'jsdom';
import MarkdownIt from 'markdown-it';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { expectAccessible } from '../accessibility.ts';
import { launchBrowser, newPage } from '../browser.ts';
import { hasTool } from '../prerequisites.ts';
import { parseMermaid } from '../reports/mermaid-parser.ts';
import { deep } from '../sizes.ts';
import { markup, reviewDesigns } from './review-designs.ts';
import { counterpoint, folderWith, modules, root } from './terminal.ts';

const folder = folderWith({ ...reviewDesigns, 'counter.mjs': modules.counter });
afterAll(() => folder.remove());

const command = (...argv: string[]) => counterpoint(argv, { cwd: folder.path });

/** A review as a reader's document. Markdown may contain HTML, as on GitHub. */
function opened(name: string) {
  const text = readFileSync(folder.file(name), 'utf8');
  const html = name.endsWith('.md') ? new MarkdownIt({ html: true }).render(text) : text;
  const { document } = new JSDOM(html).window;
  const texts = (selector: string) =>
    [...document.querySelectorAll(selector)].map((one) => one.textContent ?? '');
  const rows = [...document.querySelectorAll('tbody tr')].map((row) =>
    [...row.children].map((cell) => cell.textContent).join(' | '),
  );
  return { text, texts, rows, diagrams: texts('.language-mermaid') };
}

const sections = [
  'Guarantees',
  'Who calls whom',
  'Violations',
  'Assumptions',
  'Never exercised',
  'A successful execution',
  'Metrics',
];

beforeAll(async () => {
  const booking = `${root}docs/examples/booking.ts`;
  const results = [
    await command('check', 'payment.mjs', '--set', 'fix=none,key', '--out', 'payment.md'),
    await command('check', 'markup.mjs', '--set', `mode=quiet,${markup}`, '--out', 'markup.md'),
    await command('check', 'markup.mjs', '--set', `mode=quiet,${markup}`, '--out', 'markup.html'),
    await command('compare', booking, '--quick', '--out', 'report'),
  ];
  expect(results.map(({ code }) => code)).toEqual([1, 1, 1, 1]);
}, 300_000);

describe('a review', () => {
  test('is one file with the table, the assumptions, the coverage and the metrics', () => {
    const { texts, rows } = opened('payment.md');
    expect(readdirSync(folder.path)).not.toContain('review');
    expect(texts('h2')).toEqual(sections);
    expect(rows.slice(1, 3)).toEqual([
      'fix=none | holds | violated | holds | violated',
      'fix=key | holds | holds | holds | holds',
    ]);
    expect(texts('h3')).toEqual(['"charged once" with fix=none, crashes ≤ 1, timeouts ≤ 0']);
    expect(texts('li')).toContain('bank.audit is never called within these bounds.');
    expect(texts('li').join()).toContain('an operation that is not atomic');
    // Each of the ten runs of a variant has one charge.
    expect(
      rows.filter((row) => row.startsWith('bank | 10 | 0 | 0\u00a0% | 100\u00a0% |')),
    ).toHaveLength(2);
  });

  test('has the kind of each box, and the policies and the idempotency of each call', async () => {
    await command('check', 'guarded.mjs', '--set', 'keyed=true,false', '--out', 'guarded.md');
    const [graph = ''] = opened('guarded.md').diagrams;
    expect(graph.replaceAll('<br/>', ' ').trim().split('\n  ').slice(1)).toEqual([
      'n1["careful (job)"]',
      'n2["hasty (job)"]',
      'n3["prices (service)"]',
      'n4["outbox (queue)"]',
      'n5["db (database)"]',
      'n1 -->|"send (keyed=false) · not deduplicated send (keyed=true) · idempotent by key"| n4',
      'n1 -->|"quote · retry, 2 attempts · timeout 150 ms · read-only"| n3',
      'n2 -->|"insert · not deduplicated"| n5',
      'n2 -->|"quote · read-only"| n3',
    ]);
  });

  test('from compare has the four calls of the race, in HTML and in Markdown', () => {
    for (const name of ['report/index.html', 'report/index.md']) {
      const { texts, text } = opened(name);
      expect(texts('h2')).toEqual([...sections, 'Under simulated faults']);
      expect(
        texts('li')
          .filter((one) => /^Step \d\. book:\d: seats\./.test(one))
          .slice(0, 4),
      ).toEqual([
        expect.stringMatching(/^Step 1.*count\(\) returns 1/),
        expect.stringMatching(/^Step 2.*count\(\) returns 1/),
        expect.stringMatching(/^Step 3.*take\(\) returns 0/),
        expect.stringMatching(/^Step 4.*take\(\) returns -1/),
      ]);
      // Every run of the default scenario oversells, so the successful one has other times.
      expect(texts('li').filter((one) => /book:\d: completes/.test(one))).toHaveLength(2);
      expect(text).not.toMatch(/orchestrator\/|\/desk|\/work\/\d/);
    }
    const { checks } = JSON.parse(readFileSync(folder.file('report/data.json'), 'utf8'));
    expect(checks[0].properties).toEqual([{ name: 'never oversold', verdict: 'violated' }]);
  });

  test.each(['markup.md', 'markup.html'])('%s has the text of the design as text', (name) => {
    const { texts, rows } = opened(name);
    expect(texts('img, em, del, s, script, ol, a[href=e]')).toEqual([]);
    expect(texts('h2')).toEqual(sections);
    expect(rows[0]).toContain(markup);
    expect(rows[2]).toBe(`mode=${markup} | violated`);
    expect(texts('h3')[0]).toContain(`"${markup}" with mode=${markup}`);
    expect(texts('p').map((one) => one.replace(/\s+/g, ' '))).toContain(`# ${markup} - more`);
  });

  test.runIf(hasTool('mermaid'))('has diagrams that Mermaid reads', () => {
    const diagrams = ['payment.md', 'markup.md', 'report/index.md'].map(
      (name) => opened(name).diagrams,
    );
    const parsed = parseMermaid(diagrams.flat());
    expect(parsed.map(({ type }) => type)).toEqual(
      diagrams.flatMap(() => ['flowchart-v2', 'sequence', 'sequence']),
    );
    // Only a timeout leads to this call, so no simulated run has it.
    expect(diagrams[0]?.[0]).toMatch(
      /n1\["pay.*n3\["support.*n1 -->\|"call<br\/>· not deduplicated"\| n3/s,
    );
    expect(parsed[4]?.messages.flatMap(({ lines }) => lines)).toContain(
      `end.graph(${JSON.stringify(markup)})`,
    );
  });

  deep.test.runIf(hasTool('chromium'))(
    'is accessible, fits a phone, and loads nothing',
    async () => {
      const browser = await launchBrowser();
      try {
        const problems: string[] = [];
        const page = await newPage(browser, problems);
        await page.goto(pathToFileURL(folder.file('report/index.html')).href);
        await expectAccessible(page);
        expect(problems).toEqual([]);
      } finally {
        await browser.close();
      }
    },
  );

  deep.test('is written if the verdict is unknown, and --json names it', async () => {
    const options = '--set most=9999 --max-states 200 --out counting.md --json'.split(' ');
    const { code, out } = await command('check', 'counting.mjs', ...options);
    expect([code, JSON.parse(out).review]).toEqual([3, 'counting.md']);
    const { rows, text } = opened('counting.md');
    expect(rows[0]).toMatch(/^never negative( \| unknown \[\d\])+$/);
    expect(text).toContain('a call can be missing');
    expect(text).toContain('This is not known');
  });

  deep.test('shows no run as successful in which every job fails', async () => {
    const design = `${root}docs/examples/designs/nested-calls.ts`;
    await command('check', design, '--scope', 'crashes=0', 'timeouts=0', '--out', 'pools.md');
    expect(opened('pools.md').diagrams[1]).toContain('completes');
  });

  test.each([
    ['payment.mjs', 'review.pdf', 'ends in .md or .html'],
    ['payment.mjs', 'nowhere/review.md', 'its folder does not exist'],
    ['counter.mjs', 'review.md', 'is not the result of defineDesign'],
  ])('of %s as %s is rejected', async (system, file, message) => {
    const { code, out, err } = await command('check', system, '--out', file);
    expect([code, out, existsSync(folder.file(file))]).toEqual([2, '', false]);
    expect(err).toContain(message);
  });
});
