/** Renders a document as one self-contained HTML file. The same document gives the same bytes. */

import { steppingScript } from '../diagrams/stepping.ts';
import {
  type Block,
  type Card,
  type Details,
  type Document,
  type Inline,
  type Picture,
  renderText,
  type Slider,
  type Table,
  type Text,
} from './document.ts';
import { element, escapeHtml } from './markup.ts';
import { nodeZlib } from './node-modules.ts';
import * as html from './page.ts';
import { svgFile } from './portable-svg.ts';
import { sliderScript, unpackScript } from './scripts.ts';
import { table } from './table.ts';
import { tableCsv } from './table-csv.ts';

export function htmlOf({ title, blocks, footer }: Document): string {
  const body = [
    `<h1>${escapeHtml(title)}</h1>`,
    ...blocks.map(blockHtml),
    `<footer><p>${textHtml(footer)}</p></footer>`,
  ].join('\n');
  const isPacked = body.includes(' data-packed="');
  const scripts = [
    ...(isPacked ? [unpackScript] : []),
    ...(body.includes(' class="slider"') ? [sliderScript] : []),
    ...(isPacked || body.includes('class="space-time"') ? [steppingScript] : []),
  ];
  const noScript = isPacked
    ? '<noscript><p class="unequal">A script unpacks the runs on this page. Allow scripts to see them.</p></noscript>'
    : '';
  return html.page(`${title} · Counterpoint`, noScript + body, scripts);
}

const textHtml = (text: Text): string => renderText(text, escapeHtml, inlineHtml);
const blocksHtml = (blocks: readonly Block[]): string => blocks.map(blockHtml).join('');

function inlineHtml(inline: Inline): string {
  switch (inline.kind) {
    case 'code':
      return html.code(inline.text);
    case 'link':
      return element('a', { href: inline.href }, textHtml(inline.content));
    case 'toned':
      return `<span class="${inline.tone}">${textHtml(inline.content)}</span>`;
    case 'break':
      return '<br>';
    case 'download':
      return html.dataLink(inline.name, inline.content, mediaType(inline.name));
  }
}

const mediaType = (name: string): string =>
  name.endsWith('.json') ? 'application/json' : 'text/plain;charset=utf-8';

function blockHtml(block: Block): string {
  switch (block.kind) {
    case 'heading':
      return `<h${block.level}>${escapeHtml(block.text)}</h${block.level}>`;
    case 'paragraph':
      return html.paragraph(textHtml(block.text), block.style);
    case 'list':
      return `<ul>${block.items.map((item) => `<li>${textHtml(item)}</li>`).join('')}</ul>`;
    case 'listing':
      return html.scrolling(`<pre>${escapeHtml(block.text)}</pre>`, block.label);
    case 'story':
      return html.storyPartsMarkup(block.story);
    case 'figure': {
      const content = blocksHtml(block.content);
      const isPanels = block.content.length > 1 && block.content.every(isChart);
      return html.figure(
        isPanels ? `<div class="panels">${content}</div>` : content,
        textHtml(block.caption),
      );
    }
    case 'cards':
      return `<div class="cards">${block.cards.map(cardHtml).join('')}</div>`;
    case 'picture':
      return isChart(block)
        ? `<div>${pictureHtml(block)}${downloadHtml(block.label, 'svg', svgFile(block.svg))}</div>`
        : pictureHtml(block);
    case 'table':
      return tableHtml(block) + downloadHtml(block.label, 'csv', tableCsv(block));
    case 'details':
      return detailsHtml(block);
    case 'slider':
      return sliderHtml(block);
  }
}

/** The link below a chart or a table. It holds its file, since a page is often passed on alone. */
function downloadHtml(label: string, format: 'svg' | 'csv', content: string): string {
  const name =
    label
      .toLowerCase()
      .match(/[\p{L}\p{N}]+/gu)
      ?.slice(0, 10)
      .join('-') ?? 'data';
  const type = format === 'svg' ? 'image/svg+xml' : 'text/csv;charset=utf-8';
  const link = html.dataLink(
    `${name}.${format}`,
    content,
    type,
    `Download ${format.toUpperCase()}`,
  );
  return html.paragraph(link, 'note download');
}

const isChart = (block: Block): boolean =>
  block.kind === 'picture' && block.specification !== undefined;

function cardHtml({ title, blocks, isWide }: Card): string {
  const content = `<h3>${escapeHtml(title)}</h3>${blocksHtml(blocks)}`;
  return element('section', { class: isWide ? 'card wide' : 'card' }, content);
}

/**
 * The HTML of a picture. A chart scales with the page while its text stays legible. On a narrower page it is replaced
 * by its narrow drawing, or scrolls if it has none.
 */
function pictureHtml(picture: Picture): string {
  const { svg, narrowSvg, label } = picture;
  if (!isChart(picture)) {
    const both = `<div class="for-wide">${svg}</div><div class="for-narrow">${narrowSvg}</div>`;
    return html.scrolling(narrowSvg === undefined ? svg : both, label);
  }
  const plot = (drawing: string, className: string, minimumScale: number): string => {
    const width = Number(/ width="([\d.]+)"/.exec(drawing)?.[1]);
    const style = `min-width:${Math.round(minimumScale * width)}px;max-width:${Math.round(1.25 * width)}px`;
    return element('div', { class: className, style }, drawing);
  };
  if (narrowSvg === undefined) return html.scrolling(plot(svg, 'plot', 0.85), label);
  return `<div>${plot(svg, 'plot for-wide', 0)}${plot(narrowSvg, 'plot for-narrow', 0)}</div>`;
}

function tableHtml({ label, columns, rows, groups = {}, isWide, isCards }: Table): string {
  const cells = columns.map((column, index) => ({
    ...column,
    cell: (row: readonly Text[]) => textHtml(row[index] ?? ''),
  }));
  const headings = rows.map((_, index) => groups[index] && textHtml(groups[index]));
  return html.scrolling(table(rows, cells, isWide, { isCards, headings }), label);
}

function detailsHtml({ id, summary, blocks, isPacked }: Details): string {
  // The id goes on the content, because a browser opens a `details` element when a link targets something inside it.
  if (!isPacked) return html.details(summary, element('div', { id }, blocksHtml(blocks)));
  const packed = nodeZlib().deflateRawSync(blocksHtml(blocks), { level: 9 }).toString('base64');
  return element(
    'details',
    { id, 'data-packed': packed },
    `<summary>${escapeHtml(summary)}</summary>`,
  );
}

function sliderHtml({ label, frames, initial }: Slider): string {
  const input = element('input', { type: 'range', min: 0, max: frames.length - 1, value: initial });
  const output = `<output>${escapeHtml(frames[initial]?.value ?? '')}</output>`;
  const templates = frames.map(({ value, blocks }) =>
    element('template', { 'data-value': value }, blocksHtml(blocks)),
  );
  const frameHtml = `<div class="frame">${blocksHtml(frames[initial]?.blocks ?? [])}</div>`;
  return `<div class="slider"><label>${escapeHtml(label)} ${input} ${output}</label>${frameHtml}${templates.join('')}</div>`;
}
