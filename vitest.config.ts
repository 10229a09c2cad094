import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { defineConfig } from 'vitest/config';

// 'counterpoint' means the sources here, so that tests and examples need no build.
// The other three are Vite's own server conditions, which this list replaces.
const conditions = ['counterpoint-source', 'module', 'node', 'development|production'];

const read = (file: string): string => readFileSync(new URL(file, import.meta.url), 'utf8');

const files = readdirSync(new URL('test', import.meta.url), { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.test.ts'))
  .map((name) => `test/${name.replaceAll('\\', '/')}`);

/** The tier is in the name of the file: see CONTRIBUTING.md. */
function tierOf(file: string): string {
  if (file.startsWith('test/deep/')) return 'deep';
  return /\.(slow|integration)\.test\.ts$/.exec(file)?.[1] ?? 'unit';
}

/** The source of the file and of each test helper that it loads. */
function sourcesOf(file: string, seen = new Set<string>()): string[] {
  if (seen.has(file) || !file.startsWith('test/') || !existsSync(new URL(file, import.meta.url)))
    return [];
  seen.add(file);
  const source = read(file);
  const helpers = [...source.matchAll(/^import \{[^}]*\} from '(\.[^']*)'/gm)].flatMap(
    ([, path = '']) => sourcesOf(posix.join(posix.dirname(file), path), seen),
  );
  return [source, ...helpers];
}

/** Whether the file or a helper imports one of these names from test/sizes.ts. */
const importsSize = (file: string, names: RegExp): boolean =>
  sourcesOf(file).some((source) =>
    names.test(/^import \{([^}]*)\} from '\.[^']*\/sizes\.ts'/m.exec(source)?.[1] ?? ''),
  );

const inTier = (tier: string, sizes?: RegExp): string[] =>
  files.filter((file) => {
    const own = tierOf(file);
    return own === tier || (own !== 'deep' && sizes !== undefined && importsSize(file, sizes));
  });

/** The files of each `--mode`, by tier. A file with a reduced size runs again in the tier that has its full size. */
function tiersOf(mode: string): Record<string, string[]> {
  if (mode === 'integration') return { integration: inTier(mode, /\b(isFull|sized|sampled)\b/) };
  if (mode === 'deep') return { deep: inTier(mode, /\bdeepSized\b/) };
  if (mode === 'unit') return { unit: inTier(mode) };
  const quick = { quick: [...inTier('unit'), ...inTier('slow')] };
  // Without a mode, `npx vitest run FILE` finds integration tests too.
  return mode === 'quick' ? quick : { ...quick, integration: inTier('integration') };
}

/**
 * Files share their worker's modules, which saves a third of the time, unless they or their helpers change modules or
 * the process. Temporal's worker does: it installs an `unhandledRejection` listener that throws.
 */
const needsIsolation = (file: string): boolean =>
  /^test\/(deep|explorer|notebooks)\//.test(file) ||
  sourcesOf(file).some((source) =>
    /vi\.(mock|stub)|process\.(on\(|env\.\w+ = )|sdk\.Worker\./.test(source),
  );

const timeoutsMs: Record<string, number> = { integration: 1_800_000, deep: 7_200_000 };

export default defineConfig(({ mode }) => ({
  test: {
    maxWorkers: '100%',
    projects: Object.entries(tiersOf(mode)).flatMap(([tier, tierFiles]) =>
      [false, true].map((isolate) => ({
        resolve: { conditions },
        ssr: { resolve: { conditions } },
        test: {
          name: isolate ? `${tier}, isolated` : tier,
          include: tierFiles.filter((file) => needsIsolation(file) === isolate),
          isolate,
          setupFiles: isolate ? [] : ['test/shared-process.ts'],
          pool: 'forks' as const,
          env: { COUNTERPOINT_TIER: tier },
          testTimeout: timeoutsMs[tier] ?? 180_000,
          hookTimeout: 180_000,
        },
      })),
    ),
  },
}));
