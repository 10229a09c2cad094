// Generated sections of pages, between two marker comments:
//
//     <!-- generated: costs -->
//     <!-- end of generated -->
//
// A test compares them with the current output; UPDATE_GOLDEN=1 rewrites them.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect } from 'vitest';

const root = fileURLToPath(new URL('../..', import.meta.url));

function findSection(page: string, name: string) {
  const path = join(root, page);
  const content = readFileSync(path, 'utf8');
  const startMarker = `<!-- generated: ${name} -->\n`;
  const endMarker = '<!-- end of generated -->';
  const from = content.indexOf(startMarker) + startMarker.length;
  const to = content.indexOf(endMarker, from);
  expect(from >= startMarker.length && to >= from, `${page} has a part called ${name}`).toBe(true);
  return { path, whole: content, from, to };
}

export function generatedSection(page: string, name: string): string {
  const { whole, from, to } = findSection(page, name);
  return whole.slice(from, to);
}

/** Expects the named generated section of the page to equal `text`. */
export function expectGenerated(page: string, name: string, text: string): void {
  const { path, whole, from, to } = findSection(page, name);
  const expected = `\n${text.trimEnd()}\n\n`;
  if (process.env.UPDATE_GOLDEN === '1' && whole.slice(from, to) !== expected)
    writeFileSync(path, whole.slice(0, from) + expected + whole.slice(to));
  else expect(whole.slice(from, to)).toBe(expected);
}

/** A Markdown table. */
export function markdownTable(
  head: readonly string[],
  rows: readonly (readonly (string | number)[])[],
): string {
  const line = (cells: readonly (string | number)[]): string =>
    `| ${cells.map((cell) => String(cell).replaceAll('|', '\\|')).join(' | ')} |`;
  return [line(head), `|${'---|'.repeat(head.length)}`, ...rows.map(line), ''].join('\n');
}
