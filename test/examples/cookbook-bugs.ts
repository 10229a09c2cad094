/** The rows of the table in docs/cookbook.md. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './pages.ts';

const page = readFileSync(join(root, 'docs/cookbook.md'), 'utf8');

export const bugs = Array.from(
  page.matchAll(/^\| \[.*?\]\((.*?)\) \| `(\w+)=(.*?)`/gm),
  ([, file, name = '', value = '']) => ({
    file: `docs/${file}`,
    parameters: { [name]: value },
  }),
);
