/** The findings of the front page in order, each with its picture, its data and its detail page. */
import type { TopLevelSpec } from 'vega-lite';
import { chart } from '../../reports/diagrams/charts.ts';
import type { Block } from '../../reports/page/document.ts';
import { detectionChart } from '../alerts/alert-study-page.ts';
import type { ComparisonData } from '../comparison.ts';
import { policiesChart } from '../incidents/incident-charts.ts';
import { outageChart, placementChart } from '../latency/latency-charts.ts';
import { responsesCaption, responsesChart } from '../orchestrators/orchestrator-page.ts';
import { locksChart } from '../orders/order-page.ts';
import { failoverChart } from '../validation/validation-page.ts';
import { crashFinding, partitionFinding } from './commit-findings.ts';
import { crashSlider, splitBrainRun } from './example-runs.ts';
import type { Finding } from './finding.ts';
import {
  alertFinding,
  orchestratorFinding,
  orderFinding,
  retryFinding,
  stormFinding,
} from './study-findings.ts';
import {
  duelFinding,
  electionFinding,
  outageFinding,
  quorumFinding,
  validationFinding,
} from './time-findings.ts';

export interface Topic {
  /** Computes the finding; undefined if the data do not support it. */
  readonly finding: (data: ComparisonData) => Finding | undefined;
  readonly picture?: (
    data: ComparisonData,
    explored: readonly string[],
  ) => Block | Promise<Block> | undefined;
  /** How to read the picture. */
  readonly legend?: string;
  readonly data: (data: ComparisonData) => unknown;
  /** The name of the data file. Default: derived from the name of the page. */
  readonly dataName?: string;
  readonly file: string;
}

const chartIfAny = (label: string, spec: TopLevelSpec | undefined) => spec && chart(spec, label);

export const topics: readonly Topic[] = [
  {
    finding: crashFinding,
    picture: ({ seed }, explored) => crashSlider(seed, explored),
    legend: 'p1, p2 and p3 are the participants; amber means in doubt.',
    data: ({ doubt }) => doubt,
    file: 'two-phase-commit.html',
  },
  {
    finding: partitionFinding,
    picture: (_, explored) => splitBrainRun(explored),
    data: ({ matrix }) => matrix,
    file: 'fault-matrix.html',
  },
  {
    finding: validationFinding,
    picture: ({ validation }) => {
      const row = validation?.rows.at(-1);
      return chartIfAny('Failover times, measured and predicted', row && failoverChart(row));
    },
    data: ({ validation }) => validation,
    file: 'etcd.html',
  },
  {
    finding: quorumFinding,
    picture: ({ latency }) =>
      chartIfAny(
        'Latency on two continents',
        latency && placementChart(latency.places, 'two continents'),
      ),
    legend: 'Short lines: the formulas of the papers for the measured latencies.',
    data: ({ latency }) => latency?.places,
    file: 'latency.html',
  },
  {
    finding: outageFinding,
    picture: ({ latency }) =>
      chartIfAny('Availability around a crash', latency && outageChart(latency.outages, 'crash')),
    legend: 'Blue: the share of requests that succeed within 100 ms. Grey: the leader is down.',
    data: ({ latency }) => latency?.outages,
    dataName: 'outages.json',
    file: 'latency.html',
  },
  {
    finding: orderFinding,
    picture: ({ orders }) =>
      chartIfAny('How long a row is locked', orders && locksChart(orders.rows)),
    data: ({ orders }) => orders?.rows,
    file: 'orders.html',
  },
  {
    finding: orchestratorFinding,
    picture: ({ orchestrators }) =>
      chartIfAny('Responses over time', orchestrators && responsesChart(orchestrators.rows)),
    legend: responsesCaption,
    data: ({ orchestrators }) => orchestrators?.rows,
    file: 'orchestrators.html',
  },
  {
    finding: retryFinding,
    picture: ({ incidents }) =>
      chartIfAny('Effect of one policy', incidents && policiesChart(incidents)),
    legend:
      'Each policy is added to a timeout, and compared with the timeout alone. Availability: requests with a full response within a second.',
    data: ({ incidents }) => incidents,
    file: 'incidents.html',
  },
  {
    finding: stormFinding,
    data: ({ incidents }) => incidents?.filter(({ scenario }) => scenario === 'retry-storm'),
    file: 'resilience.html',
  },
  {
    finding: alertFinding,
    picture: ({ alerts }) =>
      chartIfAny('Minutes until each alert fires', alerts && detectionChart(alerts)),
    data: ({ alerts }) => alerts?.incidents,
    file: 'alerts.html',
  },
  {
    finding: electionFinding,
    data: ({ elections }) => elections?.figure16,
    file: 'elections.html',
  },
  { finding: duelFinding, data: ({ duels }) => duels?.duels, file: 'duels.html' },
];

export function findingsOf(data: ComparisonData): readonly Finding[] {
  return topics.flatMap(({ finding }) => finding(data) ?? []);
}
