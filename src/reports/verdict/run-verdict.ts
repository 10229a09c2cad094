/** The verdict line of simulated runs. It states what the runs did not exercise, so that `holds` is never vacuous. */

import type { AnySystem, PropertyVerdict, Run } from '../../index.ts';
import { queueOrderClause } from '../../model/system/caveats.ts';
import { lateWritesClause } from '../../model/system/late-writes.ts';
import { evaluatesNothing } from '../../simulator/verdicts/evidence.ts';
import { settledSample } from '../../simulator/verdicts/settled-sample.ts';
import { noEffectClause } from '../story/inert-text.ts';
import { lacksSettled } from './fuzz-advice.ts';
import { formatCount, pluralize } from './phrases.ts';

/** The verdict line for when no property was evaluated. `context` is `in this run` or `on this path`. */
export function nothingEvaluatedMessage(context: string, system?: AnySystem): string {
  const advice =
    system !== undefined && lacksSettled(system)
      ? 'declare `settled`, which says when the work is done, and `blocked`, which says when the system may wait'
      : 'add an invariant, or use `check` for properties of all runs';
  return `unknown: no property was evaluated ${context}; ${advice}`;
}

export const describeRunVerdict = (run: Run, system?: AnySystem, preset?: string): string =>
  verdictText(run, system) + noEffectClause(run, preset);

/** Whether the system has finished its work undisturbed, and marked no response. Then availability cannot be measured. */
export function marksNoResponse({ outcome, metrics, continuation }: Run): boolean {
  const { operations, marks, crashes, messages, endToEnd } = metrics;
  return (
    outcome === 'recovered' &&
    operations.arrived > 0 &&
    crashes + messages.dropped === 0 &&
    (marks.returned ?? marks.failed ?? endToEnd ?? continuation) === undefined
  );
}

export const unmarkedText = "no process has emitted mark('returned')";

function verdictText(run: Run, system?: AnySystem): string {
  const { verdict, properties, metrics, audit } = run;
  const noResponseNote = (conjunction: string) =>
    marksNoResponse(run)
      ? `, ${conjunction} ${unmarkedText}, so no response was measured`
      : noResponseClause(metrics.operations, conjunction);
  if (verdict === 'holds')
    return `holds: no property was violated in this run${noResponseNote('but')}${unexercisedClause(properties)}${lateWritesClause(audit?.activity)}${queueOrderClause(run)}`;
  if ((audit?.doubt ?? audit?.undecided) !== undefined) return 'unknown: this run is inconclusive';
  if (audit?.vacuity !== undefined) return 'unknown: this run is vacuous';
  if (verdict === 'unknown')
    return evaluatesNothing(properties)
      ? nothingEvaluatedMessage(`in this run${noResponseNote('and')}`, system)
      : `unknown: nothing was violated, but not every property could be evaluated${noResponseNote('and')}`;
  const violated = violatedNames(properties);
  if (violated.length === 0) return `violated: the run is stuck${noResponseNote('and')}`;
  // Linearizability is checked after the run has ended; any other violation ends the run at once.
  return properties.some(
    (property) => property.verdict === 'violated' && property.kind !== 'linearizable',
  )
    ? `violated in this run, which ends there: ${violated.join(', ')}`
    : `violated in this run: ${violated.join(', ')}`;
}

export function violatedNames(properties: readonly PropertyVerdict[]): readonly string[] {
  return properties.filter(({ verdict }) => verdict === 'violated').map(({ name }) => name);
}

/** The verdict line for properties that held in all runs. */
export function heldInRunsMessage(
  properties: readonly PropertyVerdict[],
  runs: number,
  requests?: RequestCounts,
): string {
  const noResponseNote = requests === undefined ? '' : noResponseClause(requests, 'but');
  const caveats = `${noResponseNote}${unexercisedClause(properties)}`;
  return `holds: not violated in ${describeRunCount(runs)}${caveats || ', which proves nothing about other runs'}`;
}

/** Formats the number of runs: `this run`, `these 200 runs`. */
export function describeRunCount(runs: number): string {
  return runs === 1 ? 'this run' : `these ${pluralize(runs, 'run')}`;
}

export type RequestCounts = Pick<Run['metrics']['operations'], 'arrived' | 'returned' | 'errors'>;

function noResponseClause(
  { arrived, returned, errors }: RequestCounts,
  conjunction: string,
): string {
  const pendingCount = arrived - returned - errors;
  return pendingCount > 0
    ? `, ${conjunction} ${formatCount(pendingCount)} of ${pluralize(arrived, 'request')} got no response`
    : '';
}

function unexercisedClause(properties: readonly PropertyVerdict[]): string {
  if (properties.some(({ name }) => name === settledSample.name))
    return '; `settled` was sampled, and not the progress property itself';
  return properties.some(({ exercised }) => exercised)
    ? ''
    : '; but no property was tested, since no precondition became true';
}
