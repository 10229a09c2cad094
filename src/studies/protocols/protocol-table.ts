/** The protocol table as text: the same cells serve the page and the terminal. */
import { formatCount } from '../../reports/page/cells.ts';
import {
  type Block,
  link,
  paragraph,
  type Table,
  type Text,
  type Tone,
  table,
  withNote,
  withTone,
} from '../../reports/page/document.ts';
import { clusterViewAddress } from '../../reports/page/explorer-link.ts';
import type { QuantileEstimate } from '../../statistics/order-statistics.ts';
import type { Deployment } from './deployment.ts';
import { loadClients } from './measure-commit-latency.ts';
import type { ProtocolData, ProtocolRow, RowRuns } from './measure-protocols.ts';
import { checkLinks, type RowLinks } from './protocol-links.ts';

export interface TableCell {
  readonly value: string;
  readonly note?: string | undefined;
  readonly tone?: Tone;
}

interface TableColumn {
  readonly head: string;
  readonly isNumber?: boolean;
  readonly run: keyof RowRuns;
  readonly cell: (row: ProtocolRow, deployment: Deployment) => TableCell;
}

const problemNotes = {
  'atomic commit': 'all or none',
  consensus: 'replicated log',
  workflow: 'compensation',
} as const;

function behaviourCell(row: ProtocolRow, fault: 'leaderCrash' | 'partition'): TableCell {
  const isSaga = row.problem === 'workflow';
  switch (row[fault]) {
    case 'continues':
      return fault === 'partition'
        ? { value: 'available', note: 'majority side', tone: 'holds' }
        : { value: 'fails over', tone: 'holds' };
    case 'blocks':
      return isSaga
        ? { value: 'stalls', note: 'holds no locks', tone: 'unknown' }
        : { value: 'blocks', tone: 'unknown' };
    case 'disagrees':
      return { value: 'split brain', note: 'violates safety', tone: 'violated' };
  }
}

/** Formats milliseconds: two decimals below 1, one decimal below 100, and whole numbers from 100 on. */
export function formatMs(ms: number): string {
  return `${ms >= 100 ? formatCount(Math.round(ms)) : ms.toFixed(ms < 1 ? 2 : 1)}\u00a0ms`;
}

const formatQuantile = (estimate: QuantileEstimate | null): string =>
  estimate === null ? 'no data' : formatMs(estimate.value);

function loadNote(row: ProtocolRow, { perSecond }: Deployment): string | undefined {
  if (row.sustainedPerSecond !== null) {
    const rate = `${formatCount(Math.round(row.sustainedPerSecond))}/s`;
    // A replicated log's throughput may be limited by its number of clients rather than by its disk.
    return row.problem === 'consensus'
      ? `${rate} with ${loadClients} clients`
      : `overloaded: ${rate}`;
  }
  return perSecond > 0 && !row.isLoaded ? 'without load' : undefined;
}

export const protocolColumns: readonly TableColumn[] = [
  {
    head: 'solves',
    run: 'cost',
    cell: ({ problem }) => ({ value: problem, note: problemNotes[problem] }),
  },
  {
    head: 'crashes tolerated',
    run: 'tolerated',
    cell: ({ tolerated, sites }) => ({ value: `${tolerated} of ${sites}` }),
  },
  { head: 'leader crash', run: 'leaderCrash', cell: (row) => behaviourCell(row, 'leaderCrash') },
  { head: 'partition', run: 'partition', cell: (row) => behaviourCell(row, 'partition') },
  {
    head: 'round trips',
    isNumber: true,
    run: 'cost',
    cell: ({ roundTrips }) => ({ value: String(roundTrips) }),
  },
  {
    head: 'messages',
    isNumber: true,
    run: 'cost',
    cell: ({ messages }) => ({ value: String(messages) }),
  },
  {
    head: 'fsyncs',
    isNumber: true,
    run: 'cost',
    cell: ({ fsyncs, sequentialFsyncs }) => ({
      value: String(fsyncs),
      note: `${sequentialFsyncs} in series`,
    }),
  },
  {
    head: 'p50',
    isNumber: true,
    run: 'p50',
    cell: (row, deployment) => ({
      value: formatQuantile(row.p50Ms),
      note: loadNote(row, deployment),
    }),
  },
  {
    head: 'p99',
    isNumber: true,
    run: 'p99',
    cell: ({ p99Ms, failed, requests }) => ({
      value: formatQuantile(p99Ms),
      note: failed === 0 ? undefined : `${((100 * failed) / requests).toFixed(1)} % failed`,
    }),
  },
  {
    head: 'failover',
    isNumber: true,
    run: 'failover',
    cell: ({ failoverMs }) =>
      failoverMs === null
        ? { value: 'none', note: 'until restart' }
        : { value: formatQuantile(failoverMs) },
  },
];

