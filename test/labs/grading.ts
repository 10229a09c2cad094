/** The labs with their reference solutions, for tests. */
import { type Grade, grade, type Lab, labs, type Rules } from '../../src/labs/index.ts';
import * as recovery from './solutions/1-recovery.ts';
import * as partition from './solutions/2-partition.ts';
import * as commitRule from './solutions/3-commit-rule.ts';
import * as saga from './solutions/4-saga.ts';
import * as consumer from './solutions/5-consumer.ts';
import * as policies from './solutions/6-policies.ts';

export interface WrongSolution {
  readonly lab: string;
  readonly bug: string;
  /** The rules that differ from the reference solution. */
  readonly rules: Rules;
  /** The 1-based numbers of the requirements that the solution fails. */
  readonly fails: readonly [number, ...number[]];
  /** Text expected in the failure reason of the first failed requirement. */
  readonly reason: string;
}

export const solutions: Readonly<Record<string, Rules>> = {
  '1-recovery': recovery,
  '2-partition': partition,
  '3-commit-rule': commitRule,
  '4-saga': saga,
  '5-consumer': consumer,
  '6-policies': policies,
};

/**
 * Grades the reference solution with some rules replaced. `requirement` (1-based) selects a single requirement; the
 * default is all.
 */
export function gradeOf(lab: string, rules: Rules, requirement?: number): Grade {
  const fullLab = labs[lab] as Lab;
  const requirements = fullLab.requirements.filter(
    (_, index) => (requirement ?? index + 1) === index + 1,
  );
  return grade({ ...fullLab, requirements }, { ...solutions[lab], ...rules }, 'rules.ts');
}
