/** The drafts that the editor keeps in the browser. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { loadDraft, saveDraft } from '../../notebooks/editor/draft.ts';

test("a draft of release 0.5.0 opens in both places, and the playground's reset leaves it to the lesson", () => {
  const items = new Map([['counterpoint:editor:a.ts', '{"source":"old"}']]);
  vi.stubGlobal('localStorage', {
    getItem: (key: string) => items.get(key) ?? null,
    setItem: (key: string, text: string) => items.set(key, text),
  });
  onTestFinished(() => void vi.unstubAllGlobals());
  const sources = () => [
    loadDraft('a.ts', 'lesson').source,
    loadDraft('a.ts', 'playground').source,
  ];
  expect(sources()).toEqual(['old', 'old']);
  saveDraft('a.ts', 'playground', {});
  expect(sources()).toEqual(['old', undefined]);
});
