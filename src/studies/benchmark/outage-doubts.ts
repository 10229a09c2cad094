/** Why timers or regions may explain a shorter outage. */
import type { MeasuredRow } from './columns.ts';
import { differ, has } from './comparability.ts';
import { namesOf } from './conditions.ts';
import { hasValue } from './figure.ts';
import { type Entry, isPeer, rowsOf, type Standings } from './standings.ts';
import { clearLead } from './steady-state.ts';

/** A wait of up to this many median latencies is that of an ordinary request. */
const maskedLatencies = 3;

export const waitsForTimer = ({ row, value }: Entry): boolean =>
  row.crashTimers.any && stalls(row, value);

export const retryingOf = (entries: readonly Entry[]) =>
  rowsOf(entries).filter((row) => row.crashTimers.client);

const originsOf = ({ askedServers = [], sites }: MeasuredRow) => [
  ...new Set(
    sites.flatMap(({ nodes, region }) =>
      nodes.some((one) => askedServers.includes(one)) ? [region] : [],
    ),
  ),
];

/**
 * Servers that take the requests are all asked once the first is down, but a client stays where it is. A loser may thus be
 * asked where the winner is not. A winning client would wait for the same timers, so a lead beyond any latency still counts.
 */
function isAskedElsewhere(row: MeasuredRow, winner: Entry, entry: Entry | undefined): boolean {
  const isWider =
    originsOf(row).length > (row.isOnce ? 0 : 1) && differ([row, winner.row], originsOf);
  if (!isWider || isPeer(winner.row)) return isWider;
  if (entry === undefined) return false;
  const farMs = Math.max(
    0,
    ...row.byRegion.map(({ p50Ms }) => (hasValue(p50Ms) ? p50Ms.value : 0)),
  );
  return !waitsForTimer(entry) || entry.value - farMs <= clearLead * winner.high;
}

export function otherCauseOfOutageLead(standings: Standings): string | undefined {
  const { name, rows, entries, best, tied, winners } = standings;
  const entryOf = (row: MeasuredRow) => entries.find((entry) => entry.row === row);
  const asked = rows.filter(
    (row) =>
      !winners.includes(row) && tied.some((winner) => isAskedElsewhere(row, winner, entryOf(row))),
  );
  if (asked.length > 0) return `that of ${namesOf(asked)} includes requests at other servers`;
  if (!waitsForTimer(best)) return undefined;
  const unscaled = rowsOf(entries).filter((row) => row.crashTimers.any && has(row, 'timers'));
  if (entries.length > 1 && unscaled.length > 0)
    return `the timers of ${namesOf(unscaled)} are not scaled to the timeout`;
  if (name !== 'crashOutageMs') return undefined;
  const retrying = retryingOf(entries);
  if (differ(retrying, (row) => row.clientTimersMs))
    return `the clients of ${namesOf(retrying)} have different timers`;
  const delayed = retrying.filter((row) => !winners.includes(row) && losesByRetry(row, best.high));
  return delayed.length > 0
    ? `the clients of ${namesOf(delayed)} wait for their retry timer after a failover that is not clearly slower`
    : undefined;
}

/** A system that masks a crash waits for no timer, even if some fire. */
function stalls(row: MeasuredRow, waitMs: number): boolean {
  const {
    isOnce,
    waits,
    crashTimers,
    clientTimersMs,
    figures: { p50Ms },
  } = row;
  // Between distant sites, a client's timer can be shorter than an ordinary wait.
  if (
    crashTimers.client &&
    clientTimersMs.some((ms) => ms !== null && ms <= waitMs && hasValue(p50Ms) && ms > p50Ms.value)
  )
    return true;
  if (!isOnce) return waits.crash.some((run) => run.length > 0);
  return !hasValue(p50Ms) || waitMs > maskedLatencies * p50Ms.value;
}

/** Whether a shorter client timer could bring the outage down to `bestMs`. */
function losesByRetry({ figures, clientTimersMs }: MeasuredRow, bestMs: number): boolean {
  const { crashFailoverMs: failover, crashOutageMs: outage } = figures;
  return (
    hasValue(failover) &&
    hasValue(outage) &&
    failover.low <= bestMs &&
    clientTimersMs.some(
      (ms) => ms === null || (ms <= clearLead * outage.value && outage.low - ms <= bestMs),
    )
  );
}
