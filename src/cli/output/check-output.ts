/** What `check` prints: the verdict with its scope, the properties, the counterexample. */
import {
  type AnySystem,
  type AnyTransitionSystem,
  type CheckedProperty,
  type CheckResult,
  instantiate,
  type StatePath,
} from '../../index.ts';
import { listed } from '../../model/data/listed.ts';
import { parameterValues } from '../../model/data/parameters.ts';
import type { AlsoChecked, Answer } from '../arguments/question.ts';
import { type Confirmation, describeConfirmation } from '../commands/confirm.ts';
import type { Io } from '../io.ts';
import type { CounterexampleStory } from './counterexample-story.ts';
import { otherCounterexamples } from './counterexamples.ts';
import { asSentence, paint, paintVerdict, table, wrapped } from './layout.ts';
import { propertyTable } from './property-table.ts';
import { isUnanswered, smallerQuestion } from './smaller-question.ts';
import { steppingText } from './stepping.ts';
import { unheardWarning } from './unheard.ts';
import {
  boundsWords,
  checkVerdictWords,
  counted,
  countsWords,
  grouped,
  settings,
  stopWords,
} from './words.ts';

/**
 * The contract of `check --json`, beside it `reduced`, `notAsked` and, where they matter, `symmetry`, `order`,
 * `outside`, `merged`, `omission`, `growth`, `lostContexts`, `unheard`, `fairness`,
 * `confirmation`, `saved`, `alsoChecked`, `keyOrder`, `assumptions`, `randomWalks`.
 */
export function checkJson(
  { result, seconds, isSaved, alsoChecked }: Answer,
  confirmation?: Confirmation,
) {
  const { system, parameters, timing, scope, verdict, complete, distinct, generated } = result;
  const { depth, properties, reduced, order, notAsked, fairness, outside, merged, omission } =
    result;
  const { symmetry, growth, lostContexts, unheard, keyOrder, assumptions, randomWalks } = result;
  return {
    system,
    parameters,
    timing: timing ?? null,
    scope: scope ?? null,
    verdict,
    complete,
    distinct,
    generated,
    depth,
    properties,
    seconds,
    reduced,
    notAsked,
    ...(symmetry === undefined ? {} : { symmetry }),
    ...(outside === 0 ? {} : { outside }),
    ...(merged ? { merged } : {}),
    ...(order === 'breadth-first' ? {} : { order }),
    ...(omission === undefined ? {} : { omission }),
    ...(growth === undefined ? {} : { growth }),
    ...(lostContexts === undefined ? {} : { lostContexts }),
    ...(unheard === undefined ? {} : { unheard }),
    ...(fairness === undefined ? {} : { fairness }),
    ...(keyOrder === undefined ? {} : { keyOrder }),
    ...(assumptions === undefined ? {} : { assumptions }),
    ...(randomWalks === undefined ? {} : { randomWalks }),
    ...(confirmation === undefined ? {} : { confirmation }),
    ...(isSaved === true ? { saved: true } : {}),
    ...(alsoChecked === undefined ? {} : { alsoChecked }),
  };
}

type Counterexample = NonNullable<CheckedProperty['counterexample']>;

export interface CheckDetails {
  /** The system as it was named. */
  readonly typed: string;
  readonly command: string;
  readonly story: CounterexampleStory | undefined;
  /** What was checked; an abstract system can have words for its states. */
  readonly system: AnySystem | AnyTransitionSystem;
  /** Print every step. */
  readonly isWhole: boolean;
  /** Where a counterexample was written, if there was one. */
  readonly trace: string | undefined;
  /** The file from which the same command goes on, if the check ended early. */
  readonly saved: string | undefined;
  /** Whether the question can be asked with several counterexamples instead. */
  readonly canGoOn: boolean;
  /** What another tool says of the same. */
  readonly confirmation: Confirmation | undefined;
  readonly io: Io;
}

function savedNote({ saved, io }: CheckDetails): readonly string[] {
  if (saved === undefined) return [];
  return ['\n', wrapped(`Saved in ${saved}: run the same command again to resume.`, io.width)];
}

export function checkText(
  { result, seconds, stop, alsoChecked = [] }: Answer,
  details: CheckDetails,
): string {
  const { command, io } = details;
  const { width, hasColour } = io;
  const verdict = checkVerdictWords(result, stop === undefined ? undefined : stopWords[stop]);
  return [
    wrapped(paintVerdict(result.verdict, verdict, hasColour), width),
    '\n',
    `${paint('dim', command, hasColour)}\n`,
    wrapped(systemWords(result, details.system), width, 0, 2),
    wrapped(
      `${countsWords(result)}, ${seconds} s${symmetryWords(result)}${reducedWords(result)}${outsideWords(result)}${omissionWords(result)}${keyOrderWords(result)}`,
      width,
    ),
    ...alsoChecked.map((one) => wrapped(alsoCheckedWords(one), width)),
    '\n',
    propertyTable(result.properties, io),
    ...openNote(result, details),
    ...samplingNote(result, details),
    ...randomWalkNote(result, width),
    ...lostContextsWarning(result, width),
    unheardWarning(result.unheard, width),
    ...growthNote(result, width),
    smallerQuestion(result, details, io),
    ...mergedNote(result, width),
    ...notAsked(result, width),
    ...confirmationNote(details),
    ...savedNote(details),
    ...counterexample(result, details),
    ...otherCounterexamples(result, details),
  ].join('');
}

