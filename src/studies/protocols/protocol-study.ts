/** The page of `compare deployment`: the protocol table for the user's node count, latencies, loss, disks and load. */
import type { TopLevelSpec } from 'vega-lite';
import { chart } from '../../reports/diagrams/charts.ts';
import { code, heading, paragraph, table, withTone } from '../../reports/page/document.ts';
import { colour } from '../../reports/page/palette.ts';
import { shellCommand } from '../../reports/page/shell-command.ts';
import { studyPage } from '../../reports/page/study-page.ts';
import type { Study, StudyOptions } from '../study.ts';
import { candidates } from './candidates.ts';
import {
  deploymentFrom,
  deploymentSettings,
  describeDeployment,
  regionWarning,
} from './deployment.ts';
import {
  measureProtocols,
  type ProtocolData,
  type ProtocolRow,
  sampleSizes,
} from './measure-protocols.ts';
import { runLinks } from './protocol-links.ts';
import { methodNotes, protocolTable } from './protocol-table.ts';

export const protocolParts = candidates.length;

/** The systems whose runs the table links to. */
export const protocolSystems = [...new Set(candidates.map(({ system }) => system.name))];

export const commitVersusConsensus =
  'Atomic commit makes different databases all commit or all abort, so it needs every vote; consensus keeps replicas of the same data in one order, so a majority is enough. Neither replaces the other: Spanner and CockroachDB run two-phase commit over Paxos or Raft groups.';

export async function protocolStudy(options: StudyOptions): Promise<Study<ProtocolData>> {
  const { quick, full = false, seed, progress, assumptions = {}, explorer = false } = options;
  const deployment = deploymentFrom(assumptions);
  const sizes = full ? sampleSizes.full : sampleSizes.quick;
  const measured = measureProtocols(deployment, sizes, seed, (name) => progress(name, true));
  const { data } = measured;
  const warning = regionWarning(deployment);
  const settings = Object.entries(assumptions).map(([name, value]) => `${name}=${value}`);
  const page = studyPage({
    title: 'The protocols in your deployment',
    summary: [
      `The protocols were simulated with ${describeDeployment(deployment)}.`,
      'Compare only those that solve the same problem.',
      explorer
        ? 'Each cell opens the run behind it, and each name a live cluster.'
        : 'The method is below the chart.',
    ],
    command: shellCommand([
      'deployment',
      ...(quick ? ['--quick'] : full ? ['--full'] : []),
      ...(settings.length === 0 ? [] : ['--set', ...settings]),
    ]),
    overview: [
      protocolTable(data, { runs: explorer ? runLinks(measured) : undefined, hasChecks: false }),
      ...(warning === undefined ? [] : [paragraph(withTone('unknown', warning))]),
    ],
    sections: [
      {
        heading: 'Two different problems',
        text: commitVersusConsensus,
        charts: [await chart(latencyChart(data.rows), 'Latency by protocol')],
        caption: `Bars: p50. Lines: from p50 to p99. n = ${sizes.requests} requests each, seed ${seed}.`,
        file: 'protocols.json',
        data,
      },
    ],
    blocks: [
      heading('Method'),
      ...methodNotes(data),
      heading('Settings'),
      paragraph(['Change them with ', code('--set NAME=VALUE'), '.']),
      table('Settings', Object.entries(deploymentSettings), [
        { head: 'name', cell: ([name]) => code(name) },
        { head: 'meaning', cell: ([, meaning]) => meaning },
      ]),
    ],
    cells: [],
  });
  return { document: page, data, cells: [], explored: protocolSystems };
}

function latencyChart(rows: readonly ProtocolRow[]): TopLevelSpec {
  const values = rows.flatMap(({ protocol, problem, p50Ms, p99Ms }) =>
    p50Ms === null || p99Ms === null
      ? []
      : [{ protocol, problem, p50: p50Ms.value, p99: p99Ms.value }],
  );
  const y = { field: 'protocol', type: 'nominal', sort: null, title: null } as const;
  const x = (field: string) => ({ field, type: 'quantitative', title: 'latency (ms)' }) as const;
  const color = {
    field: 'problem',
    type: 'nominal',
    sort: null,
    scale: { range: [colour('violet'), colour('blue'), colour('teal')] },
  } as const;
  return {
    data: { values },
    width: 230,
    height: { step: 26 },
    layer: [
      { mark: { type: 'bar', height: 14 }, encoding: { y, x: x('p50'), color } },
      {
        mark: { type: 'rule', color: colour('ink') },
        encoding: { y, x: x('p50'), x2: { field: 'p99' } },
      },
    ],
  };
}
