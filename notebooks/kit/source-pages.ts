/** Pages for the source files, folders and images that the manual and the course link to. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { element, escapeHtml } from '../../src/reports/page/markup.ts';
import { root, textOf } from './course.ts';
import { pageHtml } from './layout.ts';
import { isFolder, isImage, rootFrom, siteUrl } from './links.ts';
import { codeBlock } from './markdown.ts';

export function sourcePages(
  linkedFiles: ReadonlySet<string>,
): ReadonlyMap<string, string | Uint8Array> {
  const pages = new Map<string, string | Uint8Array>();
  const paths = new Set([...linkedFiles].filter((path) => !path.endsWith('.md')));
  // The loop adds the files of each folder to the set, and so visits them too.
  for (const path of paths) {
    const url = siteUrl(path);
    if (isImage(path)) {
      pages.set(url, readFileSync(join(root, path)));
      continue;
    }
    const body = isFolder(path)
      ? folderListing(path, rootFrom(url), paths)
      : codeBlock(escapeHtml(textOf(path)));
    const heading = `<h1 class="path">${escapeHtml(path)}</h1>`;
    // The browser highlights the code, which for all files would take a quarter of the build.
    const script = path.endsWith('.ts') && { script: 'source' };
    pages.set(url, pageHtml({ url, title: path, body: heading + body, isWide: true, ...script }));
  }
  return pages;
}

/** Only source files are linked, so that a link to `test` does not publish the whole tree with the labs' solutions. */
function folderListing(folder: string, toRoot: string, paths: Set<string>): string {
  const items = readdirSync(join(root, folder))
    .sort()
    .map((name) => {
      const path = `${folder}/${name}`;
      if (!name.endsWith('.ts')) return `<li>${escapeHtml(name)}${isFolder(path) ? '/' : ''}</li>`;
      paths.add(path);
      return `<li>${element('a', { href: toRoot + siteUrl(path) }, escapeHtml(name))}</li>`;
    });
  return `<ul>${items.join('')}</ul>`;
}