/** A system with more parameters than these is printed with only those that differ from their defaults. */
const maxListedParameters = 4;

function systemWords(
  { system: name, parameters }: CheckResult,
  system: CheckDetails['system'],
): string {
  const all = Object.entries(parameters);
  if (all.length <= maxListedParameters)
    return all.length === 0 ? name : `${name}, ${settings(parameters)}`;
  const defaults =
    system.kind === 'transition-system'
      ? parameterValues(system.parameters ?? {}, {}, name)
      : instantiate(system).parameters;
  const changed = all.filter(([key, value]) => value !== defaults[key]);
  if (changed.length === 0) return `${name}, default parameters`;
  const rest = changed.length < all.length ? ', otherwise default parameters' : '';
  return `${name}, ${settings(Object.fromEntries(changed))}${rest}`;
}

function alsoCheckedWords({ parameters, verdict, distinct }: AlsoChecked): string {
  return `Also checked with ${settings(parameters)}: ${verdict}, ${counted(distinct, 'state')}`;
}

/** The search ends with the first violation, and may not have answered the rest of the question. */
function openNote(
  { verdict, complete, properties }: CheckResult,
  { canGoOn, io }: CheckDetails,
): readonly string[] {
  const open = properties.filter((one) => one.verdict === 'unknown').length;
  if (verdict !== 'violated' || complete || open === 0 || !canGoOn) return [];
  const rest = open === 1 ? 'the property that is' : 'the properties that are';
  const how = `To check ${rest} still unknown, fix this violation first, or add --counterexamples 2.`;
  return ['\n', wrapped(how, io.width)];
}

function keyOrderWords({ keyOrder }: CheckResult): string {
  return keyOrder === 'exact' ? '; states that differ in key order were counted separately' : '';
}

function samplingNote(
  { keyOrder, verdict, symmetry }: CheckResult,
  { io }: CheckDetails,
): readonly string[] {
  if (keyOrder !== 'sampled' || verdict !== 'holds') return [];
  const option = `add --exact-key-order${symmetry === undefined ? '' : ' and leave out --symmetry'}`;
  return [
    '\n',
    wrapped(`To check every key order, ${option}. That can take many more states.`, io.width),
  ];
}

function randomWalkNote({ randomWalks, keyOrder }: CheckResult, width: number): readonly string[] {
  if (randomWalks?.violated === undefined) return [];
  const cause = {
    exact: 'The search ran out of budget before it got there.',
    sampled:
      'The search missed it, probably because it depends on key order: --exact-key-order shows that.',
    none: 'The search missed it. Either the system depends on something outside its state, or this is a bug in Counterpoint: please report it.',
  }[keyOrder ?? 'none'];
  return [
    '\n',
    wrapped(`A random walk after the search violated ${randomWalks.violated}. ${cause}`, width),
  ];
}

function symmetryWords({ symmetry }: CheckResult): string {
  if (symmetry === undefined) return '';
  if (symmetry.length === 0) return '; no symmetric nodes';
  const sets = symmetry.map(listed);
  return `; symmetry reduction over ${sets.join(', and over ')}`;
}

function reducedWords({ reduced }: CheckResult): string {
  return reduced ? '; redundant transitions skipped' : '';
}

function outsideWords({ outside, bounds }: CheckResult): string {
  if (outside === 0) return '';
  const steps = outside === 1 ? '1 step' : `${grouped(outside)} steps`;
  return `; ${steps} led out of ${boundsWords(bounds)}, and the states beyond were not checked`;
}

function omissionWords({ omission }: CheckResult): string {
  if (omission === undefined) return '';
  const odds = omission.toExponential(0);
  return `; 64-bit fingerprints: the probability that a collision hid a state is ${odds}`;
}

function growthNote({ verdict, growth }: CheckResult, width: number): readonly string[] {
  if (verdict !== 'unknown' || growth === undefined) return [];
  const { value, from, to } = growth;
  return [
    '\n',
    wrapped(
      `${value} rose from ${from} to ${grouped(to)} and may grow without end; bound it in the machine, or by a \`constraint\` of the system.`,
      width,
    ),
  ];
}

function lostContextsWarning({ lostContexts = [] }: CheckResult, width: number): readonly string[] {
  return lostContexts.flatMap(({ property, process }) => [
    '\n',
    wrapped(
      `Warning: ${property} reads the context of ${process}, and a crash erases it: ${process} has no recover. So it does not see what ${process} did before the crash. Read durable data instead: records('${process}'), or marks that the system observes.`,
      width,
    ),
  ]);
}

