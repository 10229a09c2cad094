/** What a comparison says below its table. */
import {
  type BenchmarkData,
  type BenchmarkRow,
  figureCell,
  isMeasured,
  type MeasuredRow,
} from './columns.ts';
import { has } from './comparability.ts';
import { grouped, namesOf } from './conditions.ts';
import { hasValue } from './figure.ts';
import { lowest } from './ranking.ts';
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
      ...lowest(single, 'crashSettledMs', 'median time to settle after a crash'),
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
  return [undefined, 'stuck', 'unjudged'].flatMap((kind) => {
    const own = hangs.filter((one) => one.kind === kind);
    if (own.length === 0) return [];
    const counts = own
      .map(({ preset, hangs, runs }) => `${preset}\u00a0${hangs}/${runs}`)
      .join(', ');
    if (kind === 'stuck')
      return `is stuck with no request open under undeclared faults: ${counts}.`;
    if (kind === 'unjudged')
      return `hangs even without undeclared faults: ${counts}. Declare settled to judge that.`;
    const missed = [...new Set(own.flatMap(({ misses = [] }) => misses))].map(
      (name) => `"${name}"`,
    );
    const misses = missed.length > 0 ? ` or misses ${missed.join(', ')}` : '';
    return `leaves requests open${misses} under undeclared faults: ${counts}.`;
  });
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
