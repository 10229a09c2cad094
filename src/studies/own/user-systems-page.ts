/** The page that compares the user's systems: faults by system, the checker's verdicts, and example runs. */
import type { RunFile } from '../../model/relation/trace.ts';
import { spaceTimeSvg } from '../../reports/diagrams/space-time.ts';
import { formatCount } from '../../reports/page/cells.ts';
import {
  type Block,
  code,
  details,
  figure,
  heading,
  link,
  paragraph,
  picture,
  storyOf,
  type Text,
  table,
  withTone,
} from '../../reports/page/document.ts';
import { openInExplorer } from '../../reports/page/explorer-link.ts';
import { htmlOf } from '../../reports/page/html.ts';
import { shellCommand } from '../../reports/page/shell-command.ts';
import { commandLine } from '../../reports/page/study-page.ts';
import type { Told } from '../../reports/story/story.ts';
import { runFileOf } from '../../simulator/replay/run-file.ts';
import {
  type CheckWithCounterexample,
  cellSummary,
  cellVerdict,
  type FaultCellWithRun,
  presetDescription,
} from './user-systems.ts';

export interface UserSystemsPageData {
  readonly systems: readonly string[];
  readonly cells: readonly FaultCellWithRun[];
  readonly checks: readonly CheckWithCounterexample[];
  readonly command: string;
  /** The systems whose explorer pages are written next to this one. */
  readonly explored: readonly string[];
}

/** The page as one HTML document; the same data give the same bytes. */
export function userSystemsPage({
  systems,
  cells,
  checks,
  command,
  explored,
}: UserSystemsPageData): string {
  const faults = [...new Set(cells.map(({ preset }) => preset))];
  const anchorOf = ({ system, preset }: FaultCellWithRun): string =>
    `${preset}-${systems.indexOf(system) + 1}`;
  const cellText = (preset: string, system: string): Text => {
    const faultCell = cells.find((cell) => cell.preset === preset && cell.system === system);
    if (faultCell === undefined) return '–';
    return link(
      `#${anchorOf(faultCell)}`,
      withTone(cellVerdict(faultCell), cellSummary(faultCell)),
    );
  };
  return htmlOf({
    title: `${systems.join(', ')} under faults`,
    blocks: [
      paragraph(
        'Each system was run with the same seeds under the same kinds of faults, aimed at its own requests, in addition to any of its default scenario. A cell links to one of its runs.',
        'lead',
      ),
      table(
        'Systems by faults',
        faults,
        [
          { head: 'faults', cell: presetDescription },
          ...systems.map((system) => ({
            head: system,
            cell: (preset: string) => cellText(preset, system),
          })),
        ],
        { isWide: systems.length > 2 },
      ),
      heading('The checker'),
      paragraph(
        'A run shows what can happen. Only the checker shows that something cannot happen.',
      ),
      ...checks.flatMap((check) => checkBlocks(check, explored)),
      heading('Runs'),
      ...cells.map((cell) => ({
        ...details(
          `${cell.system}, ${presetDescription(cell.preset)}: ${cellSummary(cell)}`,
          runBlocks(cell, explored),
        ),
        id: anchorOf(cell),
      })),
    ],
    footer: ['Written by ', code(command), '. The same command reproduces it byte for byte.'],
  });
}

function checkBlocks(
  check: CheckWithCounterexample,
  explored: readonly string[],
): readonly Block[] {
  const { system, distinct, complete, scope, bounds, properties, counterexample } = check;
  return [
    heading(system, 3),
    paragraph(
      `${formatCount(distinct)} states${complete ? '' : ', not all'}${bounds === undefined ? '' : `, with ${bounds}`}; scope: ${scope}`,
      'note',
    ),
    table(`Properties of ${system}`, properties, [
      { head: 'property', cell: ({ name }) => name },
      { head: 'verdict', cell: ({ verdict }) => withTone(verdict, verdict) },
    ]),
    ...(counterexample === undefined
      ? []
      : diagram(counterexample.replayed, [
          `A run that violates ${counterexample.of}. Made by `,
          commandLine(shellCommand(['check', system])),
          '.',
          openInExplorer(withSystemName(counterexample.file, system), explored),
        ])),
  ];
}

function runBlocks({ system, preset, seed, shown }: FaultCellWithRun, explored: readonly string[]) {
  const faults = preset === 'none' ? '' : ` --faults ${preset}`;
  return diagram(shown, [
    `Seed ${seed}. Made by `,
    commandLine(`${shellCommand(['run', system, '--seed', seed])}${faults} --story`),
    '.',
    openInExplorer(withSystemName(runFileOf(shown), system), explored),
  ]);
}

/** The run file, with the system named as the user specified it. */
function withSystemName(file: RunFile, system: string): RunFile {
  return { ...file, header: { ...file.header, system } };
}

function diagram(run: Told, caption: Text): readonly Block[] {
  return [
    figure([picture(spaceTimeSvg(run), 'Sequence diagram')], caption),
    details('The same run as text', [storyOf(run)]),
  ];
}
