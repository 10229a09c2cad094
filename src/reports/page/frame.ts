/**
 * The frame around the content of a page: a sidebar with the neighbouring pages, and the page's own contents. It needs
 * no script. On a narrow screen the sidebar is a collapsed menu above the content.
 */
import { element, escapeHtml } from './markup.ts';

export interface PageLink {
  readonly text: string;
  readonly href: string;
  readonly isCurrent?: boolean;
}

export interface PageGroup {
  readonly title: string;
  readonly pages: readonly PageLink[];
  /** A collapsible group is open only if it has the current page. */
  readonly isCollapsible?: boolean;
}

export interface FrameOptions {
  readonly groups?: readonly PageGroup[];
  /** Figures and tables take the whole width, so the contents stay in the sidebar instead of a third column. */
  readonly isWide?: boolean;
  /** Default true. */
  readonly hasContents?: boolean;
}

/** Wraps the content in the `main` element and its navigation. The contents list the `h2` elements that have an id. */
export function frame(content: string, options: FrameOptions): string {
  const { groups = [], isWide = false, hasContents = true } = options;
  const contents = hasContents ? contentsOf(content) : '';
  const aside =
    isWide || contents === ''
      ? ''
      : `<nav class="outline" aria-label="On this page"><p>On this page</p>${contents}</nav>`;
  const parts = `${sidebar(groups, contents)}<main id="main">${content}</main>${aside}`;
  return `<div class="${isWide ? 'layout wide' : 'layout'}">${parts}</div>`;
}

/** Gives a finished page a sidebar with these pages. */
export function withPages(html: string, groups: readonly PageGroup[]): string {
  const [start, end] = [html.indexOf('<div class="layout'), html.indexOf('<main id="main">')];
  const opening = html.slice(0, html.indexOf('>', start) + 1);
  return opening + sidebar(groups, contentsOf(html)) + html.slice(end);
}

function sidebar(groups: readonly PageGroup[], contents: string): string {
  if (groups.length === 0 && contents === '') return '';
  const sections = groups.map(({ title, pages, isCollapsible }) => {
    const items = pages.map(({ text, href, isCurrent }) => {
      const attributes = { href, 'aria-current': isCurrent ? 'page' : undefined };
      return `<li>${element('a', attributes, escapeHtml(text))}${isCurrent ? contents : ''}</li>`;
    });
    const list = `<ul>${items.join('')}</ul>`;
    if (!isCollapsible) return `<p>${escapeHtml(title)}</p>${list}`;
    const open = pages.some(({ isCurrent }) => isCurrent) ? ' open' : '';
    return `<details${open}><summary>${escapeHtml(title)}</summary>${list}</details>`;
  });
  const menu = groups.length === 0 ? `<p>On this page</p>${contents}` : sections.join('');
  const skip = '<a class="skip" href="#main">Skip to the content</a>';
  return `<nav class="sidebar" aria-label="Contents">${skip}<details><summary>Contents</summary>${menu}</details></nav>`;
}

const withoutTags = (markup: string): string => markup.replace(/<[^>]*>/g, '');

/** Links to the sections of the page; empty if it has fewer than two. */
function contentsOf(html: string): string {
  const items = [...html.matchAll(/<h2 id="([^"]+)"[^>]*>(.*?)<\/h2>/gs)].map(
    ([, id, title = '']) => `<li><a href="#${id}">${withoutTags(title)}</a></li>`,
  );
  return items.length < 2 ? '' : `<ul class="contents">${items.join('')}</ul>`;
}

/** Gives each heading without attributes the id that GitHub would give it, so that links to Markdown files work. */
export function withHeadingIds(html: string): string {
  const taken = new Set(['main', ...[...html.matchAll(/ id="([^"]*)"/g)].map(([, id]) => id)]);
  return html.replace(/<(h[1-4])>(.*?)<\/\1>/gs, (_, tag: string, title: string) => {
    const words = withoutTags(title).replace(/&\w+;|[^\p{L}\p{N}_ -]/gu, '');
    const slug = words.toLowerCase().replaceAll(' ', '-') || 'section';
    let id = slug;
    for (let count = 1; taken.has(id); count++) id = `${slug}-${count}`;
    taken.add(id);
    return `<${tag} id="${id}">${title}</${tag}>`;
  });
}

export const frameCss = `
main{min-width:0;width:100%;max-width:82rem;margin:0 auto;padding:clamp(1.5rem,3.2vw,2.5rem) var(--cp-gutter) 4rem}
.layout:not(.wide) main{max-width:calc(var(--cp-measure) + 2*var(--cp-gutter) + 2rem)}
.sidebar,.outline{font-size:var(--cp-text-s);line-height:1.35}
:is(.sidebar,.outline) ul{list-style:none;margin:0;padding:0}
:is(.sidebar,.outline) a{display:block;padding:.3rem 0;color:var(--cp-faint);text-decoration:none}
:is(.sidebar,.outline) a:hover,.sidebar a[aria-current]{color:var(--cp-blue)}
.sidebar a[aria-current]{font-weight:600}
:is(.sidebar,.outline) p,.sidebar summary{margin:0;padding:.3rem 0;font-weight:650;color:var(--cp-ink)}
.sidebar ul+p,.sidebar details details{margin-top:.7rem;padding-top:.7rem;border-top:1px solid var(--cp-rule)}
.sidebar ul+p{padding-top:1rem}
.sidebar summary+details{margin:0;padding:0;border:0}
.sidebar summary{display:flex;justify-content:space-between;align-items:center;list-style:none}
.sidebar summary::after{content:"";flex:none;width:.42rem;height:.42rem;margin:0 .3rem;border:solid var(--cp-faint);border-width:0 1.5px 1.5px 0;rotate:-45deg}
.sidebar [open]>summary::after{rotate:45deg}
.sidebar .skip:not(:focus){position:absolute;clip-path:inset(50%)}
.contents{scroll-target-group:auto;font-size:.8125rem}
.layout .contents a{padding:.25rem 0 .25rem .75rem;border-left:1px solid var(--cp-line)}
.layout .contents a:target-current{color:var(--cp-ink);border-color:var(--cp-blue);box-shadow:inset 1px 0 var(--cp-blue)}
.sidebar .contents{margin:.15rem 0 .4rem}
.sidebar{padding:0 var(--cp-gutter);background:var(--cp-soft);border-bottom:1px solid var(--cp-rule)}
.sidebar>details>summary{padding:.7rem 0}
.sidebar>details[open]{padding-bottom:1rem}
.outline{display:none}
@supports selector(::details-content){@media screen and (min-width:64rem){
.layout:has(>.sidebar){display:flex;align-items:flex-start}
.sidebar,.outline{flex:none;position:sticky;top:var(--cp-top);height:calc(100vh - var(--cp-top));overflow-y:auto;scrollbar-width:thin}
.sidebar{width:15rem;padding:1.4rem 1rem 2rem var(--cp-gutter);border:0;border-right:1px solid var(--cp-rule)}
.sidebar>details>summary{display:none}
.sidebar>details::details-content{content-visibility:visible}}
@media screen and (min-width:78rem){
.outline{display:block;width:14rem;padding:2.5rem 1rem 2rem 0}
.layout:not(.wide):has(>.sidebar):not(:has(>.outline)){padding-right:14rem}
.layout:has(>.outline) .sidebar .contents{display:none}}}
@media print{.sidebar{display:none}main{max-width:none;padding:0}}
`;
