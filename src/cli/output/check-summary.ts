/** The summary of a check: its verdict, its bounds, and everything that limits a `holds`. */

import type { AnySystem, AnyTransitionSystem, CheckResult } from '../../index.ts';
import { joinWithAnd } from '../../model/data/join-with-and.ts';
import { assumptionsOf, describeUnchecked, limitsOf } from '../../reports/verdict/limits.ts';
import { whyNoBoundedProof } from '../../reports/verdict/no-bounded-proof.ts';
import { describeProtocolBounds } from '../../reports/verdict/protocol-bounds.ts';
import type { CheckResponse } from '../arguments/check-request.ts';
import {
  blindSpots,
  describeDefaultLimits,
  describeDesignBounds,
  processKinds,
} from './design-bounds.ts';
import { stopReasonText } from './endings.ts';
import {
  describeAssumptions,
  describeHolds,
  describeUnknown,
  formatCount,
  formatSettings,
  pluralize,
  scopeOptionOf,
} from './formatting.ts';
import { wrapText } from './layout.ts';
import { describeLargest, describeProved, describeUnproved } from './proved-bounds.ts';
import { schedulesSummary } from './schedules-output.ts';
import { ranOutOfBudget } from './smaller-scope.ts';
import { boundedProofs, proofEntries } from './stages-output.ts';
import { type Entry, summaryText, type Terminal } from './summary.ts';

type Evidence = Pick<
  CheckResponse,
  | 'result'
  | 'stage'
  | 'stages'
  | 'chosenParameters'
  | 'stop'
  | 'omitted'
  | 'sampling'
  | 'fuzzing'
  | 'unchecked'
  | 'memoryLimit'
>;

/** `nextCommands` say what to run after an unfinished check. */
export function checkSummary(
  evidence: Evidence,
  system: AnySystem | AnyTransitionSystem,
  io: Terminal,
  nextCommands?: readonly Entry[],
): string {
  const { schedules, verdict } = evidence.result;
  if (schedules) return schedulesSummary(evidence, schedules, system, io, memoryEntry(evidence));
  const entries = summaryEntries(evidence, system, nextCommands);
  return summaryText(verdict, describeVerdict(evidence), [memoryEntry(evidence), ...entries], io);
}

function memoryEntry({ memoryLimit, result }: Evidence): Entry | undefined {
  if (memoryLimit === undefined || result.verdict !== 'unknown') return undefined;
  const { kind, megabytes } = memoryLimit;
  const source = {
    option: '--max-memory',
    machine: 'this container or machine',
    data: 'ulimit -d',
    heap: `Node's heap; raise it with NODE_OPTIONS=--max-old-space-size=${2 * megabytes}`,
  }[kind];
  return ['Memory', `it came close to the ${formatCount(megabytes)} MB of ${source}`];
}

/** What follows the verdict of a search, in the terminal and in the lessons. */
export function summaryEntries(
  evidence: Evidence,
  system: AnySystem | AnyTransitionSystem,
  nextCommands = proofEntries(boundedProofs(evidence)),
): readonly Entry[] {
  const { result, stage, stages = [], chosenParameters } = evidence;
  const { verdict, calls } = result;
  const ofStage: Entry = ['Stage', stage !== undefined && stages[stage]?.description];
  const bounds = [
    chosenParameters && formatSettings(chosenParameters),
    calls?.isDesign ? describeDesignBounds(result) : describeProtocolBounds(result, system),
  ];
  const ofBounds: Entry = ['Bounds', bounds.filter(Boolean).join(', ')];
  const limits: Entry = [
    'Limits',
    verdict === 'holds'
      ? limitsOf(evidence, system).join('; ')
      : [
          describeProved(result) !== '' && describeUnchecked(result, system),
          system.kind === 'system' &&
            ranOutOfBudget(result) &&
            (evidence.sampling ?? evidence.fuzzing) === undefined &&
            'longer executions were not sampled',
          ranOutOfBudget(result) &&
            evidence.stop === undefined &&
            stage === undefined &&
            system.kind === 'system' &&
            whyNoBoundedProof(result, stages, system),
        ]
          .filter(Boolean)
          .join('; '),
  ];
  const assumptions = assumptionsOf(result);
  const isBounded = boundedProofs(evidence).length > 0;
  return calls?.isDesign
    ? designEntries(evidence, processKinds(system, result), [
        ...nextCommands,
        ofStage,
        ofBounds,
        ['Defaults', describeDefaultLimits(result).join('; ')],
        limits,
      ])
    : [
        ...nextCommands,
        ['Unproved', isBounded && describeOpen(result)],
        ofStage,
        ofBounds,
        [
          'Assumes',
          (isBounded ? describeAssumptions(result) : isClaim(result) ? assumptions : []).join('; '),
        ],
        limits,
      ];
}

