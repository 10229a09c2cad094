/** Compiles one Markdown page of the course to HTML and the script of its cells. */
import { existsSync } from 'node:fs';
import { join, posix } from 'node:path';
import { element } from '../../src/reports/page/markup.ts';
import { cellsModule, type PageCell } from './cell-code.ts';
import { type Cell, cellsOf, figuresOf, proseForPage, titleOf } from './cells.ts';
import { exampleAt, examplePaths, lessonNames, root, textOf } from './course.ts';
import type { SitePage } from './layout.ts';
import { withSiteLinks } from './links.ts';
import { listing, markdownHtml, withAnchors } from './markdown.ts';
import { labGroups, lessonGroups } from './syllabus.ts';
import { clientCode, workerModule } from './worker-cells.ts';

export interface CompiledPage {
  readonly name: string;
  readonly page: SitePage;
  /** Modules for the page and for its worker. Their relative imports start at `notebooks`. */
  readonly script: string;
  readonly workerScript: string;
}

/** `linkedFiles` collects the files of the repository that the page links to or shows. */
export function compilePage(name: string, file: string, linkedFiles: Set<string>): CompiledPage {
  const markdown = textOf(file);
  const cells = cellsOf(markdown);
  const blocks: string[] = [];
  const code: PageCell[] = [];
  const register = (source: string, isValue = false): string => {
    const id = `cell-${code.length + 1}`;
    code.push({ id, source, isValue });
    return id;
  };
  const addCell = (content: string, source?: string): void => {
    const id = source === undefined ? '' : ` id="${register(source)}"`;
    blocks.push(`<div${id} class="observablehq observablehq--cell">${content}</div>`);
  };
  let folded: string[] = [];
  const flushFolded = (): void => {
    if (folded.length > 0) addCell(foldedSource(folded));
    folded = [];
  };
  for (const [index, cell] of cells.entries()) {
    if (cell.mode === 'ts') {
      if (cell.pinned) flushFolded();
      const source = cell.isInWorker === true ? clientCode(cell, cells, name) : cell.value;
      addCell(storedFigure(cells[index + 1], linkedFiles), source);
      if (cell.pinned) blocks.push(listing(cell.value, 'ts'));
      if (cell.isFolded === true) folded.push(cell.value);
      continue;
    }
    const text = proseForPage(cell.value, (expression) => register(expression, true));
    if (text !== '') flushFolded();
    // Emit one cell per section, so that a prediction form hides only the rest of its own section.
    for (const part of text.split(/^(?=## )|^(Edit: \[.*\))$/m).filter((part) => part?.trim())) {
      const editor = editorIn(part, file);
      if (editor === undefined) addCell(markdownHtml(withSiteLinks(part, file, '', linkedFiles)));
      else addCell('<p class="placeholder">Loading the editor …</p>', editor);
    }
  }
  flushFolded();
  const page: SitePage = {
    url: `${name}.html`,
    title: titleOf(markdown),
    body: `<div class="notebook ${name === 'playground' ? 'full' : ''}">${withAnchors(blocks.join('\n'))}</div>`,
    script: name,
    isWide: true,
    hasPager: true,
    ...placeOf(name),
  };
  return { name, page, script: cellsModule(code), workerScript: workerModule(cells) };
}

function placeOf(name: string): Pick<SitePage, 'section' | 'groups' | 'hasContents'> {
  if (name === 'playground') return { section: 'Playground', hasContents: false };
  return lessonNames().includes(name)
    ? { section: 'Lessons', groups: lessonGroups() }
    : { section: 'Labs', groups: labGroups() };
}

/** The picture that the next cell stores for readers of the Markdown. It stands in until the code has run. */
function storedFigure(next: Cell | undefined, linkedFiles: Set<string>): string {
  const [name] = next?.mode === 'md' ? figuresOf(next.value) : [];
  const path = `notebooks/figures/${name}`;
  if (name === undefined || !existsSync(join(root, path))) return '';
  linkedFiles.add(path);
  const opening = /<svg[^>]*>/.exec(textOf(path))?.[0] ?? '';
  const [, width, height] = / viewBox="\S+ \S+ (\S+) (\S+)"/.exec(opening) ?? [];
  const alt = /!\[([^\]]*)\]\(figures/.exec(next?.value ?? '')?.[1];
  return element('img', { src: `source/${path}`, alt, width, height, loading: 'lazy' });
}

/**
 * The code for a line `Edit: [text](FILE)`: an editor for that file, or the playground for a link to the examples
 * folder.
 */
function editorIn(text: string, file: string): string | undefined {
  const link = /^Edit: \[.*\]\((.+)\)$/.exec(text)?.[1];
  if (link === undefined) return undefined;
  const path = posix.join(posix.dirname(file), link);
  if (path === 'notebooks/examples') {
    const examples = JSON.stringify(examplePaths().map(exampleAt));
    return `display((await import('./editor/playground.ts')).createPlayground(${examples}));`;
  }
  const example = JSON.stringify(exampleAt(path));
  return `display((await import('./editor/editor.ts')).createEditor(${example}).element);`;
}

const foldedSource = (sources: readonly string[]): string =>
  `<details class="source"><summary>The code of this experiment</summary>${listing(sources.join('\n\n'), 'ts')}</details>`;