interface TableLinks {
  /** For each row, links to the runs behind its cells. If set, each protocol name also links to its cluster view. */
  readonly runs: readonly RowLinks[] | undefined;
  /** Whether the fault matrix page with its checks is written too. */
  readonly hasChecks: boolean;
}

export function protocolTable(data: ProtocolData, { runs, hasChecks }: TableLinks): Table {
  const rows = data.rows.map((row, index) => ({
    row,
    runs: runs?.[index],
    checks: hasChecks ? checkLinks(row.protocol) : {},
  }));
  const nameOf = ({ row }: (typeof rows)[number]): Text => {
    const name = withTone('neutral', row.protocol);
    return runs === undefined ? name : link(clusterViewAddress(row.system), name);
  };
  return table(
    'Protocols compared',
    rows,
    [
      { head: 'protocol', cell: nameOf },
      ...protocolColumns.map(({ head, isNumber = false, run, cell }) => ({
        head,
        isNumber,
        cell: (entry: (typeof rows)[number]) =>
          cellText(cell(entry.row, data.deployment), entry.runs?.[run], entry.checks[run]),
      })),
    ],
    { isWide: true },
  );
}

function cellText({ value, note, tone }: TableCell, run?: string, check?: string): Text {
  const nonBreaking = value.replaceAll(' ', '\u00a0');
  const coloured = tone === undefined ? nonBreaking : withTone(tone, nonBreaking);
  const notes = [note, check && link(check, 'model check')].filter((part) => part !== undefined);
  return notes.reduce<Text>(withNote, run === undefined ? coloured : link(run, coloured));
}

/** How each column is measured. */
export function methodNotes({ failovers, rows }: ProtocolData): readonly Block[] {
  return [
    'The leader is the coordinator of a transaction, the elected leader of a log, or the orchestrator of a saga. It is in the first site. A site is one participant or replica, with the acceptor and standby leader that Paxos Commit adds to it. The saga always has three services.',
    'Crashes tolerated: how many sites, the leader’s first, can crash just before the outcome is known while the others still finish the request. For three-phase commit this assumes that a timeout always means a crash.',
    'Leader crash and partition: the worst result of injecting the fault after each step of one request, never repaired. The partition cuts off the leader’s site. These are simulations, not proofs. Where a cell links to a model check, the checker tried every execution of a small configuration with the same kind of fault.',
    'Round trips, messages and fsyncs: one request without faults. Client traffic and heartbeats are not counted. Neither are the acknowledgements of the decision and the fsyncs after it, which only let nodes forget the transaction. Fsyncs in series are those on the critical path.',
    `p50 and p99: from the leader starting a request until it knows the durable outcome, over the successful ones of ${formatCount(rows[0]?.requests ?? 0)} requests. Message loss and load apply to these two columns only. The models of the commit protocols run one transaction, so load does not apply to them. Only Raft uses group commit. Each log has ${loadClients} clients with one request in flight. A rate under p50 means that the protocol did not keep up with the load: the latency then leaves out the wait at the clients, which grows without bound.`,
    `Failover: the median of ${failovers} leader crashes, until a new leader acts or all participants have decided. It is mostly the timeout, which is the same for all protocols; heartbeats and retransmissions use a tenth of it. Raft and Multi-Paxos draw it between once and twice the setting. A Paxos Commit participant first asks the crashed leader, and so waits twice.`,
  ].map((text) => paragraph(text, 'note'));
}
