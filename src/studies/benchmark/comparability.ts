/** Why the figures of several systems cannot be ranked against each other. */
import type { Caveat } from './caveats.ts';
import type { MeasuredRow } from './columns.ts';
import { namesOf } from './conditions.ts';
import { hasValue } from './figure.ts';
import { clearLead } from './steady-state.ts';

export const has = (row: MeasuredRow, kind: Caveat['kind']): boolean =>
  row.caveats.some((caveat) => caveat.kind === kind);

export const differ = (
  rows: readonly MeasuredRow[],
  listOf: (row: MeasuredRow) => readonly unknown[],
): boolean => new Set(rows.map((row) => listOf(row).toSorted().join())).size > 1;

const measured = ({ cycle, operation }: MeasuredRow) => cycle ?? [operation];

/** Operations with different names, such as PUT and WRITE, are comparable unless a system may have a better match. */
function differInOperation(rows: readonly MeasuredRow[]): boolean {
  const hasOperationOf = (row: MeasuredRow, rival: MeasuredRow): boolean =>
    [...measured(row), ...row.otherOperations.map(({ operation }) => operation)].some((type) =>
      measured(rival).includes(type),
    );
  const sharesOf = (row: MeasuredRow) =>
    [...new Set(measured(row))].map(
      (type) => measured(row).filter((one) => one === type).length / measured(row).length,
    );
  const namedSharesOf = (row: MeasuredRow) =>
    [...new Set(measured(row))].map((type, at) => `${type} ${sharesOf(row)[at]}`);
  return (
    differ(rows, sharesOf) ||
    rows.some((row) =>
      rows.some(
        (rival) =>
          differ([row, rival], namedSharesOf) && (row.isTied || hasOperationOf(row, rival)),
      ),
    )
  );
}

export const mixNamesOf = ({ mix }: MeasuredRow) => mix.map(({ operation }) => operation);

const differentOperations = 'the systems are measured on different operations; choose one with';
const differentRegions = 'the systems take requests in different regions';

/** Why the time of a run's only request may explain a lead. */
function whyTimesDiffer(
  rows: readonly MeasuredRow[],
  kind: 'onePhase' | 'settlesAtOnePhase',
): string | undefined {
  const phased = rows.filter((row) => has(row, kind));
  if (phased.length > 0)
    return `the requests of ${namesOf(phased)} always meet one phase of the timers`;
  const early = rows.filter((row) => has(row, 'startUp'));
  const late = rows.filter(({ isAtStart }) => !isAtStart);
  if (early.length > 0 && late.length > 0)
    return `the requests of ${namesOf(early)} meet the start-up, and those of ${namesOf(late)} come after it`;
  return undefined;
}

/** A guess can put a backup beside its primary. That is fair only without regions, and if it does so in all systems. */
function whyPlacesDiffer(rows: readonly MeasuredRow[]): string | undefined {
  const guessed = rows.filter((row) => has(row, 'guessedSize'));
  const hasRegions = rows.some(({ sites }) => new Set(sites.map(({ region }) => region)).size > 1);
  const layoutOf = ({ sites }: MeasuredRow) => sites.map(({ nodes }) => nodes.length);
  return guessed.length > 0 && (hasRegions || differ(rows, layoutOf))
    ? `there are more servers than nodes in ${namesOf(guessed)}`
    : undefined;
}

/** Outages are measured in the first site, unless only servers elsewhere take the requests. */
const callerRegionOf = ({ sites, caller }: MeasuredRow) =>
  (sites.find(({ nodes }) => nodes.includes(caller)) ?? sites[0])?.region;

export function whyOutageIsUnranked(rows: readonly MeasuredRow[]): string | undefined {
  if (differInOperation(rows)) return `${differentOperations} benchmark.operation`;
  if (differ(rows, (row) => [callerRegionOf(row)])) return differentRegions;
  return whyPlacesDiffer(rows) ?? whyTimesDiffer(rows, 'settlesAtOnePhase');
}

export function whyLatencyIsUnranked(rows: readonly MeasuredRow[]): string | undefined {
  const withheld = rows.find(({ mismatch }) => mismatch !== undefined);
  if (withheld) return `${withheld.system} ${withheld.mismatch}`;
  const distorted = rows.filter((row) => has(row, 'scaledWait'));
  if (distorted.length > 0)
    return `the requests of ${namesOf(distorted)} wait for a timer that is scaled with the timeout`;
  const inStep = rows.filter((row) => has(row, 'inStep'));
  if (inStep.length > 0) return `the clients of ${namesOf(inStep)} repeat each other's few keys`;
  if (rows.every(({ mix }) => mix.length === 0) && differInOperation(rows))
    return `${differentOperations} --workload or benchmark.operation`;
  const missing = rows.filter(({ figures }) => !hasValue(figures.p50Ms));
  if (rows.length - missing.length < 2) return `there is no figure for ${namesOf(missing)}`;
  const unequal = whyPlacesDiffer(rows) ?? whyTimesDiffer(rows, 'onePhase');
  if (unequal) return unequal;
  // A few draws can spare a system and strike its copy.
  if (rows.some((row) => row.hasDrawnFaults))
    return 'each run draws its own faults; for a ranking, give a file of faults that names their nodes';
  const runsMs = rows.map(({ latencyRuns }) => latencyRuns.ms);
  if (
    rows.some((row) => row.hasTimedFault) &&
    Math.max(...runsMs) > clearLead * Math.min(...runsMs)
  )
    return 'the runs without load take different times, so the added faults meet different shares of their requests; set perSecond';
  if (differ(rows, ({ byRegion }) => byRegion.map(({ region }) => region))) return differentRegions;
  const lacksCostliest = (row: MeasuredRow) =>
    !row.isTied && !mixNamesOf(row).some((type) => measured(row).includes(type));
  if (
    differ(rows, ({ mix }) => mix.map(({ percent, weight }) => [percent, weight])) ||
    (differ(rows, mixNamesOf) && differ(rows, (row) => [lacksCostliest(row)]))
  )
    return 'the systems take different parts of the mix';
  if (
    differ(rows, ({ mix }) =>
      mix.map(({ percent, byRegion }) => [percent, byRegion.map(({ region }) => region)]),
    )
  )
    return 'the systems take an operation of the mix in different regions';
  return undefined;
}
