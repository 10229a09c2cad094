/** The graded labs of the course. */
import { availability } from './availability.ts';
import { commitRule } from './commit-rule.ts';
import { consumer } from './consumer.ts';
import type { Lab } from './lab.ts';
import { partition } from './partition.ts';
import { recovery } from './recovery.ts';
import { saga } from './saga.ts';

export { type Grade, grade, type RequirementResult, ungraded } from './grade.ts';
export type { Lab, Rules } from './lab.ts';

/** The labs, by the name of the folder in `labs` that has the task and the starter file. */
export const labs: Readonly<Record<string, Lab>> = {
  '1-recovery': recovery as unknown as Lab,
  '2-partition': partition as unknown as Lab,
  '3-commit-rule': commitRule as unknown as Lab,
  '4-saga': saga as unknown as Lab,
  '5-consumer': consumer as unknown as Lab,
  '6-policies': availability as unknown as Lab,
};
