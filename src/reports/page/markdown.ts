/** Renders a document as Markdown, with its pictures, chart specifications and data as files in a folder next to it. */
import {
  type Block,
  type Document,
  type Inline,
  type Picture,
  renderText,
  type Table,
  type Text,
  type WrittenFile,
} from './document.ts';
import { escapeHtml } from './markup.ts';
import { svgFile } from './portable-svg.ts';

/** Renders a document as files. For the name `latency`: `latency.md`, then its assets in the folder `latency`. */
export function markdownFiles(name: string, document: Document): readonly WrittenFile[] {
  const renderer = new MarkdownRenderer(name);
  const text = [
    `# ${escapedText(document.title)}`,
    ...renderer.blocks(document.blocks),
    renderer.text(document.footer),
  ].join('\n\n');
  return [
    { file: `${name}.md`, text: `${text}\n` },
    ...[...renderer.files].map(([file, content]) => ({ file, text: content })),
  ];
}

class MarkdownRenderer {
  readonly files = new Map<string, string>();
  readonly #folder: string;
  #pictureCount = 0;
  #isInTable = false;

  constructor(folder: string) {
    this.#folder = folder;
  }

  text(text: Text): string {
    return renderText(text, escapedText, (inline) => this.#inline(inline));
  }

  blocks(blocks: readonly Block[]): readonly string[] {
    return blocks.flatMap((block) => this.#block(block));
  }

  #inline(inline: Inline): string {
    switch (inline.kind) {
      case 'code':
        // In a table, a pipe would end the cell.
        return codeSpan(this.#isInTable ? inline.text.replaceAll('|', '\\|') : inline.text);
      case 'link': {
        const content = this.text(inline.content);
        return inline.isHtmlOnly || inline.href.startsWith('#')
          ? content
          : `[${content}](${inline.href})`;
      }
      case 'toned':
        return this.text(inline.content);
      case 'break':
        return '<br>';
      case 'download': {
        const path = `${this.#folder}/${inline.name}`;
        this.files.set(path, inline.content);
        return `[${escapedText(inline.name)}](${path})`;
      }
    }
  }

  #block(block: Block): readonly string[] {
    switch (block.kind) {
      case 'heading':
        return [`${'#'.repeat(block.level)} ${escapedText(block.text)}`];
      case 'paragraph':
        return [this.text(block.text)];
      case 'list':
        return [block.items.map((item) => `- ${this.text(item)}`).join('\n')];
      case 'listing':
        return [block.text.trimEnd().replace(/^/gm, '    ')];
      case 'story': {
        const { paragraphs, ending } = block.story;
        const steps = paragraphs.map(
          ({ when, sentences }) => `- ${escapedText(`${when}: ${sentences.join(' ')}`)}`,
        );
        return [steps.join('\n'), escapedText(ending.join(' '))];
      }
      case 'figure':
        return [...this.blocks(block.content), this.text(block.caption)];
      case 'cards':
        return block.cards.flatMap(({ title, blocks }) => [
          `### ${escapedText(title)}`,
          ...this.blocks(blocks),
        ]);
      case 'picture':
        return [this.#picture(block)];
      case 'table':
        return [this.#table(block)];
      case 'details':
        if (block.isPacked) return [`- ${escapedText(block.summary)}`];
        if (block.isCollapsedInMarkdown) {
          const start = `<details><summary>${escapeHtml(block.summary)}</summary>`;
          return [start, ...this.blocks(block.blocks), '</details>'];
        }
        return [`**${escapedText(block.summary)}**`, ...this.blocks(block.blocks)];
      case 'slider':
        return this.blocks(block.frames[block.initial]?.blocks ?? []);
    }
  }

  #table({ columns, rows, groups = {} }: Table): string {
    this.#isInTable = true;
    const lines = [
      columns.map(({ head, group }) => escapedText(group ? `${group}: ${head}` : head)),
      columns.map(() => '---'),
      ...rows.flatMap((row, index) => {
        const cells = row.map((cell) => this.text(cell));
        const group = groups[index];
        if (group === undefined) return [cells];
        return [[`**${this.text(group)}**`, ...columns.slice(1).map(() => '')], cells];
      }),
    ];
    this.#isInTable = false;
    return lines.map((cells) => `| ${cells.join(' | ')} |`).join('\n');
  }

  #picture({ svg, label, specification, mermaid }: Picture): string {
    if (mermaid !== undefined) {
      const fence = backticksAround(mermaid, 3);
      return `${fence}mermaid\n${mermaid.trimEnd()}\n${fence}`;
    }
    const path = `${this.#folder}/picture-${++this.#pictureCount}`;
    this.files.set(`${path}.svg`, svgFile(svg));
    if (specification !== undefined) this.files.set(`${path}.vl.json`, `${specification}\n`);
    return `![${escapedText(label)}](${path}.svg)`;
  }
}

/** GitHub also reads `~` as strikethrough, and `$` as maths. */
function escapedText(text: string): string {
  return text
    .replaceAll('\u2060', '')
    .replace(/[\r\n]+/g, ' ')
    .replace(/[\\`*_[\]<>|&$~]/g, (character) => `\\${character}`)
    .replace(/^\s{2,}|^\t/, ' ')
    .replace(/^( ?)(#(?=#*(?:\s|$))|[+-](?=\s|-|$))/, '$1\\$2')
    .replace(/^( ?\d+)([.)])(?=\s|$)/, '$1\\$2')
    .replace(/(?<=\s)#(?=#*\s*$)/, '\\#');
}

function codeSpan(text: string): string {
  const line = text.replace(/[\r\n]+/g, ' ');
  const backticks = backticksAround(line, 1);
  return backticks.length > 1 ? `${backticks} ${line} ${backticks}` : `\`${line}\``;
}

/** More backticks than the text has in a row. */
function backticksAround(text: string, least: number): string {
  const runs = text.match(/`+/g) ?? [];
  return '`'.repeat(runs.reduce((most, { length }) => Math.max(most, length + 1), least));
}
