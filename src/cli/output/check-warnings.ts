/** The warnings of a check: signs that the model or the search does not do what its author expects. */
import type { CheckResult } from '../../index.ts';
import { formatCount } from './formatting.ts';
import { wrapText } from './layout.ts';
import { unhandledWarning } from './unhandled.ts';

export function warningsText(result: CheckResult, width: number): string {
  return [
    ...randomWalkNote(result, width),
    ...lostContextsWarning(result, width),
    unhandledWarning(result.unhandledMessages, width),
    ...growthNote(result, width),
  ].join('');
}

function randomWalkNote(
  { randomWalks, keyOrder, calls }: CheckResult,
  width: number,
): readonly string[] {
  // The call level explains its run in a remark.
  if (randomWalks?.violated === undefined || calls !== undefined) return [];
  const cause = {
    exact: 'The search ran out of budget before it reached that state.',
    sampled:
      'The search missed it, probably because it depends on key order: --exact-key-order shows that.',
    none: 'The search missed it. Either the system depends on something outside its state, or this is a bug in Counterpoint: please report it.',
  }[keyOrder ?? 'none'];
  return [
    '\n',
    wrapText(`A random walk after the search violated ${randomWalks.violated}. ${cause}`, width),
  ];
}

function growthNote({ verdict, growth }: CheckResult, width: number): readonly string[] {
  if (verdict !== 'unknown' || growth === undefined) return [];
  const { value, from, to } = growth;
  return [
    '\n',
    wrapText(
      `${value} rose from ${from} to ${formatCount(to)} and may grow without bound; bound it in the machine, or by a \`constraint\` of the system.`,
      width,
    ),
  ];
}

function lostContextsWarning({ lostContexts = [] }: CheckResult, width: number): readonly string[] {
  return lostContexts.flatMap(({ property, process }) => [
    '\n',
    wrapText(
      `Warning: ${property} reads the context of ${process}, and a crash erases it: ${process} has no recover. So it does not see what ${process} did before the crash. Read durable data instead: records('${process}'), or marks that the system observes.`,
      width,
    ),
  ]);
}
