/** The counterexample that `check` prints. */
import { isSafety } from '../../checker/config.ts';
import type { CheckedProperty, CheckResult, StatePath } from '../../index.ts';
import type { CheckResponse } from '../arguments/check-request.ts';
import type { CheckDetails } from './check-details.ts';
import { pluralize } from './formatting.ts';
import { inspectionHints } from './inspection-hints.ts';
import { asSentence, table, wrapText } from './layout.ts';
import { commandsText, failureHeading, sections, type Terminal } from './summary.ts';
import { failureText } from './trace-text.ts';

/** The longest path of a transition system that is printed without --story, in lines. */
const maxShortPathLines = 40;

/** The violated property whose counterexample is printed. */
export function reportedProperty({ properties, calls }: CheckResult): CheckedProperty | undefined {
  const violated = properties.filter(({ verdict }) => verdict === 'violated');
  return (
    violated.find(({ counterexample }) => counterexample !== undefined) ??
    violated[0] ??
    calls?.violatedWithLaterStarts
  );
}

type Details = Pick<CheckDetails, 'explained' | 'system' | 'showsAllSteps' | 'locate'> & {
  readonly io: Terminal;
};

/** The violated property with its counterexample; empty if none is violated. */
export function counterexampleText(
  { result, sampling, fuzzing }: Pick<CheckResponse, 'result' | 'sampling' | 'fuzzing'>,
  details: Details,
): string {
  const property = reportedProperty(result);
  if (property === undefined) return '';
  const { io, explained, system, showsAllSteps, locate } = details;
  const { name, kind, counterexample: path } = property;
  const isSampled =
    (result.randomWalks?.violated ?? sampling?.foundBy ?? fuzzing?.violated) !== undefined;
  const isPartial = isSampled || result.saturated === true || property.foundWithin !== undefined;
  const isShortest = result.order === 'breadth-first' && !isPartial && property.symbolic !== true;
  const title =
    isShortest && ((result.complete && result.symbolic !== true) || isSafety(kind))
      ? 'Shortest counterexample'
      : `Counterexample${property === result.calls?.violatedWithLaterStarts ? ' with a later start' : ''}`;
  if (explained !== undefined) return failureText(explained, { title, locate, showsAllSteps }, io);
  const declared = (system.properties ?? []) as readonly { name: string; description?: string }[];
  const meaning = declared.flatMap((each) => (each.name === name ? (each.description ?? []) : []));
  const heading = failureHeading(name, locate(name), meaning, io);
  if (path === undefined || 'header' in path)
    return sections(
      heading,
      kind === 'reachable' && wrapText('No execution within the bounds reaches it.', io.width),
    );
  const lines = pathLines(path, details);
  const visible = showsAllSteps || lines.length <= maxShortPathLines ? lines : elideMiddle(lines);
  return sections(
    heading,
    `${title} (${pluralize(path.steps.length, 'step')}):\n${visible.join('\n')}`,
    lassoText(path, io.width),
  );
}

/** The commands that repeat the check and open its counterexample. */
export function counterexampleCommands(result: CheckResult, details: CheckDetails): string {
  const { command, trace: file, showsAllSteps, io } = details;
  const path = reportedProperty(result)?.counterexample;
  if (path !== undefined && 'header' in path)
    return inspectionHints({ file, command, showsAllSteps, needsPage: 'schedules' in result }, io);
  const isElided =
    path !== undefined && !showsAllSteps && pathLines(path, details).length > maxShortPathLines;
  return sections(
    file !== undefined &&
      path === undefined &&
      wrapText(`There is no counterexample, so nothing was written to ${file}.`, io.width),
    commandsText(
      [
        ['Reproduce', command],
        ['All steps', isElided && `${command} --story`],
      ],
      io,
    ),
  );
}

/** Says which steps repeat forever in a liveness counterexample, which is a lasso: a path followed by a cycle. */
function lassoText({ loopsFrom, steps: { length } }: StatePath, width: number): string {
  // There is no cycle to report if the execution stops.
  if (loopsFrom === undefined || loopsFrom >= length) return '';
  const cycle =
    loopsFrom + 1 === length
      ? `step ${length} repeats`
      : `steps ${loopsFrom + 1} to ${length} repeat`;
  return wrapText(`From here on ${cycle} forever.`, width);
}

/** Keeps the first lines and the last ones. A transition system does not say which steps depend on which. */
function elideMiddle(lines: readonly string[]): readonly string[] {
  const half = maxShortPathLines / 2;
  return [
    ...lines.slice(0, half),
    `  ... ${lines.length - 2 * half} more lines ...`,
    ...lines.slice(-half),
  ];
}

function pathLines(path: StatePath, { system, io: { width } }: Details): readonly string[] {
  if (system.kind !== 'transition-system' || system.describe === undefined)
    return statePathLines(path, width);
  const { initial, steps } = path;
  const { describe } = system;
  const lines = [
    wrapText(`At first ${describe(initial)}.`, width),
    '\n',
    ...steps.map(({ label }, index) =>
      wrapText(`${`${index + 1}.`.padStart(6)}  ${asSentence(label)}.`, width, 0, 8),
    ),
    '\n',
    wrapText(`In the end ${describe(steps.at(-1)?.state ?? initial)}.`, width),
  ];
  return lines.join('').trimEnd().split('\n');
}

function statePathLines({ initial, steps }: StatePath, width: number): readonly string[] {
  const rows = [
    ['', 'at first', JSON.stringify(initial)],
    ...steps.map(({ label, state }, index) => [`${index + 1}.`, label, JSON.stringify(state)]),
  ];
  return table(undefined, rows, { width, hasColour: false }).trimEnd().split('\n');
}
