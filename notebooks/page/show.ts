/** The tables and charts of the lessons, and the public views with their links to the site's explorer. */
import type { AnySystem, CheckResult } from 'counterpoint';
import { chartSvg, type SpaceTimeOptions, type TraceSource } from 'counterpoint/reports';
import { runView, verdictView } from 'counterpoint/views';
import { reportedProperty } from '../../src/reports/verdict/evidence.ts';
import { explorerLink, fileOf } from './in-explorer.ts';

export { pluralize as counted } from '../../src/reports/verdict/phrases.ts';

function elementOf(markup: string): HTMLElement {
  const host = document.createElement('div');
  host.innerHTML = markup;
  return host;
}

/** Wraps wide content in a keyboard-accessible scroll area, so that the page itself never scrolls sideways. */
function scrolling(content: HTMLElement, label: string): HTMLElement {
  content.className = 'scroll';
  content.tabIndex = 0;
  content.setAttribute('role', 'region');
  content.setAttribute('aria-label', label);
  return content;
}

/** A run view that opens in the explorer. That needs the `system`, unless it is built in. */
export function diagram(
  source: TraceSource,
  { system, ...options }: SpaceTimeOptions & { readonly system?: unknown },
): HTMLElement {
  const view = runView(source, options);
  view.append(explorerLink(fileOf(source), system as AnySystem | undefined) ?? '');
  return view;
}

/** A verdict view whose counterexample opens in the explorer. */
export function findings(
  result: CheckResult,
  system: AnySystem,
  options: SpaceTimeOptions,
): HTMLElement {
  const view = verdictView(system, result, options);
  const file = reportedProperty(result)?.counterexample;
  if (file && 'header' in file) view.append(explorerLink(file, system) ?? '');
  return view;
}

/** A collapsed section. */
export function folded(summary: string, content: HTMLElement): HTMLElement {
  const details = document.createElement('details');
  const heading = document.createElement('summary');
  heading.textContent = summary;
  details.append(heading, content);
  return details;
}

type ChartSpec = Parameters<typeof chartSvg>[0];

/** The greatest width of a chart, which is also that of the stored figures. */
const maxChartWidth = 760;

/** A Vega-Lite chart; `name` is its accessible name. */
export const chart = (spec: ChartSpec, name: string, minWidth = 0): Promise<HTMLElement> =>
  fitted((width) => chartSvg(spec, name, width), name, minWidth);

/** A drawing as wide as the lesson's column, with text of the same size on a phone. It scrolls if it needs more room. */
export async function fitted(
  draw: (width: number) => string | Promise<string>,
  name: string,
  minWidth: number,
): Promise<HTMLElement> {
  const columnWidth = document.querySelector('.observablehq--cell')?.clientWidth || maxChartWidth;
  const width = Math.max(minWidth, Math.min(columnWidth, maxChartWidth));
  const element = elementOf(await draw(width));
  return width > columnWidth ? scrolling(element, name) : element;
}

type Content = string | number | Node;

/** A table: the first row is its heading. */
export function table(rows: readonly (readonly Content[])[]): HTMLTableElement {
  const [heading = [], ...body] = rows;
  const element = document.createElement('table');
  const head = element.createTHead().insertRow();
  for (const content of heading) {
    const cell = document.createElement('th');
    cell.scope = 'col';
    cell.append(contentOf(content));
    head.append(cell);
  }
  const tableBody = element.createTBody();
  for (const row of body) {
    const line = tableBody.insertRow();
    for (const content of row) line.insertCell().append(contentOf(content));
  }
  return element;
}

function contentOf(content: Content): string | Node {
  return typeof content === 'number' ? content.toLocaleString('en') : content;
}

/** An element that shows a verdict's name, coloured by verdict. */
export function verdict(verdictName: string): HTMLElement {
  const element = document.createElement('span');
  element.className = verdictName;
  element.textContent = verdictName;
  return element;
}
