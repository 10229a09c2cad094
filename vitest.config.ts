import { readdirSync } from 'node:fs';
import { defineConfig } from 'vitest/config';
import { plainExports } from './test/plain-exports.ts';
import { slowestFiles } from './test/slowest-files.ts';
import { isIsolated, type Tier, tiersOf } from './test/tiers.ts';

// 'counterpoint' means the sources here, so that tests and examples need no build.
// The other three are Vite's own server conditions, which this list replaces.
const conditions = ['counterpoint-source', 'module', 'node', 'development|production'];

const files = readdirSync(new URL('test', import.meta.url), { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.test.ts'))
  .map((name) => `test/${name.replaceAll('\\', '/')}`);

const inTier = (tier: Tier): string[] => files.filter((file) => tiersOf(file).includes(tier));

/** The files of each `--mode`, under the tier that test/sizes.ts reads. */
function filesOf(mode: string): Record<string, string[]> {
  if (mode === 'unit' || mode === 'integration' || mode === 'deep') return { [mode]: inTier(mode) };
  const quick = [...inTier('unit'), ...inTier('slow')];
  if (mode === 'quick') return { quick };
  // Without a mode, `npx vitest run FILE` finds integration tests too.
  return { quick, integration: inTier('integration').filter((file) => !quick.includes(file)) };
}

const timeoutsMs: Record<string, number> = { integration: 1_800_000, deep: 7_200_000 };

export default defineConfig(({ mode }) => ({
  test: {
    maxWorkers: '100%',
    ...(process.env.CI === 'true' && { reporters: [slowestFiles, 'default'] }),
    projects: Object.entries(filesOf(mode)).flatMap(([tier, tierFiles]) =>
      [false, true].map((isolate) => ({
        plugins: [plainExports],
        resolve: { conditions },
        ssr: { resolve: { conditions } },
        test: {
          name: isolate ? `${tier}, isolated` : tier,
          include: tierFiles.filter((file) => isIsolated(file) === isolate),
          isolate,
          setupFiles: isolate ? [] : ['test/shared-process.ts'],
          // Simulations allocate quickly, and a larger young generation is collected less often.
          execArgv: ['--min-semi-space-size=64', '--max-semi-space-size=64'],
          pool: 'forks' as const,
          env: { COUNTERPOINT_TIER: tier },
          testTimeout: timeoutsMs[tier] ?? 180_000,
          hookTimeout: 180_000,
        },
      })),
    ),
  },
}));
