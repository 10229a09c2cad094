/** The labs with their reference solutions, for tests. */
import { type Grade, grade, type Lab, labs, type Rules } from '../../src/labs/index.ts';
import * as recovery from './solutions/1-recovery.ts';
import * as partition from './solutions/2-partition.ts';
import * as commitRule from './solutions/3-commit-rule.ts';

export const solutions: Readonly<Record<string, Rules>> = {
  '1-recovery': recovery,
  '2-partition': partition,
  '3-commit-rule': commitRule,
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
