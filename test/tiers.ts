/** The tier of a test file, which its name gives, and the files that each command runs. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { isolatedFiles } from './isolated-files.ts';

export type Tier = 'quick' | 'integration' | 'deep';

/** `NAME.test.ts` is in the quick tier, which `npm test` runs. */
export const tierOf = (file: string): Tier =>
  (['integration', 'deep'] as const).find((tier) => file.endsWith(`.${tier}.test.ts`)) ?? 'quick';

/** The test files of a tier, relative to the repository. The deep tier also repeats those with a deep size. */
export const filesOfTier = (tier: Tier): string[] =>
  readdirSync(new URL('.', import.meta.url), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.test.ts'))
    .map((name) => `test/${name.replaceAll('\\', '/')}`)
    .filter((file) => tierOf(file) === tier || (tier === 'deep' && hasDeepSize(file)));

/**
 * Other files share their worker's modules, which saves a third of the time. The threads of real
 * services last as long as their process, which cannot hold those of all tests.
 */
export const isIsolated = (file: string): boolean =>
  file.startsWith('test/deep/') ||
  (file.startsWith('test/real-services/') && tierOf(file) !== 'quick') ||
  isolatedFiles.includes(file);

/** Whether the file, or a test helper that it imports, uses a deep size of sizes.ts. */
function hasDeepSize(file: string): boolean {
  const folder = new URL('.', import.meta.url).href;
  const urls = new Set([new URL(`../${file}`, folder).href]);
  for (const url of urls) {
    const imports = readFileSync(new URL(url), 'utf8').matchAll(
      /^import \{([^}]*)\} from '(\..*)'/gm,
    );
    for (const [, names = '', path = ''] of imports) {
      const target = new URL(path, url);
      if (target.href === `${folder}sizes.ts` && /deep/i.test(names)) return true;
      if (target.href.startsWith(folder) && existsSync(target)) urls.add(target.href);
    }
  }
  return false;
}
