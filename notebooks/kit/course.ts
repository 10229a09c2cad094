/** The pages of the course and the examples of the editor, with the files that they come from. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Action, Example } from '../editor/protocol.ts';

/** The root of the repository. Other paths here are relative to it, with forward slashes. */
export const root = fileURLToPath(new URL('../..', import.meta.url));

export const textOf = (path: string): string =>
  readFileSync(join(root, path), 'utf8').replaceAll('\r\n', '\n');

/** The names of all lessons, `NN-name`, in the order of the course. */
export function lessonNames(): readonly string[] {
  return readdirSync(join(root, 'notebooks'))
    .filter((file) => /^\d\d-.*\.md$/.test(file))
    .map((file) => file.slice(0, -'.md'.length))
    .sort();
}

/** The folders in `labs`, `N-name`. */
export function labNames(): readonly string[] {
  return readdirSync(join(root, 'labs'))
    .filter((name) => /^\d+-/.test(name))
    .sort();
}

export const labPage = (lab: string): string => `lab-${Number.parseInt(lab, 10)}`;

/** The Markdown file of each interactive page, keyed by the name of its HTML file. */
export function coursePages(): ReadonlyMap<string, string> {
  return new Map([
    ...lessonNames().map((name) => [name, `notebooks/${name}.md`] as const),
    ['labs', 'labs/README.md'],
    ...labNames().map((lab) => [labPage(lab), `labs/${lab}/README.md`] as const),
    ['playground', 'notebooks/playground.md'],
  ]);
}

/** The examples with a title or settings of their own. A lesson embeds an example by its path. */
const catalogue: Readonly<Record<string, Pick<Example, 'title' | 'settings'>>> = {
  'docs/examples/booking.ts': { title: 'Two orders and one seat' },
  'docs/examples/first.ts': { title: 'A retry charges the customer twice' },
  'docs/examples/first-with-log.ts': {
    title: 'The fix: idempotence and a write-ahead log',
    settings: { scope: 'crashes=1' },
  },
  'notebooks/examples/seat.ts': {
    title: 'Selling the last seat',
    settings: { scope: 'crashes=1' },
  },
  'notebooks/examples/lost-update.ts': { title: 'A lost update' },
  'notebooks/examples/paxos-rules.ts': {
    title: 'The rules of Paxos',
    settings: { scope: 'crashes=0' },
  },
  'notebooks/examples/raft-voting.ts': {
    title: 'The voting rules of Raft',
    settings: { scope: 'crashes=0' },
  },
  'notebooks/examples/order-workflow.ts': { title: 'A workflow with a wrong compensation' },
};

/** The rows of the table in docs/cookbook.md. */
function recipes() {
  const row = /^\| \[(.+?)\]\((.+?)\) \| `(.+?)` \| (.+?) \| (.+?) \|$/gm;
  return [...textOf('docs/cookbook.md').matchAll(row)].map(
    ([, title = '', link, set = '', bug = '', fix = '']) => ({
      path: `docs/${link}`,
      title,
      variant: { set, bug, fix },
    }),
  );
}

/** The designs of the cookbook, the catalogue, and every other system in notebooks/examples. The playground opens the first. */
export function examplePaths(): readonly string[] {
  const exercises = readdirSync(join(root, 'notebooks/examples'))
    .map((file) => `notebooks/examples/${file}`)
    .filter((path) => path.endsWith('.ts') && textOf(path).includes('export const system'));
  return [
    ...new Set([
      'docs/examples/designs/trip.ts',
      ...recipes().map(({ path }) => path),
      ...Object.keys(catalogue),
      ...exercises.sort(),
    ]),
  ];
}

export function exampleAt(path: string): Example {
  const source = textOf(path);
  const lab = /^labs\/([^/]+)\/[^/]+\.ts$/.exec(path)?.[1];
  if (lab !== undefined)
    return { file: `lab${Number.parseInt(lab, 10)}.ts`, title: lab, source, lab };
  if (!examplePaths().includes(path))
    throw new Error(
      `${path} is no example; put a module that exports \`system\` in notebooks/examples`,
    );
  const file = posix.basename(path);
  const rows = recipes().filter((recipe) => recipe.path === path);
  if (rows.length === 0) return { ...describedBy(source, file), ...catalogue[path], file };
  const bugs = rows.map(({ variant }) => variant);
  const title = [...new Set(rows.map((recipe) => recipe.title))]
    .join(' and ')
    .replace(/ and \w/, (text) => text.toLowerCase());
  return { file, title, source, bugs, settings: { set: bugs[0]?.set ?? '' } };
}

/**
 * An exercise's title is the first sentence of its first comment. The optional line
 * `// Editor: --set a=1 --scope crashes=1 --scenario storm --only run` gives its settings, and is not shown.
 */
function describedBy(text: string, file: string): Omit<Example, 'file'> {
  const [line = '', options = ''] = /^\/\/ Editor:(.*)\n/m.exec(text) ?? [];
  const source = text.replace(line, '');
  const title = /^(?:\/\/|\/\*\*)[\s*]*(.+?)(?:\.(?: |$)|$)/m.exec(source)?.[1] ?? file;
  const pairs = [...options.matchAll(/--(\S+) (.+?)(?= --|$)/g)].map(
    ([, name = '', value]) => [name, value] as const,
  );
  const unknown = pairs.find(
    ([name]) => !['set', 'scope', 'scenario', 'seed', 'only'].includes(name),
  );
  if (unknown !== undefined)
    throw new Error(
      `${file}: the editor has no option --${unknown[0]}; use set, scope, scenario, seed or only`,
    );
  const { only, ...settings } = Object.fromEntries(pairs);
  return { title, source, settings, ...(only && { actions: only.split(' ') as Action[] }) };
}
