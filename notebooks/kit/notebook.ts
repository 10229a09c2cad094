/** Compiles one Markdown page of the course to HTML and the script of its cells, with Observable Notebook Kit. */
import { join, posix } from 'node:path';
import { toNotebook } from '@observablehq/notebook-kit';
import { observable } from '@observablehq/notebook-kit/vite';
import { JSDOM } from 'jsdom';
import { type Cell, cellsOf, proseForPage, titleOf } from './cells.ts';
import { exampleAt, examplePaths, lessonNames, root, textOf } from './course.ts';
import { withSiteLinks } from './links.ts';
import { navigation } from './navigation.ts';
import { clientCode, workerModule } from './worker-cells.ts';

export interface CompiledPage {
  readonly name: string;
  readonly html: string;
  /** Modules for the page and for its worker. Their relative imports start at `notebooks`. */
  readonly script: string;
  readonly workerScript: string;
}

interface KitPlugin {
  readonly transformIndexHtml: { handler(html: string, context: object): Promise<string> };
}

const { window } = new JSDOM();

type Content = Pick<Cell, 'mode' | 'value' | 'pinned'>;

const prose = (value: string): Content => ({ mode: 'md', value, pinned: false });
const code = (value: string): Content => ({ mode: 'ts', value, pinned: false });

/** `linkedFiles` collects the files of the repository that the page links to. */
export async function compilePage(
  name: string,
  file: string,
  linkedFiles: Set<string>,
): Promise<CompiledPage> {
  const markdown = textOf(file);
  const cells = cellsOf(markdown);
  const contents = [...contentsOf(cells, name, file, linkedFiles), ...pagination(name)];
  const notebook = toNotebook({
    title: titleOf(markdown),
    cells: contents.map((cell, index) => ({ ...cell, id: index + 1 })),
  });
  // Notebook Kit exposes its compiler only as a hook of a Vite plugin.
  const { handler } = (
    observable({
      window,
      template: join(root, 'notebooks/kit/template.html'),
      transformTemplate: (template) => template.replace('<nav></nav>', navigation()),
      transformNotebook: () => notebook,
    }) as unknown as KitPlugin
  ).transformIndexHtml;
  const compiled = await handler('', { path: `/${name}.html`, filename: join(root, file) });
  // Notebook Kit appends its theme's style sheet and an inline module. Remove them, since the bundle has both.
  const scriptPattern =
    /<style type="text\/css">[^<]*<\/style><script type="module">([\s\S]*)<\/script>/;
  const script = scriptPattern.exec(compiled)?.[1];
  if (script === undefined) throw new Error(`Notebook Kit wrote no script for ${file}`);
  const html = compiled.replace(
    scriptPattern,
    `<script src="assets/course.js" data-page="${name}"></script>`,
  );
  return { name, html, script, workerScript: workerModule(cells) };
}

function contentsOf(
  cells: readonly Cell[],
  name: string,
  file: string,
  linkedFiles: Set<string>,
): readonly Content[] {
  const contents: Content[] = [];
  let folded: Cell[] = [];
  const flushFolded = (): void => {
    if (folded.length > 0) contents.push(foldedSource(folded));
    folded = [];
  };
  for (const cell of cells) {
    if (cell.mode === 'md') {
      const text = proseForPage(cell.value);
      if (text === '') continue;
      flushFolded();
      // Emit one cell per section, so that a prediction form hides only the rest of its own section.
      for (const part of text.split(/^(?=## )|^(Edit: \[.*\))$/m))
        if (part?.trim())
          contents.push(editorIn(part, file) ?? prose(withSiteLinks(part, file, '', linkedFiles)));
      continue;
    }
    if (cell.pinned) flushFolded();
    const value = cell.isInWorker === true ? clientCode(cell, cells, name) : cell.value;
    contents.push({ mode: 'ts', value, pinned: cell.pinned });
    if (cell.isFolded === true) folded.push(cell);
  }
  flushFolded();
  return contents;
}

/**
 * Turns a line `Edit: [text](FILE)` into an editor for that file, and a link to the examples folder into the
 * playground.
 */
function editorIn(text: string, file: string): Content | undefined {
  const link = /^Edit: \[.*\]\((.+)\)$/.exec(text)?.[1];
  if (link === undefined) return undefined;
  const path = posix.join(posix.dirname(file), link);
  if (path === 'notebooks/examples') {
    const examples = JSON.stringify(examplePaths().map(exampleAt));
    return code(`display((await import('./editor/playground.ts')).createPlayground(${examples}));`);
  }
  const example = JSON.stringify(exampleAt(path));
  return code(`display((await import('./editor/editor.ts')).createEditor(${example}).element);`);
}

/** A collapsed listing of the cells' source. `${` is escaped, because Notebook Kit would read it as an expression. */
function foldedSource(folded: readonly Cell[]): Content {
  const source = folded.map(({ value }) => value.replaceAll('${', '$\\{')).join('\n\n');
  return prose(
    `<details class="source"><summary>The code of this experiment</summary>\n\n\`\`\`ts\n${source}\n\`\`\`\n\n</details>`,
  );
}

/** Links to the previous and the next lesson. */
function pagination(name: string): readonly Content[] {
  const names = lessonNames();
  const index = names.indexOf(name);
  if (index < 0) return [];
  const links = Object.entries({ Previous: names[index - 1], Next: names[index + 1] }).flatMap(
    ([label, lesson]) => {
      if (lesson === undefined) return [];
      const title = titleOf(textOf(`notebooks/${lesson}.md`));
      return [`${label}: [${Number.parseInt(lesson, 10)}. ${title}](${lesson}.html)`];
    },
  );
  return [prose(`---\n\n${links.join('<br>\n')}`)];
}
