/**
 * The script of the explorer page; start with explorer.ts. It has its own tsconfig.json so
 * that the rest of the package is compiled without the DOM's globals.
 */
import type { ExplorerApi } from '../api.ts';
import { bindControls } from './controls.ts';
import { Explorer } from './explorer.ts';

export { httpApi } from './http-api.ts';

/** Attaches the explorer to the markup of `pageHtml` in this window. */
export function mountExplorer(window: Window, api: ExplorerApi): void {
  const explorer = new Explorer(window, api);
  bindControls(window, explorer);
  explorer.load();
}
