/**
 * A hash of what is known to decide the runs before they begin, so that stored results are not taken for those of a changed
 * system. What the programs read while they run, such as their packages, is in the log of files/read-log.ts.
 */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, parse } from 'node:path';
import { outputOf } from './node/private-server.ts';
import type { NodeDeclaration } from './nodes.ts';
import { findBinaries } from './postgres/server.ts';
import { findBinary } from './redis/server.ts';

const script = /\.[cm]?[jt]sx?$/;
const sourceFile =
  /\.([cm]?[jt]sx?|sql|prisma|lua|graphql)$|^(package(-lock)?\.json|tsconfig.*\.json|yarn\.lock|pnpm-lock\.yaml|\.env.*)$/;

/** The end of each string that may be a path, with a `./` right before it. */
const lastSegments = /(?:\.\/|(?<=['"`=/]))[\w.-]+(?=['"`])/g;

/** Data counts only if the code names it or it is configuration, since a command may be writing its output to another file. */
function isInput(file: string, names: ReadonlySet<string>): boolean {
  const { dir, base, name, ext } = parse(file);
  if (sourceFile.test(base)) return true;
  if (!/^\.(json[c5]?|ya?ml|toml|ini|env|csv|xml|txt)$/.test(ext)) return false;
  return (
    basename(dir) === 'config' ||
    names.has(base) ||
    names.has(`./${base}`) ||
    (ext === '.json' && names.has(`./${name}`))
  );
}

/** A program can load any file of its project, at any time, so all sources there count. Their location does not. */
export function fingerprintOf(nodes: readonly NodeDeclaration[]): string {
  const hash = createHash('sha256')
    .update(process.version)
    .update(`${new Intl.DateTimeFormat().resolvedOptions().timeZone}`);
  const paths = new Set<string>();
  const settings: string[] = [];
  for (const node of nodes) {
    hash.update(serverVersionOf(node));
    if (node.kind === 'postgres')
      for (const source of node.schema)
        if ('path' in source) paths.add(source.path);
        else hash.update(source.sql);
    if (node.kind === 'redis') hash.update(node.persistence);
    if (node.kind !== 'program' && node.kind !== 'client') continue;
    hash.update(JSON.stringify({ ...node, entry: basename(node.entry) }));
    settings.push(JSON.stringify([node.env, node.args]));
    paths.add(node.entry).add(projectOf(node.entry));
  }
  const files = [...paths].flatMap(filesIn);
  const code = files.filter((file) => script.test(file)).map((file) => readFileSync(file, 'utf8'));
  const names = new Set([...code, ...settings].flatMap((text) => text.match(lastSegments) ?? []));
  for (const file of files)
    if (paths.has(file) || isInput(file, names))
      hash.update(basename(file)).update(readFileSync(file));
  return hash.digest('hex');
}

/** The product and its version, without the details of its build. */
function serverVersionOf({ kind }: NodeDeclaration): string {
  const folder = kind === 'postgres' && findBinaries();
  const binary = folder ? join(folder, 'postgres') : kind === 'redis' && findBinary();
  return (binary && /^\D*\S+/.exec(outputOf(binary, '--version'))?.[0]) || '';
}

/** The outermost package within the repository, which includes the other packages of a workspace. */
function projectOf(entry: string): string {
  let project = dirname(entry);
  for (let folder = project; folder !== dirname(folder); folder = dirname(folder)) {
    if (existsSync(join(folder, 'package.json'))) project = folder;
    if (existsSync(join(folder, '.git'))) break;
  }
  return project;
}

function filesIn(path: string): string[] {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (!stats?.isDirectory()) return stats?.isFile() ? [path] : [];
  return readdirSync(path, { withFileTypes: true })
    .filter(
      (entry) =>
        entry.name !== 'node_modules' && !(entry.isDirectory() && entry.name.startsWith('.')),
    )
    .filter((entry) => !entry.isSymbolicLink() || sourceFile.test(entry.name))
    .map(({ name }) => join(path, name))
    .sort()
    .flatMap(filesIn);
}
