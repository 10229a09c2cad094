/** A fault schedule in the words of a trace. */
import type { Fault } from 'counterpoint';
import { faultClause } from '../../src/reports/story/fault-text.ts';

export const describeSchedule = (faults: readonly Fault[]): string =>
  faults.map(faultClause).join('; ');
