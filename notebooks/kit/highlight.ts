/** Highlights code, at build time or in the browser. */
import { classHighlighter, highlightCode, tagHighlighter, tags } from '@lezer/highlight';
import { parser } from '@lezer/javascript';
import { escapeHtml } from '../../src/reports/page/markup.ts';

const typeScript = parser.configure({ dialect: 'ts' });
const parsers: Readonly<Record<string, typeof parser>> = {
  ts: typeScript,
  js: typeScript,
  mjs: typeScript,
  json: parser.configure({ top: 'SingleExpression' }),
};

const calls = [tags.function(tags.variableName), tags.function(tags.propertyName)];
const highlighters = [classHighlighter, tagHighlighter([{ tag: calls, class: 'tok-call' }])];

/** The code as HTML, with the classes that the editor also uses. `linkOf` gives the URL of a name, if it has one. */
export function highlighted(
  code: string,
  language: string,
  linkOf?: (name: string) => string | undefined,
): string {
  const tree = parsers[language]?.parse(code);
  if (tree === undefined)
    return escapeHtml(code)
      .replace(/^PASS\b/gm, '<span class="holds">$&</span>')
      .replace(/^FAIL\b/gm, '<span class="violated">$&</span>');
  let html = '';
  const putText = (text: string, classes: string): void => {
    const href = classes.includes('tok-typeName') ? linkOf?.(text) : undefined;
    const isColoured = /keyword|string|number|bool|comment|typeName|className|call/.test(classes);
    if (href !== undefined) html += `<a href="${href}">${text}</a>`;
    else if (isColoured) html += `<span class="${classes}">${escapeHtml(text)}</span>`;
    else html += escapeHtml(text);
  };
  highlightCode(code, tree, highlighters, putText, () => {
    html += '\n';
  });
  return html;
}
