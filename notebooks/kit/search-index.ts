/** The search page, and the text of the site's pages that it searches. */
import type { SitePage } from './layout.ts';
import type { Section } from './search.ts';

const sectionKinds: Readonly<Record<string, Section['kind']>> = {
  Lessons: 'Lesson',
  Labs: 'Lab',
  API: 'API',
};

const entities: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"' };

/** The prose of some HTML. Code blocks are left out, and so are the answers to predictions. */
const plainText = (html: string): string =>
  html
    .replace(
      /<(pre|form|h1|summary|svg)\b[\s\S]*?<\/\1>|<p class="(placeholder|eyebrow)".*?<\/p>/g,
      ' ',
    )
    .replace(/<\/t[dh]>/g, ' · ')
    .replace(/<\/(p|li|div|dt|dd|h\d)>|<br>/g, ' ')
    .replace(/<[^>]*>/g, '')
    .replace(/&(amp|lt|gt|quot);/g, (_, name: string) => entities[name] ?? '')
    .replace(/\s+/g, ' ')
    .trim();

/** Splits each page at its headings. A page of the API reference is one section. */
export function sectionsOf(
  pages: readonly (SitePage & { readonly kind?: Section['kind'] })[],
): readonly Section[] {
  return pages.flatMap((page): Section | Section[] => {
    const { url, title, body, section = '' } = page;
    const kind = sectionKinds[section] ?? page.kind ?? 'Reference';
    if (kind === 'API') {
      const text = plainText(body.replace(/<(dl|h2)\b[\s\S]*?<\/\1>/g, ''));
      return { kind, url, title, heading: '', text, terms: '' };
    }
    return body.split(/(?=<h[23] id=)/).map((part) => {
      const [tag = '', id, heading = ''] = /^<h[23] id="([^"]+)">(.*?)<\/h[23]>/s.exec(part) ?? [];
      const text = plainText(part.slice(tag.length));
      const terms = plainText(part.match(/<(em|strong)>.*?<\/\1>/g)?.join(' ') ?? '');
      return {
        kind,
        url: id ? `${url}#${id}` : url,
        title,
        heading: plainText(heading),
        text,
        terms,
      };
    });
  });
}

export const searchPage: SitePage = {
  url: 'search.html',
  title: 'Search',
  script: 'search',
  body: [
    '<h1>Search</h1>',
    '<input id="query" type="search" aria-label="Search the site" placeholder="split brain, idempotency key, defineDesign …" autocomplete="off" autofocus>',
    '<p id="count" class="note" role="status">The lessons, the labs, the manual and the API reference.</p>',
    '<noscript><p>The search needs a script.</p></noscript>',
    '<ol id="results" class="results"></ol>',
    '<script src="assets/sections.js"></script>',
  ].join('\n'),
};
