/** The API reference: an overview, a page for each entry point, and a page for each export. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { escapeHtml } from '../../src/reports/page/markup.ts';
import type { ApiKind, ApiModule, ApiSymbol } from './api-model.ts';
import { root, textOf } from './course.ts';
import { highlighted } from './highlight.ts';
import { link, linkCards, type SitePage } from './layout.ts';
import { codeBlock, commentHtml, listing, withAnchors } from './markdown.ts';

const folders: Readonly<Record<ApiKind, string>> = {
  function: 'functions',
  class: 'classes',
  interface: 'interfaces',
  type: 'types',
  variable: 'variables',
};

const slugOf = ({ name }: ApiModule): string => name.replace('/', '_');
const moduleUrl = (module: ApiModule): string => `manual/modules/${slugOf(module)}.html`;
const isType = ({ kind }: ApiSymbol): boolean => kind === 'interface' || kind === 'type';

/** Apart from the overview, every page is two folders below the root. */
const toRoot = '../../';

export function apiPages(modules: readonly ApiModule[]): readonly SitePage[] {
  // A symbol that several modules export has its page in the first.
  const homes = new Map(
    modules.toReversed().flatMap((module) => module.exports.map((symbol) => [symbol, module])),
  );
  const urlOf = (symbol: ApiSymbol): string =>
    `manual/${folders[symbol.kind]}/${slugOf(homes.get(symbol) as ApiModule)}.${symbol.name}.html`;
  const byName = new Map<string, ApiSymbol[]>();
  for (const symbol of homes.keys())
    byName.set(symbol.name, [...(byName.get(symbol.name) ?? []), symbol]);
  const groupsAt = (current?: ApiModule) => [
    { title: 'API reference', pages: [{ text: 'Overview', href: 'manual/modules.html' }] },
    {
      title: 'Entry points',
      pages: modules.map((module) => ({
        text: module.name,
        href: moduleUrl(module),
        isCurrent: module === current,
      })),
    },
  ];
  const taught = taughtNames();
  const pages = modules.flatMap((module) => {
    // A name is linked if this module exports it, or if only one export of the package has it.
    const hrefOf = (name: string): string | undefined => {
      const candidates = byName.get(name) ?? [];
      const symbol =
        candidates.length === 1
          ? candidates[0]
          : candidates.find((s) => module.exports.includes(s));
      return symbol && toRoot + urlOf(symbol);
    };
    const page = (url: string, title: string, body: string): SitePage => ({
      url,
      title,
      section: 'API',
      body: withAnchors(body),
      groups: groupsAt(module),
    });
    return [
      page(moduleUrl(module), module.name, moduleBody(module, taught, hrefOf)),
      ...module.exports
        .filter((symbol) => homes.get(symbol) === module)
        .map((symbol) => page(urlOf(symbol), symbol.name, symbolBody(symbol, module, hrefOf))),
    ];
  });
  const overview = { url: 'manual/modules.html', title: 'API reference', groups: groupsAt() };
  return [{ ...overview, section: 'API', body: overviewBody(modules, taught) }, ...pages];
}

type HrefOf = (name: string) => string | undefined;

function prose(comment: string, hrefOf: HrefOf): string {
  return commentHtml(
    comment.replace(/\{@link\s+([\w$.]+)[^}]*\}/g, (_, name: string) => {
      const href = hrefOf(name.replace(/\..*/, ''));
      return href === undefined ? `\`${name}\`` : `[\`${name}\`](${href})`;
    }),
  );
}

