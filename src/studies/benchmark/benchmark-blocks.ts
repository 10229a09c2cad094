/** The top of the page that compares systems: the advice, the table, what is not equal, the charts and the method. */

import {
  type Block,
  dataFile,
  details,
  heading,
  list,
  paragraph,
  table,
  withTone,
} from '../../reports/page/document.ts';
import { regionWarning } from '../protocols/deployment.ts';
import type { TableCell } from '../protocols/protocol-cells.ts';
import { cellText } from '../protocols/protocol-table.ts';
import { adviceOf } from './advice.ts';
import { benchmarkCharts } from './benchmark-charts.ts';
import {
  type BenchmarkData,
  type BenchmarkRow,
  cellOf,
  columnsOf,
  figureCell,
  isMeasured,
  loadColumns,
  type MeasuredRow,
  partsOf,
} from './columns.ts';
import { grouped, inequalitiesOf, situationOf } from './conditions.ts';
import { lateRequests } from './full-service.ts';
import { deferral } from './lone-work.ts';
import type { CellName } from './measurement.ts';
import { latencyRunsOf } from './summary.ts';

export type CellLinks = Readonly<Partial<Record<CellName | 'verdict', string>>>;

export async function benchmarkBlocks(
  data: BenchmarkData,
  linksOf: (system: string) => CellLinks,
): Promise<readonly Block[]> {
  const { rows, deployment } = data;
  const measured = rows.filter(isMeasured);
  const inequalities = inequalitiesOf(data);
  const warning = regionWarning(deployment);
  return [
    list(
      adviceOf(data).map(({ text, isViolation }) =>
        isViolation ? withTone('violated', text) : text,
      ),
    ),
    paragraph(
      `${situationOf(data)} Idle costs and outages are those of a client at the first site. Ranges are 95\u00a0% confidence intervals, and in the HTML page a cell opens its run.`,
      'note',
    ),
    table(
      'Systems compared',
      rows,
      [
        {
          head: 'system',
          cell: (row) =>
            cellText({
              value: row.system,
              tone: 'neutral',
              notes: [
                isMeasured(row) &&
                  (row.mix.length > 0
                    ? `mix; costs and outages of ${row.operation}`
                    : row.operation),
              ],
            }),
        },
        {
          head: 'verdict',
          cell: ({ system, verdict, evidence }) =>
            cellText({ value: verdict, tone: verdict, notes: [evidence] }, linksOf(system).verdict),
        },
        ...columnsOf(rows).map(({ name, head, group }) => ({
          head,
          group,
          cell: (row: BenchmarkRow) => cellText(cellOf(row, name), linksOf(row.system)[name]),
        })),
      ],
      { isCards: true },
    ),
    ...grouped(measured, (row) => [`has latency runs of ${latencyRunsOf(row)}.`]).map((text) =>
      paragraph(text, 'note'),
    ),
    ...latencyByPart(measured),
    ...(warning === undefined ? [] : [paragraph(withTone('unknown', warning))]),
    ...(inequalities.length === 0 ? [] : [heading('What is not equal'), list(inequalities)]),
    ...otherOperations(measured, linksOf),
    ...workUnderLoad(measured),
    ...(await benchmarkCharts(measured)),
    details('Method and placement', [
      ...method.map((text) => paragraph(text)),
      list(measured.map(placementText)),
      paragraph(dataFile('benchmark.json', data)),
    ]),
  ];
}

function latencyByPart(rows: readonly MeasuredRow[]): readonly Block[] {
  if (rows.every(({ byRegion, mix }) => byRegion.length + mix.length === 0)) return [];
  const parts = partsOf(rows);
  const title = 'Latency by region and operation';
  return [
    heading(title),
    table(title, parts, [
      { head: 'requests', cell: ({ label }) => label },
      ...rows.map(({ system, verdict }, at) => ({
        head: verdict === 'violated' ? `${system} (violated)` : system,
        cell: ({ cells }: (typeof parts)[number]) => cellText(cells[at] as TableCell),
      })),
    ]),
  ];
}

function workUnderLoad(rows: readonly MeasuredRow[]): readonly Block[] {
  if (!rows.some(({ underLoad }) => underLoad)) return [];
  const title = 'Work per request under load';
  return [
    heading(title),
    table(title, rows, [
      { head: 'system', cell: ({ system }) => system },
      ...loadColumns.map(({ head, cellOf }) => ({
        head,
        cell: (row: MeasuredRow) => cellText(cellOf(row)),
      })),
    ]),
  ];
}

function otherOperations(
  rows: readonly MeasuredRow[],
  linksOf: (system: string) => CellLinks,
): readonly Block[] {
  const entries = rows.flatMap(({ system, verdict, otherOperations }) =>
    otherOperations.map((entry) => ({
      ...entry,
      links: linksOf(system),
      system: verdict === 'violated' ? `${system} (violated)` : system,
    })),
  );
  if (entries.length === 0) return [];
  return [
    heading('Other operations, without load'),
    table('Other operations, one at a time', entries, [
      { head: 'system', cell: ({ system }) => system },
      { head: 'operation', cell: ({ operation }) => operation },
      ...(['p50Ms', 'messages', 'fsyncs'] as const).map((name) => ({
        head: name.replace('Ms', ''),
        cell: (entry: (typeof entries)[number]) =>
          cellText(figureCell(entry[name], name), entry.links[`${entry.operation} ${name}`]),
      })),
    ]),
  ];
}

function placementText({ system, sites, caller, requests, parameters }: MeasuredRow): string {
  const places = sites.map(
    ({ nodes, region }) => `${nodes.join(' + ')}${region === null ? '' : ` in ${region}`}`,
  );
  const values = Object.entries(parameters).map(([name, value]) => `${name}=${value}`);
  return `${system}: ${places.join(', ')}; ${requests} requests, the first at ${caller}. ${values.join(' ')}`;
}

const method = [
  'The leader is in the first site. Clients are beside it, except that with regions, latency is measured from every site. They never fail. Their messages to other sites take time, can be lost and are counted. Scenarios are ignored.',
  'Latency runs from the arrival of a request to its response, after a warm-up. A system is overloaded if its backlog keeps growing. It includes aborts, which are the requests that abort or fail. Loss, load and added faults apply to these columns.',
  `Messages between sites, and fsyncs, are those of a run with lone requests minus those of an idle run, on a fast network without loss. Deferred work is awaited for ${deferral.leastWait} timeouts, or for twice the longest timer of up to ${deferral.longestTimer} timeouts. Unlike in the protocol table, acknowledgements count. Heartbeats do not, nor do the deferred messages that replace heartbeats of their own type. Under load, they are all those of the named window in one run of at least 1,000 requests, heartbeats included. That run has only the faults that last. The busiest disk has the share of the time in which it writes.`,
  'One site crashes or is cut off during a request, and is never repaired. Failover is the time from a fault of the leader until another node leads. The outage is the client’s longest wait for a success, at the worst site of each run; a fault that is masked leaves the latency of one request. A system with one request has the time until it is settled instead. All three are medians.',
  `For the crashes survived, one site after another crashes, the leader first, until one of at least ${lateRequests} requests fails that come 2 × nodes + 6 timeouts later. The count is then lowered until every set of so many sites is survived, each in two opposite orders. This is an observation, and no proof.`,
];
