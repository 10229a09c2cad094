/** Plays a narrated cluster view of a lesson. */
import type { Page } from 'playwright-core';
import { expect } from 'vitest';
import { pollOptions } from '../../browser.ts';

interface LiveView {
  /** Goes from sentence to sentence until one matches, and returns all of them. Fails if the run ends before. */
  readonly stepTo: (sentence: RegExp) => Promise<string>;
  /** Plays at full speed until the sentence at the end of the run matches. */
  readonly playTo: (sentence: RegExp) => Promise<void>;
  readonly press: (button: string) => Promise<void>;
  /** The state that the drawing shows for the node. */
  readonly stateOf: (node: string) => Promise<string | null>;
  /** The text of the node's panel. */
  readonly panelOf: (node: string) => Promise<string>;
}

const maxSentences = 100;

/** The view announces with `input` that it has reached the next sentence. */
const stepping = (sentence: RegExp): string => `async (view) => {
  const current = () => view.querySelector('.event').textContent.trim();
  const sentences = [current()];
  while (!${sentence}.test(current()) && sentences.length < ${maxSentences}) {
    const paused = new Promise((resolve) => view.getRootNode().host.addEventListener('input', resolve, { once: true }));
    view.querySelector('[aria-label="Next step"]').click();
    await paused;
    sentences.push(current());
  }
  return sentences;
}`;

export function liveView(page: Page, title: string): LiveView {
  const element = page.getByRole('group', { name: title, exact: true });
  const press = (name: string) => element.getByRole('button', { name, exact: true }).last().click();
  return {
    press,
    async stepTo(sentence) {
      const inPage = new Function(`return ${stepping(sentence)}`)() as () => Promise<string[]>;
      const sentences = await element.evaluate(inPage);
      expect(sentences.at(-1), sentences.join('\n')).toMatch(sentence);
      return sentences.join('\n');
    },
    async playTo(sentence) {
      await element.getByLabel('Speed').selectOption('1');
      await press('Play');
      await expect.poll(() => element.locator('.event').innerText(), pollOptions).toMatch(sentence);
    },
    stateOf: (node) => element.locator(`[data-node=${node}]`).getAttribute('data-state'),
    panelOf: (node) => element.locator(`[data-row=${node}]`).innerText(),
  };
}
