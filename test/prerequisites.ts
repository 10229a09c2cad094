/**
 * External tools and third-party data that some tests need: `test.runIf(hasTool('spin'))(...)`. Without them the
 * test is reported as skipped. With CI=true it fails instead, unless it needs `../shared` and that whole folder is absent.
 */
import { spawnSync } from 'node:child_process';
import { appendFileSync, existsSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { findChromium } from '../scripts/find-chromium.mjs';
import { findBinaries } from '../src/real-services/postgres/server.ts';
import { findBinary } from '../src/real-services/redis/server.ts';
import { hasSharedFolder, sharedFolder } from './shared-folder.ts';

export const chromiumPath = findChromium();

/** Where .ci/run installs Temporal's worker, client and CLI. They are too large for every user's `npm ci`. */
const temporalTools = fileURLToPath(new URL('../.ci/temporal', import.meta.url));
export const temporalPackages = `${temporalTools}/node_modules`;
const localTemporalCli = `${temporalTools}/cli/bin/temporal`;
export const temporalCli = existsSync(localTemporalCli) ? localTemporalCli : 'temporal';

/** Where .ci/run installs the web frameworks that run as real services. */
export const frameworkPackages = fileURLToPath(
  new URL('../.ci/frameworks/node_modules', import.meta.url),
);

/** Where .ci/run installs a major version of Prisma. */
export const prismaPackages = (version: number): string =>
  fileURLToPath(new URL(`../.ci/prisma-${version}/node_modules`, import.meta.url));

/** Where .ci/run installs Mermaid, whose parser reads our diagrams. */
export const mermaidPackage = fileURLToPath(
  new URL('../.ci/mermaid/node_modules/mermaid', import.meta.url),
);

/** Where .ci/install-newest installs the newest PostgreSQL, Redis and Node of conda-forge. */
export const newestPrograms = fileURLToPath(new URL('../.ci/newest/bin', import.meta.url));

const succeeds = (command: string, option: string): boolean =>
  spawnSync(command, [option]).status === 0;

/** Windows allows it only to administrators, or in Developer Mode. A folder can always be linked as a `junction`. */
function canLinkFiles(): boolean {
  const folder = mkdtempSync(join(tmpdir(), 'counterpoint-link-'));
  try {
    symlinkSync(fileURLToPath(import.meta.url), join(folder, 'link'));
    return existsSync(join(folder, 'link'));
  } catch {
    return false;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

const probes = {
  alertmanager: () => succeeds('prometheus-alertmanager', '--version'),
  chromium: () => existsSync(chromiumPath),
  etcd: () => succeeds('etcd', '--version'),
  frameworks: () => existsSync(`${frameworkPackages}/fastify`),
  mermaid: () => existsSync(mermaidPackage),
  'newest-versions': () =>
    ['node', 'postgres', 'redis-server'].every((name) =>
      succeeds(join(newestPrograms, name), '--version'),
    ),
  opossum: () => existsSync(`${frameworkPackages}/opossum`),
  pg_dump: () => succeeds('pg_dump', '--version'),
  postgres: () => findBinaries() !== undefined,
  prisma: () => [6, 7].every((version) => existsSync(`${prismaPackages(version)}/prisma`)),
  prometheus: () => succeeds('prometheus', '--version'),
  promtool: () => succeeds('promtool', '--version'),
  python: () => succeeds('python3', '--version'),
  redis: () => findBinary() !== undefined,
  // Spin generates a verifier in C.
  spin: () => succeeds('spin', '-V') && succeeds('gcc', '--version'),
  'symbolic-links': canLinkFiles,
  temporal: () =>
    existsSync(`${temporalPackages}/@temporalio/worker`) && succeeds(temporalCli, '--version'),
};

export function hasTool(name: keyof typeof probes): boolean {
  return requiredInCi(probes[name](), name);
}

/** The path of a file or folder of third-party data, which lives in `shared`, next to the repository. */
export function sharedPath(path: string): string {
  return join(sharedFolder, path);
}

export function hasSharedData(path: string): boolean {
  if (!hasSharedFolder) noteMissing('the third-party data in ../shared');
  return hasSharedFolder && requiredInCi(existsSync(sharedPath(path)), `../shared/${path}`);
}

function requiredInCi(isPresent: boolean, subject: string): boolean {
  if (!isPresent && process.env.CI === 'true')
    throw new Error(`${subject} is missing, and CI must run the tests that need it`);
  if (!isPresent) noteMissing(subject);
  return isPresent;
}

function noteMissing(subject: string): void {
  const file = process.env.TEST_MISSING_FILE;
  if (file !== undefined) appendFileSync(file, `${subject}\n`);
}
