/** What the name of a test file says: the tiers in which it runs, and whether it gets a process of its own. */
import { readdirSync } from 'node:fs';

const tiers = ['unit', 'slow', 'integration', 'deep'] as const;

export type Tier = (typeof tiers)[number];

const tagsOf = (file: string): string[] =>
  file.slice(file.lastIndexOf('/')).split('.').slice(1, -2);

/** `NAME.slow.integration.test.ts` runs in two tiers, and `NAME.test.ts` in the unit tier. */
export function tiersOf(file: string): Tier[] {
  if (file.startsWith('test/deep/')) return ['deep'];
  const named = tiers.filter((tier) => tagsOf(file).includes(tier));
  return named.length > 0 ? named : ['unit'];
}

/** The test files of a tier, relative to the repository. */
export const filesOfTier = (tier: Tier): string[] =>
  readdirSync(new URL('.', import.meta.url), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.test.ts'))
    .map((name) => `test/${name.replaceAll('\\', '/')}`)
    .filter((file) => tiersOf(file).includes(tier));

/** Other files share their worker's modules, which saves a third of the time. */
export const isIsolated = (file: string): boolean =>
  file.startsWith('test/deep/') || tagsOf(file).includes('isolated');

/** Parts of the name that mean nothing here, such as a misspelt tier. */
export const unknownTagsOf = (file: string): string[] =>
  tagsOf(file).filter((tag) => tag !== 'isolated' && !tiers.some((tier) => tier === tag));
