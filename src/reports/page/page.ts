/**
 * The frame of a report page: a self-contained HTML file that supports light and dark themes, narrow screens and
 * printing.
 */

import { createHash } from 'node:crypto';
import { steppingScript } from '../diagrams/stepping.ts';
import { storyParts, type Told } from '../story/story.ts';
import { element, escapeHtml } from './markup.ts';
import { paletteCss } from './palette.ts';

const css = `${paletteCss(':root')}
:root{color-scheme:light dark}
*{box-sizing:border-box}
body{margin:0;background:var(--cp-paper);color:var(--cp-ink);font:16px/1.55 ui-sans-serif,system-ui,-apple-system,"Segoe UI",Roboto,"DejaVu Sans",sans-serif;overflow-wrap:break-word}
main{max-width:84rem;margin:0 auto;padding:1.5rem clamp(1rem,3vw,2.5rem) 3rem}
h1{font-size:clamp(1.7rem,4.5vw,2.6rem);line-height:1.15;margin:.6em 0 .5em;max-width:22em;text-wrap:balance}
h2{font-size:1.35rem;line-height:1.25;margin:2.6em 0 .5em}
h3{font-size:1.05rem;margin:1.4em 0 .4em}
p,.note,ul,figcaption{max-width:46rem}
.lead{font-size:1.12rem}
.equal{border-left:4px solid var(--cp-green);padding:.1em 0 .1em .8em}
.unequal{border-left:4px solid var(--cp-red);padding:.1em 0 .1em .8em}
.note,figcaption,.when,footer{color:var(--cp-faint);font-size:.92rem}
figure{margin:1rem 0}
.pair{display:grid;grid-template-columns:minmax(0,1fr);gap:1.5rem 2.5rem}
@media (min-width:68rem){.pair{grid-template-columns:minmax(0,1fr) minmax(0,1fr)}}
.scroll{overflow-x:auto;max-width:100%}
.scroll:focus-visible{outline:2px solid var(--cp-blue)}
.scroll .space-time{min-width:34rem;display:block}
.panels{display:grid;grid-template-columns:repeat(auto-fit,minmax(min(22rem,100%),max-content));gap:1rem 2rem;align-items:end}
figure .chart{display:block;width:100%;max-width:34rem}
.plot .chart{max-width:none!important}
.slider>label{display:flex;flex-wrap:wrap;gap:.2rem .8rem;align-items:center;font-weight:600}
.slider>label input{flex:1 1 9rem;max-width:24rem;height:2.1rem;accent-color:var(--cp-blue)}
.slider .frame{max-width:52rem}
td .note{font-size:.82rem;font-weight:400;white-space:nowrap}
figcaption{margin-top:.5rem}
td a{text-decoration-color:var(--cp-line);text-underline-offset:.2em}
table.wide td:first-child,table.wide th:first-child{position:sticky;left:0;background:var(--cp-paper);min-width:8rem}
@media (min-width:68rem){.beside{display:grid;grid-template-columns:minmax(0,1.7fr) minmax(0,1fr);gap:0 2.5rem;align-items:start}}
table.wide{min-width:66rem}
table{border-collapse:collapse;font-size:.92rem;font-variant-numeric:tabular-nums}
th,td{text-align:left;vertical-align:top;padding:.3em .9em .3em 0;border-bottom:1px solid var(--cp-line)}
th{font-weight:600}
td.number,th.number{text-align:right}
.counts td:first-child{overflow-wrap:anywhere}
@media (max-width:56rem){.counts th,.counts td{padding-right:.4em}.counts th{vertical-align:bottom}.counts th.number{writing-mode:vertical-rl;vertical-align:top;white-space:nowrap;line-height:1.2}}
.story{display:grid;grid-template-columns:max-content minmax(0,1fr);gap:.25rem .9rem;margin:.6rem 0;max-width:46rem;font-size:.95rem}
.story .when{text-align:right}
.story p{margin:0 0 .25rem}
code{font:.86em ui-monospace,SFMono-Regular,Menlo,Consolas,"DejaVu Sans Mono",monospace;background:var(--cp-band);padding:.1em .3em;border-radius:3px;overflow-wrap:anywhere}
td code{overflow-wrap:break-word}
details{margin:.5rem 0}details details{margin-left:1.1rem}summary{cursor:pointer;color:var(--cp-blue)}:target>summary{background:var(--cp-band);font-weight:600}
a{color:var(--cp-blue)}
.holds{color:var(--cp-green);font-weight:600}.violated{color:var(--cp-red);font-weight:600}.unknown{color:var(--cp-amber);font-weight:600}.neutral{color:var(--cp-ink);font-weight:600}
@media print{table.wide{min-width:0}main{max-width:none;padding:0}details{display:block}figure,tr{break-inside:avoid}a{color:inherit}.scroll{overflow:visible}.scroll .space-time{min-width:0}}`;

