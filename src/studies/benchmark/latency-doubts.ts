/** Why the order of the median latencies may not be that of the protocols. */
import { formatMs } from '../protocols/protocol-cells.ts';
import type { MeasuredRow } from './columns.ts';
import { has } from './comparability.ts';
import { namesOf } from './conditions.ts';
import { hasValue } from './figure.ts';
import { isPeer, rowsOf, type Standings } from './standings.ts';
import { clearLead } from './steady-state.ts';

/** Why aborts, longer runs or equal clients might give another order, or break a tie. */
export function whyMediansMislead({ rows, entries, tied, winners }: Standings): string | undefined {
  const failing = winners.filter(
    ({ figures: { abortRate } }) => hasValue(abortRate) && abortRate.value >= 0.5,
  );
  if (failing.length > 0) return `most requests of ${namesOf(failing)} abort`;
  const [overtaken] = winners.flatMap((row) => [
    ...overtakingOf(row, rows),
    ...slowerPartsOf(row, rows),
  ]);
  if (overtaken) return overtaken;
  const moving = rowsOf(entries).find((row) =>
    row.trend === 'rises' ? winners.includes(row) : row.trend && winners.some((one) => one !== row),
  );
  if (moving)
    return `the latency of ${moving.system} ${moving.trend} during its runs; raise --requests`;
  const rivalled = rowsOf(entries).filter((row) => winners.some((one) => one !== row));
  const uneven = rivalled.filter((row) => has(row, 'unevenServers'));
  if (uneven.length > 0)
    return `${namesOf(uneven)} would be faster at one server; declare primaries if it leads, or set regions`;
  const remote = rivalled.filter((row) => has(row, 'remoteHomes'));
  if (remote.length > 0)
    return `some clients of ${namesOf(remote)} are away from the server that they always ask; with regions, each site needs a client of its own`;
  // The short runs with fewer clients have cold caches, so a large gain counts even if it does not close the gap.
  const crowded = entries.filter(({ row, value }) =>
    tied.some(
      (one) =>
        one.row.latencyRuns.clients < row.latencyRuns.clients &&
        (row.fewerClientsP50Ms ?? Infinity) <= Math.max(clearLead * one.high, 0.75 * value),
    ),
  );
  return crowded.length > 0
    ? `the numbers of clients differ, and fewer would speed up ${namesOf(rowsOf(crowded))}; give the systems the same number with --set`
    : undefined;
}

export function otherCauseOfLatencyLead({ entries, best, winners }: Standings): string | undefined {
  const rivalMs = entries[winners.length]?.low ?? Infinity;
  const refusing = winners.filter((row) => mayWinByAborts(row, rivalMs));
  if (refusing.length > 0) return `${namesOf(refusing)} may lead only by requests that abort early`;
  // All clients meet the same queues, so no interval shows what another split of the keys does to the busiest server.
  const queued = entries.slice(winners.length).filter(({ row, value }) => {
    const lightMs = row.underLoad && row.load[0]?.p50Ms;
    return (
      has(row, 'ownKeys') &&
      hasValue(lightMs) &&
      lightMs.high < value &&
      lightMs.value <= clearLead * best.high
    );
  });
  if (queued.length > 0)
    return `${namesOf(rowsOf(queued))} may trail only by a queue that other keys would shorten; draw the keys with --workload`;
  // Another server can be better for the reads of a mix, as the tail of a chain is, and several can share a load.
  const isShared = winners.some((row) => isPeer(row) && row.latencyRuns.clients > 1);
  const led = rowsOf(entries.slice(winners.length)).filter(
    (row) => has(row, 'oneServer') && (isShared || row.mix.length > 1),
  );
  if (led.length > 0)
    return `all requests of ${namesOf(led)} go to a leader, and another server may be faster; set regions`;
  const unproven = winners.filter((row) => row.missedTimerMs !== undefined);
  return unproven.length > 0
    ? `the runs of ${namesOf(unproven)} may miss the backlog after a slow timer; raise --requests`
    : undefined;
}

/** A system can slow down only after as many requests as the runs for latency have. */
function overtakingOf(row: MeasuredRow, rivals: readonly MeasuredRow[]): readonly string[] {
  const [own, early] = [row.underLoad?.p50Ms, row.figures.p50Ms];
  if (!hasValue(own) || !hasValue(early)) return [];
  // The interval of a run that collapses on the way still reaches down to its start.
  const leastMs = own.value > 2 * early.high ? own.value : own.low;
  return rivals.flatMap(({ system, underLoad }) => {
    const other = underLoad?.p50Ms;
    return hasValue(other) && leastMs > clearLead * other.high
      ? `${row.system} is slower than ${system} in a longer run, with ${formatMs(own.value)} against ${formatMs(other.value)}`
      : [];
  });
}

/** Half of a lock's requests can be releases that take no time, and hide the acquires from the median. */
function slowerPartsOf(row: MeasuredRow, rivals: readonly MeasuredRow[]): readonly string[] {
  return (row.inTurn ?? []).flatMap(({ operation, p50Ms: own }) =>
    rivals.flatMap(({ system, inTurn }) => {
      const other = inTurn?.find((one) => one.operation === operation)?.p50Ms;
      return hasValue(own) && hasValue(other) && own.low > clearLead * other.high
        ? `${row.system} is slower than ${system} in ${operation}`
        : [];
    }),
  );
}

/** Whether the median of the successes would reach `rivalMs` if the aborts were the fastest responses. */
function mayWinByAborts(
  { figures: { abortRate }, distribution }: MeasuredRow,
  rivalMs: number,
): boolean {
  if (!hasValue(abortRate) || abortRate.value === 0) return false;
  return (distribution[Math.ceil(50 + 50 * abortRate.value)]?.ms ?? Infinity) >= rivalMs;
}
