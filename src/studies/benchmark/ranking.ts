/** Which system has the lowest figure, or why the runs cannot tell. */
import { formatMs } from '../protocols/protocol-cells.ts';
import type { MeasuredRow } from './columns.ts';
import {
  differ,
  has,
  mixNamesOf,
  whyLatencyIsUnranked,
  whyOutageIsUnranked,
} from './comparability.ts';
import { namesOf } from './conditions.ts';
import { omitsOperation } from './crash-sets.ts';
import { hasValue } from './figure.ts';
import type { FigureName } from './measurement.ts';
import { clearLead } from './steady-state.ts';
import { losesRequests } from './survived-crashes.ts';

type Entry = { readonly row: MeasuredRow } & Readonly<Record<'value' | 'low' | 'high', number>>;

interface Standings {
  readonly name: FigureName;
  readonly rows: readonly MeasuredRow[];
  /** The systems that have the figure, the lowest first. */
  readonly entries: readonly Entry[];
  readonly best: Entry;
  /** The best, and those that it does not clearly beat. */
  readonly tied: readonly Entry[];
  readonly winners: readonly MeasuredRow[];
}

/** A wait of up to this many median latencies is that of an ordinary request. */
const maskedLatencies = 3;

/** The lead that counts over an outage without a stall. */
const maskedLead = 1.5;

const rowsOf = (entries: readonly Entry[]) => entries.map(({ row }) => row);

export function lowest(
  rows: readonly MeasuredRow[],
  name: FigureName,
  label: string,
): readonly string[] {
  if (rows.length < 2) return [];
  const isLatency = name === 'p50Ms';
  const unranked = (reason: string) => [`The ${label} is not ranked, because ${reason}.`];
  const obstacle = isLatency ? whyLatencyIsUnranked(rows) : whyOutageIsUnranked(rows);
  if (obstacle) return unranked(obstacle);
  const standings = standingsOf(rows, name);
  if (standings === undefined) return [];
  const doubt =
    whyFiguresMislead(standings) ?? (isLatency ? whyMediansMislead(standings) : undefined);
  if (doubt) return unranked(doubt);
  const { entries, best, tied, winners } = standings;
  const last = tied.at(-1) ?? best;
  // If half of the requests are fast, as local reads or the releases of a lock, chance decides which half has the median.
  const isSplit =
    isLatency &&
    [best, last].some(({ row, low, high }) => (row.inTurn ?? row.mix).length > 1 && high > 2 * low);
  const ends = isSplit
    ? [Math.min(best.low, last.low), Math.max(best.high, last.high)]
    : [best.value, last.value];
  const value = [...new Set(ends.map((ms) => formatMs(ms)))].join(' to ');
  if (winners.length === rows.length)
    return [`No clear difference in ${label}: ${namesOf(winners)} take about ${value}.`];
  const cause = isLatency ? otherCauseOfLatencyLead(standings) : otherCauseOfOutageLead(standings);
  if (cause) return unranked(cause);
  const rival = entries[tied.length];
  const lead = rival ? ` against ${formatMs(rival.value)}` : '';
  const reservations = reservationsOf(standings);
  const note = reservations.length === 0 ? '' : ` (${reservations.join('; ')})`;
  return [
    `Lowest ${label}: ${namesOf(winners)}, ${tied.length > 1 ? 'about ' : ''}${value}${lead}${note}.`,
  ];
}

function standingsOf(rows: readonly MeasuredRow[], name: FigureName): Standings | undefined {
  const entries = rows
    .flatMap((row) => {
      const figure = row.figures[name];
      return hasValue(figure) ? [{ row, ...figure }] : [];
    })
    .sort((a, b) => a.value - b.value || (a.row.system < b.row.system ? -1 : 1));
  const [best] = entries;
  if (best === undefined) return undefined;
  // Without a stall, the longest wait is that of the slowest of a few requests, whose number differs between systems.
  const isMasked = ({ waits }: MeasuredRow): boolean =>
    name === 'crashOutageMs' &&
    2 * waits.crash.filter((run) => run.length > 0).length < waits.crash.length;
  const tied = entries.filter(
    ({ row, low, value }) =>
      low <= best.high || value <= (isMasked(row) ? maskedLead : clearLead) * best.value,
  );
  return { name, rows, entries, best, tied, winners: rowsOf(tied) };
}

