/** The header of every page. It needs no script. A page that becomes part of a report or of the site gets its links then. */
import { element, escapeHtml } from './markup.ts';

const sections = {
  Lessons: 'index.html#lessons',
  Labs: 'labs.html',
  Playground: 'playground.html',
  Manual: 'manual/index.html',
  API: 'manual/modules.html',
  Report: 'report.html',
} as const;

export type Section = keyof typeof sections;

interface HeaderLinks {
  readonly home?: string;
  readonly search?: string;
  /** The URL of each link, by its text. */
  readonly links?: Readonly<Record<string, string>>;
  readonly current?: string | undefined;
}

/** Without arguments, the header of a page that stands alone. */
export function header({ home, search, links = {}, current }: HeaderLinks = {}): string {
  const anchors = Object.entries(links).map(([text, href]) =>
    element('a', { href, 'aria-current': text === current ? 'true' : undefined }, escapeHtml(text)),
  );
  const parts = [
    element(home === undefined ? 'span' : 'a', { class: 'brand', href: home }, 'Counterpoint'),
    search === undefined ? '' : element('a', { class: 'search', href: search }, 'Search'),
    anchors.length === 0 ? '' : element('nav', { 'aria-label': 'Site' }, anchors.join('')),
  ];
  return `<header class="site-header">${parts.join('')}</header>`;
}

/** The header of a page of the site. `toRoot` is the relative path to the root of the site. */
export function siteHeader(toRoot: string, current?: Section): string {
  const links = Object.entries(sections).map(([text, url]) => [text, toRoot + url]);
  return header({
    home: `${toRoot}index.html`,
    search: `${toRoot}search.html`,
    links: Object.fromEntries(links),
    current,
  });
}

/** The header of a page in the folder of a report. `toRoot` is the relative path to that folder. */
export function reportHeader(toRoot: string): string {
  const home = `${toRoot}index.html`;
  return header({ home, links: { Report: home }, current: 'Report' });
}

/** Replaces the header of a finished page. */
export const withHeader = (html: string, replacement: string): string =>
  html.replace(/<header class="site-header">.*?<\/header>/, () => replacement);

const mark =
  "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 22 22'><circle cx='6' cy='16' r='6' fill='#3b8ad6'/><circle cx='16' cy='6' r='6' fill='#d65a9f'/></svg>";

/** The `link` element with the icon of the browser's tab. */
export const icon = `<link rel="icon" href="data:image/svg+xml;base64,${btoa(mark)}">`;
