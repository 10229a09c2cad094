/** Links from a report to its runs in the explorer, whose pages are in a folder next to the report. */

import type { RunFile } from '../../model/index.ts';
import { link, type Text } from './document.ts';
import { nodeZlib } from './node-modules.ts';
import { serializeForLink } from './run-link.ts';

/** The path of a system's explorer page, as `explore SYSTEM --out` writes it. */
export function explorerFile(system: string): string {
  const name = system.replaceAll(/[^\w.-]+/g, '-');
  if (name === system || /^[\w/-]+$/.test(system)) return `explorer/${name}.html`;
  // The paths of two modules may differ only in the replaced characters, so their FNV-1a hash keeps them apart.
  const hash = new TextEncoder()
    .encode(system)
    .reduce((sum, byte) => Math.imul(sum ^ byte, 0x01000193) >>> 0, 0x811c9dc5);
  return `explorer/${name}-${hash.toString(36)}.html`;
}

/** The address of the system's live cluster view, without the rest of the explorer. */
export const clusterViewAddress = (system: string): string =>
  `${explorerFile(system)}#view=cluster`;

/** The address that opens the run in the explorer. */
export function explorerAddress(file: RunFile): string {
  const run = nodeZlib().deflateRawSync(serializeForLink(file)).toString('base64url');
  return `${explorerFile(file.header.system)}#run=${run}`;
}

/**
 * A sentence that links to the run. Empty unless its system is among `exploredSystems`, which have an explorer page.
 */
export function openInExplorer(file: RunFile, exploredSystems: readonly string[]): Text {
  if (!exploredSystems.includes(file.header.system)) return '';
  return [' ', link(explorerAddress(file), 'Open this run in the explorer'), '.'];
}