function mergedNote(result: CheckResult, width: number): readonly string[] {
  const { merged, scope } = result;
  // More copies are no advice where the budget was too small already.
  if (!merged || scope === undefined || isUnanswered(result)) return [];
  const { copies } = scope;
  return [
    '\n',
    wrapped(
      `A message was dropped where ${copies === 1 ? 'an equal one was' : `${copies} equal ones were`} already in flight (copies <= ${copies}). If it matters how many arrive, use --scope copies=${copies + 1}.`,
      width,
    ),
  ];
}

function notAsked({ notAsked: names }: CheckResult, width: number): readonly string[] {
  if (names.length === 0) return [];
  return [
    '\n',
    wrapped(
      `Skipped, because they are claimed only under another timing or without faults: ${names.join(', ')}.`,
      width,
    ),
  ];
}

function confirmationNote({ confirmation, io }: CheckDetails): readonly string[] {
  if (confirmation === undefined) return [];
  return ['\n', wrapped(describeConfirmation(confirmation), io.width)];
}

/** The longest counterexample that is printed unasked, in lines. */
export const shortStory = 22;

function counterexample(result: CheckResult, details: CheckDetails): readonly string[] {
  const { io, isWhole, trace, command } = details;
  const property = result.properties.find(
    ({ verdict, counterexample: path }) => verdict === 'violated' && path !== undefined,
  );
  if (property?.counterexample === undefined)
    return trace === undefined
      ? []
      : [
          '\n',
          wrapped(`There is no counterexample, so nothing was written to ${trace}.`, io.width),
        ];
  const lines = linesOf(property, details);
  const steps =
    'header' in property.counterexample
      ? property.counterexample.decisions.length
      : property.counterexample.steps.length;
  const isTold = details.story !== undefined;
  const shown = isTold || isWhole || lines.length <= shortStory ? lines : shortened(lines);
  const parts = [
    '\n',
    wrapped(
      `${result.order === 'depth-first' || result.randomWalks?.violated !== undefined ? 'A way' : 'A shortest way'} to violate ${property.name} (${counted(steps, 'step')}):`,
      io.width,
    ),
    `${shown.join('\n')}\n`,
    ...(isTold ? [] : loop(property.counterexample, steps, io.width)),
  ];
  if ('header' in property.counterexample)
    parts.push('\n', steppingText({ file: trace, command }, io));
  if (shown !== lines || details.story?.isShortened === true)
    parts.push(wrapped(`Full story: ${command} --story`, io.width, 0, 2));
  return parts;
}

/** An execution that violates by never ending is a way and a cycle. */
function loop(path: Counterexample, steps: number, width: number): readonly string[] {
  const from = 'header' in path ? path.header.loopsFrom : path.loopsFrom;
  // One that stops, or in which only time goes on, repeats no step.
  if (from === undefined || from >= steps) return [];
  const cycle =
    from + 1 === steps ? `step ${steps} repeats` : `steps ${from + 1} to ${steps} repeat`;
  return [wrapped(`From here on ${cycle} forever.`, width)];
}

/** The first lines and the last, where a story says how it ends. */
function shortened(lines: readonly string[]): readonly string[] {
  const ending = 6;
  const left = lines.length - shortStory + 1;
  return [
    ...lines.slice(0, shortStory - ending - 1),
    `  ... ${left} more lines ...`,
    ...lines.slice(-ending),
  ];
}

function linesOf(
  { name, counterexample: path }: CheckedProperty,
  { story, system, io: { width } }: CheckDetails,
): readonly string[] {
  if (story !== undefined) return story.text.trimEnd().split('\n');
  if (path === undefined || 'header' in path) return [];
  if (system.kind !== 'transition-system' || system.describe === undefined)
    return statePathLines(path, width);
  const { initial, steps } = path;
  const { describe, properties } = system;
  const description = properties.find((one) => one.name === name)?.description;
  const told = [
    wrapped(`At first ${describe(initial)}.`, width),
    '\n',
    ...steps.map(({ label }, index) =>
      wrapped(`${`${index + 1}.`.padStart(6)}  ${asSentence(label)}.`, width, 0, 8),
    ),
    '\n',
    wrapped(`In the end ${describe(steps.at(-1)?.state ?? initial)}.`, width),
    wrapped(`This path violates ${name}.`, width),
    description === undefined ? '' : wrapped(`${name} says: ${description}`, width),
  ];
  return told.join('').trimEnd().split('\n');
}

function statePathLines({ initial, steps }: StatePath, width: number): readonly string[] {
  const rows = [
    ['', 'at first', JSON.stringify(initial)],
    ...steps.map(({ label, state }, index) => [`${index + 1}.`, label, JSON.stringify(state)]),
  ];
  return table(undefined, rows, { width, hasColour: false }).trimEnd().split('\n');
}
