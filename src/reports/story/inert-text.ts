/** Reports the faults that touched nothing. Otherwise the system would seem to have survived them. */
import type { Fault } from '../../model/situation/faults.ts';
import { type InertRuns, inertnessOf } from '../../simulator/faults/inert-faults.ts';
import type { Run } from '../../simulator/options.ts';
import { faultClause } from './fault-text.ts';

const noEffect = 'no fault took effect';

/** The faults of a run, one for each line of a list. */
export const faultLines = ({ faults, inertFaults }: Run): readonly string[] =>
  faults.map(
    (fault) => `${faultClause(fault)}${inertFaults.includes(fault) ? ' (no effect)' : ''}`,
  );

export const inertSentence = (fault: Fault): string =>
  `This fault had no effect: ${faultClause(fault)}.`;

/** The end of the verdict line of a run. */
export const noEffectClause = (run: Run, preset?: string): string =>
  inertnessOf(run, preset) === 'all' ? `; ${noEffect}` : '';

/** The end of the verdict line of many runs, which has their number. */
export function noEffectInRunsClause(inert: InertRuns | null | undefined, runs: number): string {
  if (!inert?.all) return '';
  return `; ${noEffect}${inert.all === runs ? '' : ` in ${ofRuns(inert.all, runs)}`}`;
}

/** Both counts, such as `none took effect in 3 of 50 runs, and only some in 7`. Undefined if no fault was inert. */
export function describeInertRuns(
  inert: InertRuns | null | undefined,
  runs: number,
): string | undefined {
  const { all = 0, some = 0 } = inert ?? {};
  if (all === 0) return some === 0 ? undefined : `some had no effect in ${ofRuns(some, runs)}`;
  const partly = some === 0 ? '' : `, and only some in ${some.toLocaleString('en')}`;
  return `none took effect in ${ofRuns(all, runs)}${partly}`;
}

const ofRuns = (count: number, runs: number): string =>
  `${count.toLocaleString('en')} of ${runs.toLocaleString('en')} ${runs === 1 ? 'run' : 'runs'}`;