/** The first sentence of a comment, as inline HTML. */
function summaryOf(comment: string, hrefOf: HrefOf): string {
  const [sentence = ''] = comment.split(/(?<=\.)\s+(?=[A-Z`])|\n\n/);
  return prose(sentence, hrefOf).replace(/<\/?p>/g, '');
}

/** What an entry point is for. The rest of its comment tells contributors which files to read. */
const purposeOf = ({ comment }: ApiModule): string =>
  summaryOf(comment.replace(/:\s+`counterpoint\S*`/, ''), () => undefined);

function overviewBody(modules: readonly ApiModule[], taught: ReadonlySet<string>): string {
  const cards = modules.map((module) => {
    const main = module.exports.filter((symbol) => taught.has(symbol.name) && !isType(symbol));
    const names = main.slice(0, 5).map(({ name }) => `<code>${name}</code>`);
    const text = `${purposeOf(module)}<br>${names.join(' ')}`;
    return { href: `../${moduleUrl(module)}`, title: module.name, text };
  });
  const guide = link('docs/api.html', 'API guide');
  return `<h1>API reference</h1><p class="lead">Every export of the package, by entry point. The ${guide} shows the main ones with examples.</p>${linkCards(cards)}`;
}

function moduleBody(module: ApiModule, taught: ReadonlySet<string>, hrefOf: HrefOf): string {
  const groupOf = (symbol: ApiSymbol): string => {
    if (symbol.deprecation !== undefined) return 'Deprecated';
    if (taught.has(symbol.name)) return 'Main exports';
    return isType(symbol) ? 'Advanced types' : 'Advanced';
  };
  const sections = ['Main exports', 'Advanced', 'Advanced types', 'Deprecated'].map((group) => {
    const entries = module.exports
      .filter((symbol) => groupOf(symbol) === group)
      .map(({ name, comment, deprecation }) => {
        const summary = summaryOf(deprecation || comment, hrefOf);
        return `<dt>${link(hrefOf(name) ?? '', name)}</dt><dd>${summary}</dd>`;
      });
    return entries.length === 0
      ? ''
      : `<h2>${group}</h2><dl class="exports">${entries.join('')}</dl>`;
  });
  return `<h1>${module.name}</h1><p class="lead">${purposeOf(module)}</p>${sections.join('')}`;
}

function symbolBody(symbol: ApiSymbol, module: ApiModule, hrefOf: HrefOf): string {
  const { name, kind, signature, members } = symbol;
  const otherHref: HrefOf = (other) => (other === name ? undefined : hrefOf(other));
  const description = ({ comment, deprecation }: ApiSymbol['members'][number]): string =>
    (deprecation === undefined
      ? ''
      : `<div class="unequal">${prose(`**Deprecated.** ${deprecation}`, hrefOf)}</div>`) +
    prose(comment, hrefOf);
  // The grammar accepts a member only in its class or interface.
  const memberCode = (text: string): string =>
    highlighted(`${kind} _ {\n${text}\n}`, 'ts', otherHref).split('\n').slice(1, -1).join('\n');
  const memberSections = members.map(
    (member) =>
      `<h3>${escapeHtml(member.name)}</h3>${codeBlock(memberCode(member.signature))}${description(member)}`,
  );
  return [
    `<p class="eyebrow">${kind} in ${link(toRoot + moduleUrl(module), module.name)}</p>`,
    `<h1>${escapeHtml(name)}</h1>`,
    codeBlock(highlighted(signature, 'ts', otherHref)),
    description(symbol),
    members.length === 0
      ? ''
      : `<h2>Members</h2><div class="members">${memberSections.join('')}</div>`,
    `<h2>Import</h2>`,
    listing(`import ${isType(symbol) ? 'type ' : ''}{ ${name} } from '${module.name}';`, 'ts'),
  ].join('\n');
}

/** The names in the first column of the API guide's tables, and those that the manual's examples import. */
function taughtNames(): ReadonlySet<string> {
  const firstColumns = textOf('docs/api.md').match(/^\| [^|]+/gm) ?? [];
  const listed = [...firstColumns.join().matchAll(/`(\w+)[`(<]/g)].map(([, name = '']) => name);
  const imported = readdirSync(join(root, 'docs/examples'), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts'))
    .flatMap((file) => [
      ...textOf(`docs/examples/${file}`).matchAll(/^import [^;{]*\{([^}]*)\} from 'counterpoint/gm),
    ])
    .flatMap(([, names = '']) => names.match(/\w+/g) ?? []);
  return new Set([...listed, ...imported]);
}
