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
import { otherCauseOfLatencyLead, whyMediansMislead } from './latency-doubts.ts';
import type { FigureName } from './measurement.ts';
import { otherCauseOfOutageLead, retryingOf, waitsForTimer } from './outage-doubts.ts';
import { type Entry, rowsOf, type Standings, standingsOf } from './standings.ts';
import { clearLead } from './steady-state.ts';
import { losesRequests } from './survived-crashes.ts';
import { longestText } from './time-to-settle.ts';

/** The figures of systems that tie, and their longest times to settle, differ by at most this factor. */
const tiedSpread = 3;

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
  if (!isSplit && last.value > tiedSpread * best.value)
    return unranked(uncertaintyOf([best.high - best.low > last.high - last.low ? best : last]));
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

function whyFiguresMislead({ name, rows, entries, best, tied }: Standings): string | undefined {
  // A wait without an end has a note, and loses. A system that was not measured does not.
  const missing = rows.filter(({ figures }) => !hasValue(figures[name]));
  const endless = missing.filter(({ figures }) => figures[name].note !== undefined);
  if (entries.length === 1 && endless.length === 0)
    return `there is no figure for ${namesOf(missing)}`;
  const cutOff = endless.filter(({ patienceMs }) => name !== 'p50Ms' && patienceMs < best.value);
  if (cutOff.length > 0)
    return `the runs of ${namesOf(cutOff)} end before ${formatMs(best.value)}; raise timeoutMs`;
  const slow = endless.filter((row) => name !== 'p50Ms' && has(row, 'slowTimer'));
  if (slow.length > 0) return `a timer of ${namesOf(slow)} may outlast the runs; raise timeoutMs`;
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
  const stalling = name === 'crashSettledMs' ? stallingOf(entries, tied) : undefined;
  if (stalling) return `${stalling.row.system} takes ${longestText(longestMsOf(stalling))}`;
  const vague = tied.filter((entry, at) => entry !== entries[at]);
  return vague.length > 0 ? uncertaintyOf(vague) : undefined;
}

const uncertaintyOf = (entries: readonly Entry[]): string =>
  `the figure of ${namesOf(rowsOf(entries))} is too uncertain`;

const longestMsOf = ({ row, value }: Entry): number => row.longestSettledMs ?? value;

/** Each median time to settle covers the moments of its own system, and an idle tail lowers it. So the longest times must agree with the order. */
const stallingOf = (entries: readonly Entry[], tied: readonly Entry[]): Entry | undefined =>
  tied.find((one) =>
    entries.some(
      (rival) =>
        longestMsOf(one) > longestMsOf(rival) * (tied.includes(rival) ? tiedSpread : 1 / clearLead),
    ),
  );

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
