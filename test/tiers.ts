/** The tier of a test file, which its name gives, and the files that each command runs. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { isolatedFiles } from './isolated-files.ts';
import { outsideCi } from './release-list.ts';

export type Tier = 'quick' | 'integration' | 'deep';

/** `NAME.test.ts` is in the quick tier, which `npm test` runs. */
export const tierOf = (file: string): Tier =>
  (['integration', 'deep'] as const).find((tier) => file.endsWith(`.${tier}.test.ts`)) ?? 'quick';

/** The files whose name has one of the tiers, relative to the repository. */
export const filesNamed = (...tiers: Tier[]): string[] =>
  readdirSync(new URL('.', import.meta.url), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.test.ts'))
    .map((name) => `test/${name.replaceAll('\\', '/')}`)
    .filter((file) => tiers.includes(tierOf(file)));

/** The files that a tier runs. For `deep` they are the release list, which also repeats those with a deep size. */
export const filesOfTier = (tier: Tier): string[] =>
  tier === 'deep'
    ? filesNamed('quick', 'integration', 'deep').filter(
        (file) => tierOf(file) === 'deep' || outsideCi.includes(file) || hasDeepSize(file),
      )
    : filesNamed(tier).filter((file) => !outsideCi.includes(file));

/**
 * Other files share their worker's modules, which saves a third of the time. The threads of real
 * services last as long as their process, which cannot hold those of all tests.
 */
export const isIsolated = (file: string): boolean =>
  file.startsWith('test/deep/') ||
  (file.startsWith('test/real-services/') && tierOf(file) !== 'quick') ||
  isolatedFiles.includes(file);

/** The files that assert a property with fast-check, or take their seeds from seeds.ts. */
export const soakFiles = (): string[] =>
  filesNamed('quick', 'integration').filter((file) => uses(file, /\bfc\.assert\(|\bsoakSeeds?\(/));

/** The files whose path contains one of the filters, or all without a filter. Exits if a filter matches nothing. */
export function matching(files: readonly string[], filters: readonly string[]): string[] {
  const unknown = filters.find((filter) => !files.some((file) => file.includes(filter)));
  if (unknown !== undefined) {
    console.error(
      `No file of this tier matches "${unknown}"; give a part of a path, such as raft.`,
    );
    process.exit(2);
  }
  return files.filter(
    (file) => filters.length === 0 || filters.some((part) => file.includes(part)),
  );
}

const hasDeepSize = (file: string): boolean =>
  uses(file, /^import \{[^}]*deep[^}]*\} from '.*\/sizes\.ts'/im);

/** Whether the pattern occurs in the file, or in a test helper that it imports. */
function uses(file: string, pattern: RegExp): boolean {
  const folder = new URL('.', import.meta.url).href;
  const urls = new Set([new URL(`../${file}`, folder).href]);
  for (const url of urls) {
    const text = readFileSync(new URL(url), 'utf8');
    if (pattern.test(text)) return true;
    for (const [, path = ''] of text.matchAll(/^import \{[^}]*\} from '(\..*)'/gm)) {
      const target = new URL(path, url);
      if (target.href.startsWith(folder) && existsSync(target)) urls.add(target.href);
    }
  }
  return false;
}
