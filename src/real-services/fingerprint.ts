/** A hash of what the nodes run, so that stored results are not taken for those of changed programs. */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { NodeDeclaration } from './nodes.ts';

/** Other data files are left out, since a command may be writing its output to one. */
const sourceFile =
  /\.([cm]?[jt]sx?|sql|prisma|lua|graphql)$|^(package(-lock)?\.json|tsconfig.*\.json|yarn\.lock|pnpm-lock\.yaml|\.env.*)$/;

/** A program can load any file of its project, at any time, so all sources there count. Their location does not. */
export function fingerprintOf(nodes: readonly NodeDeclaration[]): string {
  const hash = createHash('sha256');
  const paths = new Set<string>();
  for (const node of nodes) {
    if (node.kind === 'postgres')
      for (const source of node.schema)
        if ('path' in source) paths.add(source.path);
        else hash.update(source.sql);
    if (node.kind === 'redis') hash.update(node.persistence);
    if (node.kind !== 'program' && node.kind !== 'client') continue;
    hash.update(JSON.stringify({ ...node, entry: basename(node.entry) }));
    paths.add(node.entry).add(projectOf(node.entry));
  }
  for (const file of [...paths].flatMap(sourcesIn))
    hash.update(basename(file)).update(readFileSync(file));
  return hash.digest('hex');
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

function sourcesIn(path: string): string[] {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (!stats?.isDirectory()) return stats?.isFile() ? [path] : [];
  return readdirSync(path, { withFileTypes: true })
    .filter((entry) =>
      entry.isDirectory() ? !/^(\.|node_modules$)/.test(entry.name) : sourceFile.test(entry.name),
    )
    .map(({ name }) => join(path, name))
    .sort()
    .flatMap(sourcesIn);
}
