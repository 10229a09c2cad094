/** The theme: contrast, contents, header, and tables with groups. */
import { expect, test } from 'vitest';
import { type Block, cards, heading, paragraph, table } from '../../src/reports/page/document.ts';
import { withHeadingIds, withPages } from '../../src/reports/page/frame.ts';
import { siteHeader, withHeader } from '../../src/reports/page/header.ts';
import { htmlOf } from '../../src/reports/page/html.ts';
import { markdownFiles } from '../../src/reports/page/markdown.ts';
import { hues, paletteCss } from '../../src/reports/page/palette.ts';

const documentOf = (...blocks: Block[]) => ({ title: 'T', blocks, footer: 'End.' });

/** Relative luminance as WCAG 2.2 defines it. */
function luminance(hex = ''): number {
  const [red = 0, green = 0, blue = 0] = (hex.match(/\w\w/g) ?? []).map((part) => {
    const channel = Number.parseInt(part, 16) / 255;
    return channel <= 0.04045 ? channel / 12.92 : ((channel + 0.055) / 1.055) ** 2.4;
  });
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}

test('every colour of text has a contrast of 4.5 on both surfaces, in light and dark', () => {
  const [light = '', dark = ''] = paletteCss(':root').split('@media');
  for (const scheme of [light, dark]) {
    const of = (name: string) => luminance(new RegExp(`--cp-${name}:#(\\w+)`).exec(scheme)?.[1]);
    for (const text of [...hues, 'ink', 'faint'])
      for (const surface of ['paper', 'band']) {
        const ratio = (of(text) + 0.05) / (of(surface) + 0.05);
        expect(Math.max(ratio, 1 / ratio), `${text} on ${surface}`).toBeGreaterThanOrEqual(4.5);
      }
  }
});

test('headings get the anchors that GitHub gives them, and no id twice', () => {
  const titles = ['1. A <code>for</code> &amp; more', 'Runs', 'Runs', 'Main', '中文', '?'];
  const html = withHeadingIds(titles.map((title) => `<h2>${title}</h2>`).join(''));
  expect([...html.matchAll(/id="(.*?)"/g)].map(([, id]) => id)).toEqual([
    '1-a-for--more',
    'runs',
    'runs-1',
    'main-1',
    '中文',
    'section',
  ]);
});

test('a finished page takes another header and sidebar, and keeps its content and its contents', () => {
  const html = htmlOf(documentOf(heading('One $&'), paragraph('<main id="main">'), heading('Two')));
  const pages = [
    { text: 'This', href: 'a.html', isCurrent: true },
    { text: 'Other', href: 'b.html' },
  ];
  const framed = withHeader(withPages(html, [{ title: 'Report', pages }]), siteHeader('../'));
  const links = [...framed.matchAll(/<a [^>]*href="([^"]*)"/g)].map(([, href]) => href);
  expect(links.slice(0, 2)).toEqual(['../index.html', '../search.html']);
  expect(links.slice(-4)).toEqual(['a.html', '#one-', '#two', 'b.html']);
  expect(framed.split('<main ')[1]).toBe(html.split('<main ')[1]);
});

test('groups of rows and columns, and cards, keep their headings in HTML and Markdown', () => {
  const rows = table(
    'costs',
    ['2pc', '3pc', 'raft'],
    [
      { head: 'name', cell: (name) => name },
      { head: 'p50', group: 'Time', cell: () => 1 },
      { head: 'p99', group: 'Time', cell: () => 2 },
    ],
    { isCards: true, groupOf: (name) => (name === 'raft' ? 'Logs' : 'Commit') },
  );
  const document = documentOf(cards([{ title: 'Card', blocks: [rows] }]));
  expect(markdownFiles('a', document)[0]?.text).toContain(`### Card

| name | Time: p50 | Time: p99 |
| --- | --- | --- |
| **Commit** |  |  |
| 2pc | 1 | 2 |
| 3pc | 1 | 2 |
| **Logs** |  |  |
| raft | 1 | 2 |`);
  const html = htmlOf(document);
  expect(html.match(/<tbody><tr class="group"><th scope="rowgroup" colspan="3">/g)).toHaveLength(2);
  expect(html).toMatch(/<th scope="colgroup" colspan="2"[^>]*>Time</);
  expect(html.match(/data-label="p99"/g)).toHaveLength(3);
});
