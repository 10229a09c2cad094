/** The charts of the incident study. */
import type { TopLevelSpec } from 'vega-lite';
import { colour } from '../../reports/page/palette.ts';
import { intervalChart } from '../interval-chart.ts';
import { headlinePolicies, type IncidentRow } from './incident-data.ts';
import { incidentLabel } from './incident-labels.ts';

/** The chart of the change in availability, in each incident, when one more policy is added to the `timeout` policy. */
export function policiesChart(rows: readonly IncidentRow[]): TopLevelSpec {
  const points = rows.flatMap(({ scenario, policy, effect }) => {
    const series = headlinePolicies[policy];
    if (series === undefined || effect === undefined) return [];
    return [{ row: incidentLabel(scenario), series, estimate: effect }];
  });
  return intervalChart(points, 'change in availability (points)', 100);
}

/** A heat map: the redder a cell, the more requests had no full response. Cells with fewer runs are in italics. */
export function availabilityChart(rows: readonly IncidentRow[]): TopLevelSpec {
  const maxRuns = Math.max(...rows.map(({ full }) => full?.n ?? 0));
  // Row order: `timeout` comes directly before the rows that add a policy to it.
  const rank = ({ policy }: IncidentRow): number =>
    policy === 'timeout' ? 1 : policy.includes(',') ? 2 : 0;
  const values = rows
    .toSorted((a, b) => rank(a) - rank(b))
    .flatMap(({ scenario, policy, full }) =>
      full === undefined
        ? []
        : [
            {
              incident: incidentLabel(scenario),
              policies: policy
                .replace(/,timeout$/, '')
                .replace('retry-budget,', 'budget, ')
                .replace(/^(?!none|.*timeout)/, '+ '),
              percent: Math.round(100 * full.mean),
              isRough: full.n < maxRuns,
            },
          ],
    );
  const axis = {
    domain: false,
    ticks: false,
    labelColor: colour('ink'),
    labelLimit: 200,
    labelPadding: 6,
  };
  return {
    data: { values },
    width: { step: 29 },
    height: { step: 24 },
    encoding: {
      x: {
        field: 'incident',
        type: 'nominal',
        sort: null,
        title: null,
        axis: { ...axis, orient: 'top', labelAngle: -90, labelAlign: 'left' },
      },
      y: { field: 'policies', type: 'nominal', sort: null, title: null, axis },
    },
    layer: [
      {
        mark: { type: 'rect', color: colour('red'), stroke: colour('paper') },
        encoding: {
          opacity: {
            field: 'percent',
            type: 'quantitative',
            scale: { domain: [0, 100], range: [0.6, 0] },
            legend: null,
          },
        },
      },
      {
        mark: {
          type: 'text',
          fontStyle: { expr: 'datum.isRough ? "italic" : "normal"' },
          fontWeight: { expr: 'datum.isRough ? "normal" : "bold"' },
        },
        encoding: { text: { field: 'percent', type: 'quantitative' } },
      },
    ],
  };
}
