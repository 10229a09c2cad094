/** The explorer in a dialog. It brings the model checker with it, so a lesson loads it on the first click. */
import type { AnySystem, RunFile } from 'counterpoint';
import { mountExplorer } from '../../src/explorer/browser/index.ts';
import { inPage } from '../../src/explorer/in-page.ts';
import { pageHtml } from '../../src/explorer/page.ts';
import { pageStyle } from '../../src/explorer/page-style.ts';

/** The iframe shares the lesson's JavaScript objects, so the explorer steps through the same machines. */
export async function openExplorer(system: AnySystem, file: RunFile): Promise<void> {
  const dialog = document.createElement('dialog');
  dialog.className = 'explorer';
  const close = document.createElement('button');
  close.type = 'button';
  close.textContent = 'Back to the lesson';
  close.addEventListener('click', () => dialog.close());
  const frame = document.createElement('iframe');
  frame.title = `The explorer: ${system.name}`;
  const api = inPage(system, { file, canSearch: false });
  if (api === undefined) return;
  const { version, last } = await api.state();
  await api.dispatch('jump', { version, step: last });
  frame.addEventListener('load', () => {
    if (frame.contentWindow !== null) mountExplorer(frame.contentWindow, api);
  });
  frame.srcdoc = pageHtml(system.name, {
    head: `<style>${pageStyle}</style>`,
    end: '',
  });
  dialog.append(close, frame);
  dialog.addEventListener('close', () => dialog.remove());
  document.body.append(dialog);
  dialog.showModal();
}
