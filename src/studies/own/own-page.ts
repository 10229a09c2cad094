/** The page that compares systems of the user: faults by system, the verdicts of the checker, and runs to look at. */

import type { RunFile } from '../../model/relation/trace.ts';
import { spaceTimeSvg } from '../../reports/diagrams/space-time.ts';
import { calledAs } from '../../reports/page/called-as.ts';
import { grouped } from '../../reports/page/cells.ts';
import { stepThrough } from '../../reports/page/explorer-link.ts';
import { element, escaped } from '../../reports/page/markup.ts';
import {
  code,
  details,
  figure,
  page,
  paragraph,
  scrolling,
  storyMarkup,
  table,
} from '../../reports/page/page.ts';
import { shellCommand } from '../../reports/page/shell-command.ts';
import type { Told } from '../../reports/story/story.ts';
import { runFileOf } from '../../simulator/run-file.ts';
import { cellWords, presetWords, type ShownCheck, type ShownFaultCell } from './own-systems.ts';

export interface OwnPageData {
  readonly systems: readonly string[];
  readonly cells: readonly ShownFaultCell[];
  readonly checks: readonly ShownCheck[];
  readonly command: string;
  /** The systems whose pages of the explorer are written beside this one. */
  readonly explored: readonly string[];
}

/** The page as one HTML document; the same data give the same bytes. */
export function ownPage({ systems, cells, checks, command, explored }: OwnPageData): string {
  const title = `${systems.join(', ')} under faults`;
  const faults = [...new Set(cells.map(({ preset }) => preset))];
  const anchorOf = ({ system, preset }: ShownFaultCell): string =>
    `${preset}-${systems.indexOf(system) + 1}`;
  const cellOf = (preset: string, system: string): string => {
    const one = cells.find((cell) => cell.preset === preset && cell.system === system);
    if (one === undefined) return '–';
    const verdict = one.violated > 0 ? 'violated' : 'holds';
    return element('a', { href: `#${anchorOf(one)}`, class: verdict }, escaped(cellWords(one)));
  };
  return page(
    `${title}: Counterpoint`,
    [
      `<h1>${escaped(title)}</h1>`,
      paragraph(
        'Each system was run with the same seeds under the same faults. A cell links to one of its runs.',
        'lead',
      ),
      scrolling(
        table(
          faults,
          [
            { head: 'faults', cell: (preset) => escaped(presetWords(preset)) },
            ...systems.map((system) => ({
              head: system,
              cell: (preset: string) => cellOf(preset, system),
            })),
          ],
          systems.length > 2,
        ),
        'Systems by faults',
      ),
      '<h2>The checker</h2>',
      paragraph(
        'A run shows what can happen. Only the checker shows that something cannot happen.',
      ),
      ...checks.map((one) => checkPart(one, explored)),
      '<h2>Runs</h2>',
      ...cells.map(
        (cell) =>
          `<details><summary>${escaped(`${cell.system}, ${presetWords(cell.preset)}: ${cellWords(cell)}`)}</summary><div id="${anchorOf(cell)}">${runPart(cell, explored)}</div></details>`,
      ),
      `<footer><p>Written by ${code(command)}. The same command writes the same bytes again.</p></footer>`,
    ].join('\n'),
  );
}

function checkPart(one: ShownCheck, explored: readonly string[]): string {
  const rows = table(one.properties, [
    { head: 'property', cell: ({ name }) => escaped(name) },
    { head: 'verdict', cell: ({ verdict }) => element('span', { class: verdict }, verdict) },
  ]);
  const asked = `${grouped(one.distinct)} states${one.complete ? '' : ', not all'}; scope: ${one.scope}`;
  const { counterexample } = one;
  return [
    `<h3>${escaped(one.system)}</h3>`,
    paragraph(escaped(asked), 'note'),
    rows,
    counterexample === undefined
      ? ''
      : drawn(
          counterexample.told,
          `The shortest run that violates ${escaped(counterexample.of)}. Made by ${code(`${calledAs} ${shellCommand(['check', one.system])}`)}.${stepThrough(named(counterexample.file, one.system), explored)}`,
        ),
  ].join('');
}

function runPart(
  { system, preset, seed, shown }: ShownFaultCell,
  explored: readonly string[],
): string {
  const faults = preset === 'none' ? '' : ` --faults ${preset}`;
  return drawn(
    shown,
    `Seed ${escaped(seed)}. Made by ${code(`${calledAs} ${shellCommand(['run', system, '--seed', seed])}${faults} --story`)}.${stepThrough(named(runFileOf(shown), system), explored)}`,
  );
}

/** The run of a system as the page calls it. */
function named(file: RunFile, system: string): RunFile {
  return { ...file, header: { ...file.header, system } };
}

function drawn(told: Told, caption: string): string {
  return [
    figure(scrolling(spaceTimeSvg(told), 'Space-time diagram'), caption),
    details('The same as a story', storyMarkup(told)),
  ].join('');
}