function whyFiguresMislead({ name, rows, entries, best, tied }: Standings): string | undefined {
  // A wait without an end has a note, and loses. A system that was not measured does not.
  const missing = rows.filter(({ figures }) => !hasValue(figures[name]));
  const endless = missing.filter(({ figures }) => figures[name].note !== undefined);
  if (entries.length === 1 && endless.length === 0)
    return `there is no figure for ${namesOf(missing)}`;
  const cutOff = endless.filter(({ patienceMs }) => name !== 'p50Ms' && patienceMs < best.value);
  if (cutOff.length > 0)
    return `the runs of ${namesOf(cutOff)} end before ${formatMs(best.value)}; raise timeoutMs`;
  const bounded = rowsOf(tied).filter(
    (row) => name === 'crashOutageMs' && has(row, 'intermittentCrash'),
  );
  if (bounded.length > 0) return `that of ${namesOf(bounded)} is only a lower bound`;
  const stopped = rowsOf(tied).filter(
    ({ figures }) => name !== 'p50Ms' && losesRequests(figures.survivedCrashes),
  );
  if (stopped.length > 0) return `a crash stops some requests of ${namesOf(stopped)}`;
  const untried = rowsOf(tied).filter(
    ({ figures }) => name !== 'p50Ms' && omitsOperation(figures.survivedCrashes),
  );
  if (untried.length > 0) return `some operations of ${namesOf(untried)} were not tried in a crash`;
  const paced = rows.filter(
    (row) =>
      name === 'crashOutageMs' &&
      row !== best.row &&
      (row.sparseOutageMs ?? Infinity) <= clearLead * best.high,
  );
  if (paced.length > 0) return `that of ${namesOf(paced)} depends on the rate of requests`;
  const vague = tied.filter((entry, at) => entry !== entries[at]);
  return vague.length > 0 ? `the figure of ${namesOf(rowsOf(vague))} is too uncertain` : undefined;
}

/** Why aborts, longer runs or equal clients might give another order, or break a tie. */
function whyMediansMislead({ rows, entries, tied, winners }: Standings): string | undefined {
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

function otherCauseOfLatencyLead({ entries, best, winners }: Standings): string | undefined {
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

const isPeer = ({ sites, caller }: MeasuredRow): boolean =>
  sites.some(({ nodes }) => nodes.includes(caller));

const waitsForTimer = ({ row, value }: Entry): boolean => row.crashTimers.any && stalls(row, value);

const retryingOf = (entries: readonly Entry[]) =>
  rowsOf(entries).filter((row) => row.crashTimers.client);

function otherCauseOfOutageLead({ name, entries, best, winners }: Standings): string | undefined {
  // Servers that take the requests are asked in other regions once the first is down, but a client stays where it is.
  const moved = entries
    .slice(winners.length)
    .filter((entry) => isPeer(entry.row) && entry.row.byRegion.length > 1 && !waitsForTimer(entry));
  if (name === 'crashOutageMs' && moved.length > 0 && !winners.every(isPeer))
    return `that of ${namesOf(rowsOf(moved))} can be the ordinary latency of another region`;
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

function reservationsOf({ name, rows, entries, best, winners }: Standings): readonly string[] {
  const volatile = winners.filter((row) => has(row, 'durability'));
  const aborting = winners.filter(
    ({ figures: { abortRate } }) => hasValue(abortRate) && abortRate.value > 0,
  );
  const homed = winners.filter((row) => has(row, 'homes'));
  // A stall that ends after a crash is the sign of a failover.
  const unled = rows.filter(
    (row) =>
      has(row, 'leader') &&
      !winners.includes(row) &&
      hasValue(row.figures.crashOutageMs) &&
      row.waits.crash.some((run) => run.length > 0),
  );
  const missing = rows.filter((row) => !hasValue(row.figures[name]));
  const own =
    name === 'p50Ms'
      ? [
          differ(rows, mixNamesOf) &&
            entries.map(({ row }) => mixNamesOf(row).join(', ')).join(' against '),
          volatile.length > 0 && `no durable write in ${namesOf(volatile)}`,
          aborting.length > 0 && `aborts in ${namesOf(aborting)}`,
          homed.length > 0 && `${namesOf(homed)} can have clients beside their own servers`,
          unled.length > 0 &&
            `${namesOf(unled)} may elect a distant leader that primaries does not name`,
        ]
      : [
          waitsForTimer(best) &&
            retryingOf(entries).length > 0 &&
            'it can include the retry timer of a client',
        ];
  return [...own, missing.length > 0 && `no figure for ${namesOf(missing)}`].flatMap(
    (text) => text || [],
  );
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

/** Whether the median of the successes would reach `rivalMs` if the aborts were the fastest responses. */
function mayWinByAborts(
  { figures: { abortRate }, distribution }: MeasuredRow,
  rivalMs: number,
): boolean {
  if (!hasValue(abortRate) || abortRate.value === 0) return false;
  return (distribution[Math.ceil(50 + 50 * abortRate.value)]?.ms ?? Infinity) >= rivalMs;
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
