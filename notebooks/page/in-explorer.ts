/**
 * Opens the runs of lessons in the explorer. Built-in systems have explorer pages, which the build writes into a folder
 * next to the lessons. Any other system exists only in its lesson, so the lesson opens the explorer in an iframe.
 */
import { type AnySystem, type Run, type RunFile, runFileOf } from 'counterpoint';
import { runLink, type TraceSource } from 'counterpoint/reports';
import { explored } from './explored.ts';

/** Undefined for a replay, and for a run without steps. */
export const fileOf = (source: TraceSource): RunFile | undefined =>
  isRun(source) ? runFileOf(source) : undefined;

const isRun = (source: TraceSource): source is Run =>
  'stateDigest' in source && source.trace.length > 0;

const linkText = 'Step through this run';

/** A link or button that opens the run in the explorer at its last step. */
export function explorerLink(
  file: RunFile | undefined,
  system: AnySystem | undefined,
): HTMLElement | undefined {
  if (file === undefined) return undefined;
  const control = explored.includes(file.header.system)
    ? linkTo(file)
    : system && openButton(system, file);
  if (control === undefined) return undefined;
  const line = document.createElement('p');
  line.className = 'note';
  line.append(control);
  return line;
}

function linkTo(file: RunFile): HTMLElement {
  const { system } = file.header;
  const link = document.createElement('a');
  link.textContent = linkText;
  link.href = `explorer/${system}.html`;
  void runLink(file).then((run) => {
    link.href += `#run=${run}`;
  });
  return link;
}

function openButton(system: AnySystem, file: RunFile): HTMLElement {
  const button = document.createElement('button');
  button.type = 'button';
  button.textContent = linkText;
  button.addEventListener('click', async () => {
    const { openExplorer } = await import('./explorer-dialog.ts');
    await openExplorer(system, file);
  });
  return button;
}
