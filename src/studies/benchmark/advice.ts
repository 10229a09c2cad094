/** Which system leads, and why. */
import { formatMs } from '../protocols/protocol-cells.ts';
import {
  type BenchmarkData,
  type BenchmarkRow,
  figureCell,
  isMeasured,
  type MeasuredRow,
} from './columns.ts';
import {
  differ,
  has,
  mixNamesOf,
  whyLatencyIsUnranked,
  whyOutageIsUnranked,
} from './comparability.ts';
import { grouped, namesOf } from './conditions.ts';
import { hasValue } from './figure.ts';
import type { FigureName } from './measurement.ts';
import { clearLead } from './steady-state.ts';
import type { Usage } from './usage.ts';

export interface Advice {
  readonly topic: string;
  readonly text: string;
  readonly isViolation?: true;
}

const about = (topic: string, texts: readonly string[]): readonly Advice[] =>
  texts.map((text) => ({ topic, text }));

export function adviceOf({ rows }: BenchmarkData): readonly Advice[] {
  const violations = rows
    .filter(({ verdict }) => verdict === 'violated')
    .map(
      ({ system, evidence }): Advice => ({
        topic: 'Verdict',
        text: `${system} is violated, and not ranked: ${evidence}.`,
        isViolation: true,
      }),
    );
  const others = rows.filter(({ verdict }) => verdict !== 'violated');
  const unranked = others.flatMap((row) => {
    const reason = whyUnranked(row);
    return reason === undefined ? [] : `${row.system} is not ranked: ${reason}.`;
  });
  const ranked = others.filter(isMeasured).filter((row) => whyUnranked(row) === undefined);
  const [serving, single] = [
    ranked.filter(({ isOnce }) => !isOnce),
    ranked.filter(({ isOnce }) => isOnce),
  ];
  if (serving.length > 0 && single.length > 0)
    unranked.push(
      `A single request (${namesOf(single)}) is not ranked against a running service (${namesOf(serving)}).`,
    );
  return [
    ...violations,
    ...about(
      'Latency',
      [serving, single].flatMap((group) => lowest(group, 'p50Ms', 'median latency')),
    ),
    ...about('Fsyncs', sharedFsyncsOf(rows.filter(isMeasured))),
    ...about('Outage', [
      ...lowest(serving, 'crashOutageMs', 'outage after a crash'),
      ...lowest(single, 'crashSettledMs', 'time to settle after a crash'),
      ...grouped(ranked, stoppageOf),
    ]),
    ...about('Ranking', unranked),
    ...about('Hangs', grouped(rows, hangsOf)),
    // A system can be fast because it promises less.
    ...about(
      'Claims',
      grouped(ranked.length > 1 ? ranked : [], ({ claims }) => [
        `claims${claims.length === 0 ? ' no property' : `: ${claims.join('; ')}`}.`,
      ]),
    ),
  ];
}

/** Names the systems that share fsyncs, if it is known that the others do not, although some of them write. */
function sharedFsyncsOf(rows: readonly MeasuredRow[]): readonly string[] {
  const sharing = rows.filter(({ underLoad }) => underLoad?.sharesFsyncs);
  const rivals = rows.filter((row) => !sharing.includes(row));
  const others = rivals.map(({ underLoad }) => underLoad);
  if (sharing.length === 0 || others.some((usage) => usage?.sharesFsyncs !== false)) return [];
  if (!others.some((usage) => usage?.singleFsyncs)) return [];
  const texts = sharing.map(({ underLoad }) => {
    const { fsyncs, singleFsyncs = 0 } = underLoad as Usage;
    return `${figureCell(fsyncs, 'fsyncs').value} per request, against ${Number(singleFsyncs.toFixed(2))} for a lone request`;
  });
  // Only requests that are open together can share an fsync.
  const most = Math.max(...sharing.map(({ latencyRuns }) => latencyRuns.clients));
  const limited = rivals.filter(({ latencyRuns }) => latencyRuns.clients < most);
  const doubt = limited.length > 0 ? ` There are fewer clients for ${namesOf(limited)}.` : '';
  return [
    `Only ${namesOf(sharing)} ${sharing.length > 1 ? 'share or skip' : 'shares or skips'} fsyncs under load: ${texts.join('; ')}.${doubt}`,
  ];
}