/** What the bounded proofs of a protocol leave open. */
function describeOpen({ properties }: CheckResult): string {
  const open = properties.filter(
    ({ verdict, provedWithin }) => verdict === 'unknown' && !provedWithin,
  );
  return joinWithAnd([
    ...open.map(({ name }) => `"${name}"`),
    'safety in any other execution within the bounds below',
  ]);
}

/** A counterexample is real whatever was assumed. */
const isClaim = ({ verdict, complete, properties, calls }: CheckResult): boolean =>
  verdict === 'holds' ||
  ((complete || (verdict === 'unknown' && calls?.isDesign === true)) &&
    properties.some((each) => each.verdict === 'holds' || each.provedWithin?.length));

/** What is proved comes first, then what is not, and what a proof can miss comes last. */
function designEntries(
  { result, chosenParameters }: Evidence,
  kinds: ReadonlySet<string>,
  middle: readonly Entry[],
): readonly Entry[] {
  const { verdict, complete, safetyOnly } = result;
  const mayBeStuck = !complete && !safetyOnly && (kinds.has('workflow') || kinds.has('job'));
  const unproved = [
    ...describeUnproved(result),
    ...(mayBeStuck ? ['that nothing gets stuck'] : []),
  ];
  const { missed, others } = blindSpots(result);
  return [
    ['Proved', describeProved(result, chosenParameters)],
    ['Unproved', verdict === 'unknown' && unproved.join('; ')],
    ...middle,
    ['Size', describeLargest(result)],
    ...(isClaim(result) ? caveatEntries(missed, others) : []),
  ];
}

export const caveatEntries = (
  missed: readonly string[],
  assumptions: readonly string[],
): readonly Entry[] => [
  ['Can miss', missed.length > 0 && 'a bug that needs one of these:'],
  ...missed.map((text): Entry => ['', text, 'item']),
  ['Assumes', assumptions.join('; ')],
];

/** What the search never exercised, such as a timeout that never fired. */
export function remarksText(
  { remarks = [] }: CheckResult,
  { width }: Terminal,
  command?: string,
): string {
  return remarks
    .map((remark) => {
      const note = wrapText(`Note: ${remark.message}`, width, 0, 6);
      const option = scopeOptionOf(remark);
      if (option === undefined || command === undefined) return note;
      // No bound may be given twice.
      const rest = command.replace(/ --scope( \w+=)\S+/g, (given, bound) =>
        option.includes(bound) ? '' : given,
      );
      return `${note}      ${rest} ${option}\n`;
    })
    .join('');
}

export function describeVerdict({
  result,
  stop,
  stage,
  stages = [],
  unchecked = [],
}: Evidence): string {
  const { verdict, properties, distinct } = result;
  const namesOf = (wanted: string) =>
    properties.filter((each) => each.verdict === wanted).map(({ name }) => name);
  const gap =
    unchecked.length === 0
      ? ''
      : `, but no stage checked ${joinWithAnd(unchecked.map((name) => `"${name}"`))}`;
  if (verdict === 'holds')
    return `${describeHolds(result)} (${pluralize(distinct, 'state')})${gap}`;
  if (boundedProofs({ result, stages }).length > 0)
    return `unknown: safety is proved within smaller bounds; beyond them, ${describeUnknown(result, stop && stopReasonText[stop])}`;
  if (verdict === 'unknown')
    return `unknown: ${describeUnknown(result, stop && stopReasonText[stop], stage === undefined ? undefined : stages[stage])}`;
  const others = [
    [namesOf('holds').length, namesOf('holds').length === 1 ? 'other holds' : 'others hold'],
    [namesOf('unknown').length, 'undecided'],
  ].flatMap(([count, words]) => (count === 0 ? [] : `${count} ${words}`));
  return `violated: ${namesOf('violated').join(', ')}${others.length === 0 ? '' : ` (${others.join(', ')})`}`;
}