/**
 * Wraps body markup in a complete HTML page, whose Content Security Policy allows only `scripts`. By default, a page
 * with a space-time diagram gets the script for stepping through it.
 */
export function page(
  title: string,
  body: string,
  scripts: readonly string[] = body.includes('class="space-time"') ? [steppingScript] : [],
): string {
  const hashes = scripts.map(
    (script) => `'sha256-${createHash('sha256').update(script).digest('base64')}'`,
  );
  const scriptSrc = hashes.length === 0 ? '' : `; script-src ${hashes.join(' ')}`;
  const policy = `default-src 'none'; style-src 'unsafe-inline'; img-src data:${scriptSrc}`;
  return [
    '<!doctype html>',
    '<html lang="en">',
    '<head>',
    '<meta charset="utf-8">',
    `<meta http-equiv="Content-Security-Policy" content="${policy}">`,
    '<meta name="viewport" content="width=device-width, initial-scale=1">',
    '<meta name="color-scheme" content="light dark">',
    `<title>${escapeHtml(title)}</title>`,
    `<style>${css}</style>`,
    '</head>',
    `<body><main>${body}</main>${scripts.map((script) => `<script>${script}</script>`).join('')}</body>`,
    '</html>',
    '',
  ].join('\n');
}

/** Inserts a link above the page's title. */
export function withLink(html: string, href: string, text: string): string {
  const link = paragraph(element('a', { href }, escapeHtml(text)), 'note');
  return html.replace('<body><main>', () => `<body><main>${link}`);
}

/** A `<p>` element. `markup` is not escaped. */
export function paragraph(markup: string, className?: string): string {
  return element('p', { class: className }, markup);
}

export function code(text: string): string {
  return element('code', {}, escapeHtml(text));
}

/** A `<figure>` element with a caption. Neither argument is escaped. */
export function figure(content: string, caption: string): string {
  return `<figure>${content}<figcaption>${caption}</figcaption></figure>`;
}

/** Wraps wide content in its own scroll region, so that the page does not scroll sideways. */
export function scrolling(content: string, label: string): string {
  return element(
    'div',
    // A region that scrolls must be reachable by keyboard.
    { class: 'scroll', tabindex: 0, role: 'region', 'aria-label': label },
    content,
  );
}

export function details(summary: string, content: string): string {
  return `<details><summary>${escapeHtml(summary)}</summary>${content}</details>`;
}

/** A download link with its content embedded as a data URL, so that it works offline. */
export function dataLink(name: string, content: string, type = 'application/json'): string {
  const bytes = Buffer.from(content, 'utf8').toString('base64');
  const href = `data:${type};base64,${bytes}`;
  return element('a', { download: name, href }, escapeHtml(name));
}

export interface Column<T> {
  readonly head: string;
  readonly isNumber?: boolean;
  /** Returns the HTML of this column's cell in a row. */
  readonly cell: (row: T) => string;
}

/** An HTML table. Set `isWide` if the cells hold sentences: the table then scrolls on a narrow screen. */
export function table<T>(
  rows: readonly T[],
  columns: readonly Column<T>[],
  isWide = false,
): string {
  const heads = columns.map(({ head, isNumber }) =>
    element(
      'th',
      { scope: 'col', class: isNumber === true ? 'number' : undefined },
      escapeHtml(head),
    ),
  );
  const body = rows.map((row) => {
    const cells = columns.map(({ cell, isNumber }) =>
      element('td', { class: isNumber === true ? 'number' : undefined }, cell(row)),
    );
    return `<tr>${cells.join('')}</tr>`;
  });
  const content = `<thead><tr>${heads.join('')}</tr></thead><tbody>${body.join('')}</tbody>`;
  return element('table', { class: isWide ? 'wide' : undefined }, content);
}

/** A trace as an HTML list: times on the left, sentences on the right. */
export const storyMarkup = (source: Told): string => storyPartsMarkup(storyParts(source));

export function storyPartsMarkup({
  opening,
  paragraphs,
  ending,
}: ReturnType<typeof storyParts>): string {
  const paragraphHtml = (sentences: readonly string[]): string =>
    // Replace `->` with an arrow character, which cannot be split across lines.
    sentences.map((sentence) => `<p>${escapeHtml(sentence.replaceAll('->', '→'))}</p>`).join('');
  const rows = paragraphs.map(
    ({ when, sentences }) =>
      `<div class="when">${escapeHtml(when)}</div><div>${paragraphHtml(sentences)}</div>`,
  );
  // Skip the first sentence, which names the system and its parameters, because the caption already does.
  return `${paragraphHtml(opening.slice(1))}<div class="story">${rows.join('')}</div>${paragraphHtml(ending)}`;
}