function hangsOf({ hangs = [] }: BenchmarkRow): readonly string[] {
  const counts = hangs.map(({ preset, hangs, runs }) => `${preset}\u00a0${hangs}/${runs}`);
  return counts.length === 0 ? [] : [`hangs in runs with undeclared faults: ${counts.join(', ')}.`];
}

function whyUnranked(row: BenchmarkRow): string | undefined {
  if (!isMeasured(row)) return row.reason;
  if (row.violation !== undefined)
    return `a run in this deployment violates "${row.violation.property}"`;
  if (has(row, 'size')) return 'it has another number of nodes than the deployment';
  if (has(row, 'clients'))
    return row.sites.some(({ nodes }) => nodes.includes(row.caller))
      ? 'its requests wait at servers that take one at a time'
      : hasValue(row.figures.p50Ms)
        ? 'it has too few clients for the load'
        : 'it has too few clients for the load, or is overloaded';
  if (row.isOverloaded) return 'it is overloaded';
  if (row.unanswered > 0)
    return `${row.unanswered} of its ${row.requests} requests get no response`;
  return row.underLoad?.failure;
}

/** A wait without an end has no rank, but it matters more than any. Its note says in which runs. */
function stoppageOf({ isOnce, figures }: MeasuredRow): readonly string[] {
  const [crash, partition] = (['crash', 'partition'] as const).map((fault) => {
    const figure = figures[`${fault}${isOnce ? 'Settled' : 'Outage'}Ms`];
    return !hasValue(figure) && figure.note !== undefined ? figure.reason : undefined;
  });
  const reasons = crash === partition ? { 'crash or partition': crash } : { crash, partition };
  return Object.entries(reasons).flatMap(([fault, reason]) =>
    reason === undefined ? [] : `is left waiting after the worst ${fault}: ${reason}.`,
  );
}

/** A wait of up to this many median latencies is that of an ordinary request. */
const maskedLatencies = 3;

/** The lead that counts over an outage without a stall. */
const maskedLead = 1.5;

