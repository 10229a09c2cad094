/** The name of a test file decides its tiers and isolation, so it must fit what the file and its helpers do. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { areasOf } from '../areas.ts';
import { isIsolated, tiersOf, unknownTagsOf } from '../tiers.ts';
import { filesBelow, type Source, sourceOf } from './sources.ts';

const sources = new Map(filesBelow('test').map((file) => [file, sourceOf(file)]));
const testFiles = [...sources.keys()].filter((file) => file.endsWith('.test.ts'));

/** The file and each test helper that it loads. */
function withHelpers(file: string): Source[] {
  const found = new Set([file]);
  for (const each of found)
    for (const { file: target, isType } of sources.get(each)?.imports ?? [])
      if (target !== undefined && !isType) found.add(target);
  return [...found].flatMap((each) => sources.get(each) ?? []);
}

const importsSize = (file: string, names: RegExp): boolean =>
  withHelpers(file).some(({ text }) =>
    names.test(/^import \{([^}]*)\} from '\.[^']*\/sizes\.ts'/m.exec(text)?.[1] ?? ''),
  );

test('a name lists its tiers, and one without any is a unit test', () => {
  expect(tiersOf('test/a.b/x.test.ts')).toEqual(['unit']);
  expect(tiersOf('test/x.isolated.slow.integration.test.ts')).toEqual(['slow', 'integration']);
  expect(tiersOf('test/deep/x.test.ts')).toEqual(['deep']);
  expect(unknownTagsOf('test/x.intergation.test.ts')).toEqual(['intergation']);
  expect(testFiles.filter((file) => unknownTagsOf(file).length > 0)).toEqual([]);
});

test('a file with a reduced size is named for the tier that runs its full size', () => {
  const misnamed = testFiles.filter((file) => {
    const tiers = tiersOf(file);
    if (file.startsWith('test/deep/')) return false;
    if (!tiers.includes('deep') && importsSize(file, /\bdeep(Sized|Sampled)\b/)) return true;
    return !tiers.includes('integration') && importsSize(file, /\b(isFull|sized|sampled)\b/);
  });
  expect(misnamed).toEqual([]);
});

test('a file that changes modules or the process is named isolated', () => {
  // Temporal's worker installs an `unhandledRejection` listener that throws.
  const changesProcess = /vi\.(mock|stub)|process\.(on\(|env\.\w+ = )|sdk\.Worker\./;
  const misnamed = testFiles.filter(
    (file) => !isIsolated(file) && withHelpers(file).some(({ text }) => changesProcess.test(text)),
  );
  expect(misnamed).toEqual([]);
});

test('each integration file belongs to an area, by its folder or its name', () => {
  expect(areasOf('test/cli/alerts.integration.test.ts')).toEqual(['interfaces', 'alerts']);
  expect(areasOf('test/protocols/raft/workflow.integration.test.ts')).toEqual(['protocols']);
  const integration = testFiles.filter((file) => tiersOf(file).includes('integration'));
  expect(integration.filter((file) => areasOf(file).length === 0)).toEqual([]);
});

test('CONTRIBUTING.md lists exactly the files that skip tests without third-party data', () => {
  const readsSharedData = (file: string): boolean =>
    withHelpers(file).some(({ text }) =>
      /^import \{[^}]*\b(hasSharedData|sharedPath)\b/m.test(text),
    );
  const page = readFileSync(new URL('../../CONTRIBUTING.md', import.meta.url), 'utf8');
  const table = /^\| folder \| source .*?\n\n/ms.exec(page)?.[0] ?? '';
  const listed = [...table.matchAll(/`(\w+\/[\w/-]+)`/g)].map(([, name]) => name);
  const names = testFiles.filter(readsSharedData).map((file) => file.slice(5).split('.')[0]);
  expect(listed.sort()).toEqual(names.sort());
});
