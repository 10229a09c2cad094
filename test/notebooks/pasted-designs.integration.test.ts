/** Every design of the README and the cookbook works when it is pasted over an example of the playground. */
import { describe, expect, test } from 'vitest';
import { runJob } from '../../notebooks/editor/job.ts';
import { defaultSettings, trackPresets } from '../../notebooks/editor/presets.ts';
import type { Action, Example, Settings } from '../../notebooks/editor/protocol.ts';
import { exampleAt, examplePaths, textOf } from '../../notebooks/kit/course.ts';
import { isDeep } from '../sizes.ts';

const examples = examplePaths().map(exampleAt);
const [first] = examples as [Example];
const recipes = examples.filter(({ bugs }) => bugs !== undefined);
const readmeDesigns = ['README.md', 'README.zh.md'].flatMap((file) =>
  [...textOf(file).matchAll(/\]\((docs\/examples\/\S+?\.ts)\)/g)]
    .map(([, path = '']) => ({ file, source: textOf(path) }))
    .filter(({ source }) => source.includes('defineDesign(')),
);

const initialSettings = ({ settings }: Example): Settings => ({ ...defaultSettings, ...settings });

const settingsAfterPaste = (example: Example, source: string, typed: Partial<Settings> = {}) =>
  trackPresets(example, example.source)(source, { ...initialSettings(example), ...typed });

async function verdictOf(action: Action, source: string, typed: Partial<Settings> = {}) {
  const settings = { ...settingsAfterPaste(first, source), ...typed };
  const outcome = await runJob({ action, source, file: first.file, settings }, () => {});
  return 'report' in outcome ? outcome.report.verdict : outcome.message;
}

test('no design inherits the settings of another example', () => {
  expect(Math.min(readmeDesigns.length, recipes.length)).toBeGreaterThan(1);
  for (const example of examples)
    for (const { file, source } of [...readmeDesigns, ...recipes])
      if (file !== example.file)
        expect(settingsAfterPaste(example, source), `${file} over ${example.file}`).toEqual(
          defaultSettings,
        );
});

test('an edit keeps the presets, undoing a paste restores them, and typed settings stay', () => {
  const settingsFor = trackPresets(first, first.source);
  const settings = { ...initialSettings(first), scope: 'crashes=2' };
  expect(settingsFor(first.source.replaceAll('bank', 'payments'), settings)).toEqual(settings);
  const pasted = settingsFor('', settings);
  expect(pasted).toEqual({ ...settings, set: '' });
  expect(settingsFor('// more', settings)).toEqual(settings);
  expect(settingsFor(first.source, pasted)).toEqual(settings);
});

test.each(readmeDesigns)('the design of $file is refuted', async ({ source }) => {
  expect(await verdictOf('check', source)).toBe('violated');
});

/** Only the deep tier checks with faults, which takes several seconds for some designs. */

describe.each(recipes)('$file', ({ source, bugs = [] }) => {
  test('holds in a check and in a run', async () => {
    const scope = isDeep ? '' : 'crashes=0 timeouts=0';
    expect(await verdictOf('check', source, { set: '', scope })).toBe('holds');
    expect(await verdictOf('run', source, { set: '' })).toBe('holds');
  });

  if (isDeep)
    test.each(bugs)('is refuted with $set', async ({ set }) => {
      expect(await verdictOf('check', source, { set })).toBe('violated');
    });
});
