/** The manual: the README, and every Markdown file that is reachable from it or from the course. */
import { titleOf } from './cells.ts';
import { coursePages, textOf } from './course.ts';
import type { SitePage } from './layout.ts';
import { rootFrom, siteUrl, withSiteLinks } from './links.ts';
import { markdownHtml, withAnchors } from './markdown.ts';
import { withStateDiagrams } from './state-diagrams.ts';

/** A page with the name of its chapter. */
export type ManualPage = SitePage & { readonly chapter: string };

/** The pages of the manual. Adds the targets of all their links to `linkedFiles`. */
export async function manualPages(linkedFiles: Set<string>): Promise<readonly ManualPage[]> {
  const course = new Set(coursePages().values());
  const bodyByFile = new Map<string, string>();
  // `withSiteLinks` adds link targets to `linkedFiles`, so this loop visits those too.
  for (const file of linkedFiles.add('README.md')) {
    if (!file.endsWith('.md') || course.has(file)) continue;
    const markdown = withSiteLinks(textOf(file), file, rootFrom(siteUrl(file)), linkedFiles);
    bodyByFile.set(file, withAnchors(markdownHtml(await withStateDiagrams(markdown))));
  }
  const chapters = [...chaptersOf([...bodyByFile.keys()])].map(([title, files]) => ({
    title,
    isCollapsible: true,
    pages: files.map((file) => ({
      file,
      text: file === 'README.md' ? 'Overview' : titleOf(textOf(file)).replaceAll('`', ''),
      href: siteUrl(file),
    })),
  }));
  return chapters.flatMap(({ title: chapter, pages }) =>
    pages.map(({ file, text, href }) => ({
      url: href,
      title: text,
      section: 'Manual',
      chapter,
      body: bodyByFile.get(file) ?? '',
      groups: chapters,
      hasPager: true,
    })),
  );
}

/** The files about the project itself, rather than about its use. */
const internal =
  /^(CHANGELOG|CONTRIBUTING|docs\/(map|releasing|decisions\/.*)|test\/.*|src\/(?!protocols\/.*\/|patterns\/).*)\.md$/;

/**
 * Groups the files into chapters, following the README's documentation table. Each row with a bold title starts a
 * chapter, and the first chapter starts with the README.
 */
function chaptersOf(files: readonly string[]): ReadonlyMap<string, readonly string[]> {
  const chapters = new Map<string, readonly string[]>();
  const remaining = new Set(files.filter((file) => !internal.test(file)));
  const add = (title: string, candidates: readonly string[]): void => {
    const chapterFiles = candidates.filter((file) => remaining.delete(file));
    if (chapterFiles.length > 0) chapters.set(title, chapterFiles);
  };
  const table = textOf('README.md').split(/^## Documentation$/m)[1] ?? '';
  for (const part of table.split(/^\| \*\*/m).slice(1)) {
    const links = [...part.matchAll(/\]\(([^)#]+)/g)].map(([, file = '']) => file);
    add(part.slice(0, part.indexOf('**')), ['README.md', ...links]);
  }
  add('Protocols and patterns', [...remaining].filter((file) => file.startsWith('src/')).sort());
  add('Other pages', [...remaining].sort());
  return chapters.set('Internals', files.filter((file) => internal.test(file)).sort());
}
