/** The counterexample that `check` prints. */
import { isSafety } from '../../checker/config.ts';
import type { CheckedProperty, StatePath } from '../../index.ts';
import type { CheckResponse } from '../arguments/check-request.ts';
import type { CheckDetails } from './check-details.ts';
import { pluralize } from './formatting.ts';
import { inspectionHints } from './inspection-hints.ts';
import { asSentence, table, wrapText } from './layout.ts';

type Counterexample = NonNullable<CheckedProperty['counterexample']>;

/** The longest counterexample that is printed without --story, in lines. */
export const maxShortTraceLines = 22;

export function counterexampleText(
  { result, sampling }: CheckResponse,
  details: CheckDetails,
): readonly string[] {
  const isSampled = result.randomWalks?.violated !== undefined || sampling?.foundBy !== undefined;
  const isShortest = result.order === 'breadth-first' && !isSampled && result.saturated !== true;
  const { io, showsAllSteps, trace, command } = details;
  const property = result.properties.find(
    ({ verdict, counterexample: path }) => verdict === 'violated' && path !== undefined,
  );
  if (property?.counterexample === undefined)
    return trace === undefined
      ? []
      : [
          '\n',
          wrapText(`There is no counterexample, so nothing was written to ${trace}.`, io.width),
        ];
  const lines = counterexampleLines(property, details);
  const steps =
    'header' in property.counterexample
      ? property.counterexample.decisions.length
      : property.counterexample.steps.length;
  const hasStory = details.story !== undefined;
  const visible =
    hasStory || showsAllSteps || lines.length <= maxShortTraceLines ? lines : elideMiddle(lines);
  const parts = [
    '\n',
    wrapText(
      `${isShortest && (result.complete || isSafety(property.kind)) ? 'Shortest counterexample' : 'Counterexample'} for ${property.name} (${pluralize(steps, 'step')}):`,
      io.width,
    ),
    `${visible.join('\n')}\n`,
    ...(hasStory ? [] : lassoText(property.counterexample, steps, io.width)),
  ];
  if ('header' in property.counterexample)
    parts.push('\n', inspectionHints({ file: trace, command }, io));
  if (visible !== lines || details.story?.isShortened === true)
    parts.push(wrapText(`Full story: ${command} --story`, io.width, 0, 2));
  return parts;
}

/** Says which steps repeat forever in a liveness counterexample, which is a lasso: a path followed by a cycle. */
function lassoText(path: Counterexample, steps: number, width: number): readonly string[] {
  const cycleStart = 'header' in path ? path.header.loopsFrom : path.loopsFrom;
  // There is no cycle to report if the execution stops, or if only time advances after its last step.
  if (cycleStart === undefined || cycleStart >= steps) return [];
  const cycle =
    cycleStart + 1 === steps
      ? `step ${steps} repeats`
      : `steps ${cycleStart + 1} to ${steps} repeat`;
  return [wrapText(`From here on ${cycle} forever.`, width)];
}

/** Keeps the first lines and the last ones, which show how the trace ends. */
function elideMiddle(lines: readonly string[]): readonly string[] {
  const tailLines = 6;
  const omittedCount = lines.length - maxShortTraceLines + 1;
  return [
    ...lines.slice(0, maxShortTraceLines - tailLines - 1),
    `  ... ${omittedCount} more lines ...`,
    ...lines.slice(-tailLines),
  ];
}

function counterexampleLines(
  { name, counterexample: path }: CheckedProperty,
  { story, system, io: { width } }: CheckDetails,
): readonly string[] {
  if (story !== undefined) return story.text.trimEnd().split('\n');
  if (path === undefined || 'header' in path) return [];
  if (system.kind !== 'transition-system' || system.describe === undefined)
    return statePathLines(path, width);
  const { initial, steps } = path;
  const { describe, properties } = system;
  const description = properties.find((property) => property.name === name)?.description;
  const lines = [
    wrapText(`At first ${describe(initial)}.`, width),
    '\n',
    ...steps.map(({ label }, index) =>
      wrapText(`${`${index + 1}.`.padStart(6)}  ${asSentence(label)}.`, width, 0, 8),
    ),
    '\n',
    wrapText(`In the end ${describe(steps.at(-1)?.state ?? initial)}.`, width),
    wrapText(`This path violates ${name}.`, width),
    description === undefined ? '' : wrapText(`${name} says: ${description}`, width),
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
