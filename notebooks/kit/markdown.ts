/** Renders Markdown as HTML for the site, with highlighted code. */
import MarkdownIt from 'markdown-it';
import { withHeadingIds } from '../../src/reports/page/frame.ts';
import { escapeHtml } from '../../src/reports/page/markup.ts';
import { highlighted } from './highlight.ts';

/** A block of code, which must be HTML already. It scrolls, so the keyboard must reach it. */
export function codeBlock(html: string, title?: string): string {
  const caption = title === undefined ? '' : `<div class="file">${escapeHtml(title)}</div>`;
  return `<div class="code">${caption}<pre tabindex="0"><code>${html}</code></pre></div>`;
}

/** A block of code, without the indentation that all its lines share. */
export function listing(code: string, language = '', title?: string): string {
  const indent = Math.min(...(code.match(/^ *(?=\S)/gm) ?? ['']).map(({ length }) => length));
  const text = code.trimEnd().replace(new RegExp(`^ {${indent}}`, 'gm'), '');
  // Output and diagrams scroll, since wrapping would break their columns.
  const wraps =
    /^(ts|m?js|json|diff)$/.test(language) || (language === '' && /^np[mx] /.test(text));
  const html = highlighted(text, language);
  return codeBlock(wraps ? html.replace(/^( *).+$/gm, wrappingLine) : html, title);
}

const wrappingLine = (line: string, indent: string): string =>
  `<span class="line" style="--hang:${indent.length + 4}ch">${line}</span>`;

function renderer(html: boolean, indentedLanguage: string) {
  const markdown = new MarkdownIt({ html, typographer: true }).disable('replacements');
  const { rules } = markdown.renderer;
  rules.fence = (tokens, index) => {
    const { content = '', info = '' } = tokens[index] ?? {};
    const [language, word = ''] = info.split(/\s+/);
    return listing(content, language, /\.\w+$/.test(word) ? word : undefined);
  };
  rules.code_block = (tokens, index) => listing(tokens[index]?.content ?? '', indentedLanguage);
  rules.table_open = () => '<div class="scroll" tabindex="0"><table>';
  rules.table_close = () => '</table></div>';
  return markdown;
}

const pages = renderer(true, '');
const comments = renderer(false, 'ts');

export const markdownHtml = (markdown: string): string => pages.render(markdown);

/** A doc comment has no HTML, and its indented blocks are examples in TypeScript. */
export const commentHtml = (markdown: string): string => comments.render(markdown);

/** Gives the headings ids, and makes each section's heading a link to itself. */
export const withAnchors = (html: string): string =>
  withHeadingIds(html).replace(/<(h[23]) id="([^"]+)">(.*?)<\/\1>/gs, (heading, tag, id, title) =>
    title.includes('<a ') ? heading : `<${tag} id="${id}"><a href="#${id}">${title}</a></${tag}>`,
  );