function lowest(rows: readonly MeasuredRow[], name: FigureName, label: string): readonly string[] {
  const entries = rows
    .flatMap((row) => {
      const figure = row.figures[name];
      return hasValue(figure) ? [{ row, ...figure }] : [];
    })
    .sort((a, b) => a.value - b.value || (a.row.system < b.row.system ? -1 : 1));
  const [best] = entries;
  if (rows.length < 2) return [];
  const obstacle = name === 'p50Ms' ? whyLatencyIsUnranked(rows) : whyOutageIsUnranked(rows);
  if (obstacle) return [`The ${label} is not ranked, because ${obstacle}.`];
  if (best === undefined) return [];
  // A wait without an end has a note, and loses. A system that was not measured does not.
  const others = rows.filter((row) => row !== best.row);
  if (entries.length === 1 && others.every(({ figures }) => figures[name].note === undefined))
    return [`The ${label} is not ranked, because there is no figure for ${namesOf(others)}.`];
  const cutOff = others.filter(
    (row) =>
      name !== 'p50Ms' &&
      !hasValue(row.figures[name]) &&
      row.figures[name].note &&
      row.patienceMs < best.value,
  );
  if (cutOff.length > 0)
    return [
      `The ${label} is not ranked, because the runs of ${namesOf(cutOff)} end before ${formatMs(best.value)}; raise timeoutMs.`,
    ];
  // Without a stall, the longest wait is that of the slowest of a few requests, whose number differs between systems.
  const isMasked = ({ waits }: MeasuredRow): boolean =>
    name === 'crashOutageMs' &&
    2 * waits.crash.filter((run) => run.length > 0).length < waits.crash.length;
  const tied = entries.filter(
    ({ row, low, value }) =>
      low <= best.high || value <= (isMasked(row) ? maskedLead : clearLead) * best.value,
  );
  const vague = tied.filter((entry, at) => entry !== entries[at]).map(({ row }) => row);
  if (vague.length > 0)
    return [
      `The ${label} is not ranked, because the figure of ${namesOf(vague)} is too uncertain.`,
    ];
  const winners = tied.map(({ row }) => row);
  const value = [...new Set([best, tied.at(-1) ?? best].map(({ value }) => formatMs(value)))].join(
    ' to ',
  );
  const [overtaken] = name === 'p50Ms' ? winners.flatMap((row) => overtakingOf(row, rows)) : [];
  if (overtaken) return [`The ${label} is not ranked, because ${overtaken}.`];
  const moving = entries.find(({ row }) =>
    row.trend === 'rises' ? winners.includes(row) : row.trend && winners.some((one) => one !== row),
  )?.row;
  if (name === 'p50Ms' && moving)
    return [
      `The ${label} is not ranked, because the latency of ${moving.system} ${moving.trend} during its runs; raise --requests.`,
    ];
  // The short runs with fewer clients have cold caches, so a large gain counts even if it does not close the gap.
  const crowded = entries.filter(({ row, value }) =>
    tied.some(
      (one) =>
        name === 'p50Ms' &&
        one.row.latencyRuns.clients < row.latencyRuns.clients &&
        (row.fewerClientsP50Ms ?? Infinity) <= Math.max(clearLead * one.high, 0.75 * value),
    ),
  );
  if (crowded.length > 0)
    return [
      `The ${label} is not ranked, because the numbers of clients differ, and fewer would speed up ${namesOf(crowded.map(({ row }) => row))}; give the systems the same number.`,
    ];
  if (winners.length === rows.length)
    return [`No clear difference in ${label}: ${namesOf(winners)} take about ${value}.`];
  const rivalMs = entries.find(({ row }) => !winners.includes(row))?.low ?? Infinity;
  const refusing = winners.filter((row) => name === 'p50Ms' && mayWinByAborts(row, rivalMs));
  if (refusing.length > 0)
    return [
      `The ${label} is not ranked, because ${namesOf(refusing)} may lead only by requests that abort early.`,
    ];
  const unproven = winners.filter((row) => name === 'p50Ms' && row.missedTimerMs !== undefined);
  if (unproven.length > 0)
    return [
      `The ${label} is not ranked, because the runs of ${namesOf(unproven)} may miss the backlog after a slow timer; raise --requests.`,
    ];
  const waitsForTimer =
    name !== 'p50Ms' && best.row.crashTimers.any && stalls(best.row, best.value);
  const unscaled = entries
    .map(({ row }) => row)
    .filter((row) => row.crashTimers.any && has(row, 'timers'));
  if (waitsForTimer && entries.length > 1 && unscaled.length > 0)
    return [
      `The ${label} is not ranked, because the timers of ${namesOf(unscaled)} are not scaled to the timeout.`,
    ];
  const retrying = entries.map(({ row }) => row).filter((row) => row.crashTimers.client);
  if (waitsForTimer && name === 'crashOutageMs' && differ(retrying, (row) => row.clientTimersMs))
    return [
      `The ${label} is not ranked, because the clients of ${namesOf(retrying)} have different timers.`,
    ];
  const delayed = retrying.filter((row) => !winners.includes(row) && losesByRetry(row, best.high));
  if (waitsForTimer && name === 'crashOutageMs' && delayed.length > 0)
    return [
      `The ${label} is not ranked, because the clients of ${namesOf(delayed)} wait for their retry timer after a failover that is not clearly slower.`,
    ];
  const volatile = winners.filter((row) => has(row, 'durability'));
  const aborting = winners.filter(
    ({ figures: { abortRate } }) => hasValue(abortRate) && abortRate.value > 0,
  );
  const missing = rows.filter((row) => !hasValue(row.figures[name]));
  const reservations = [
    name === 'p50Ms' &&
      differ(rows, mixNamesOf) &&
      entries.map(({ row }) => mixNamesOf(row).join(', ')).join(' against '),
    name === 'p50Ms' && volatile.length > 0 && `no durable write in ${namesOf(volatile)}`,
    name === 'p50Ms' && aborting.length > 0 && `aborts in ${namesOf(aborting)}`,
    waitsForTimer && retrying.length > 0 && 'it can include the retry timer of a client',
    missing.length > 0 && `no figure for ${namesOf(missing)}`,
  ].filter(Boolean);
  const rival = entries.find(({ row }) => !winners.includes(row));
  const lead = rival ? ` against ${formatMs(rival.value)}` : '';
  const note = reservations.length === 0 ? '' : ` (${reservations.join('; ')})`;
  return [
    `Lowest ${label}: ${namesOf(winners)}, ${tied.length > 1 ? 'about ' : ''}${value}${lead}${note}.`,
  ];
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

/** Whether most requests abort, or the median of the successes would reach `rivalMs` if the aborts were the fastest responses. */
function mayWinByAborts(
  { figures: { abortRate }, distribution }: MeasuredRow,
  rivalMs: number,
): boolean {
  if (!hasValue(abortRate) || abortRate.value === 0) return false;
  if (abortRate.value >= 0.5) return true;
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
