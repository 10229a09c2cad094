/** The hint after a check that has exhausted its budget. */
import type { CheckResult } from '../../index.ts';
import { shellCommand } from '../arguments/arguments.ts';
import type { Io } from '../io.ts';
import { wrapText } from './layout.ts';

/** Whether the budget ran out before there was a verdict. */
export function ranOutOfBudget({ verdict, complete }: CheckResult): boolean {
  return verdict === 'unknown' && !complete;
}

export function smallerScopeHint(
  result: CheckResult,
  { typed, hasStages }: { readonly typed: string; readonly hasStages: boolean },
  { width, commandName }: Pick<Io, 'width' | 'commandName'>,
): string {
  if (!ranOutOfBudget(result)) return '';
  const { scope } = result;
  if (hasStages)
    return (
      `\nWithout options, the check uses a series of smaller bounds that it can complete:\n  ${commandName} ` +
      `${shellCommand(['check', typed])}\n`
    );
  if (result.calls?.isDesign === true)
    return `\n${wrapText('A smaller design may finish: fewer processes or inputs, or fewer faults (--scope timeouts=N crashes=N). For more faults than were proved, use fuzz.', width)}`;
  const faults = Object.entries(scope ?? {}).flatMap(([name, value]) => {
    if (value === true) return `${name}=false`;
    return faultBounds.has(name) && value !== 0 ? `${name}=0` : [];
  });
  const faultsHint = faults.length === 0 ? '' : `, or fewer faults (--scope ${faults.join(' ')})`;
  const sizeHint = `A smaller configuration may finish: fewer nodes or operations${faultsHint}.`;
  return `\n${wrapText(`${sizeHint} If it is still too large, use fuzz.`, width)}`;
}

/** The bounds of a scope that can be set to zero. */
const faultBounds = new Set(['crashes', 'partitions', 'diskLosses', 'lostForces', 'failedWrites']);
