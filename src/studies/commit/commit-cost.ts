/** The cost of a fault-free commit: messages and forced writes by number of participants. */
import type { TopLevelSpec } from 'vega-lite';
import { twoPhaseCommit } from '../../protocols/commit/two-phase-commit/system.ts';
import { lineLabels } from '../../reports/diagrams/charts.ts';
import { colour } from '../../reports/page/palette.ts';
import type { Seed } from '../../simulator/kernel/random.ts';
import { run } from '../../simulator/run.ts';

export interface CostRow {
  readonly participants: number;
  readonly messages: number;
  readonly forcedWrites: number;
  /** The expected number of messages, 4N: PREPARE, VOTE, COMMIT and ACK for each participant. */
  readonly messagesClaimed: number;
  /**
   * The expected forced writes, 2N + 1: each participant's prepared and commit records, and the coordinator's commit.
   */
  readonly forcedWritesClaimed: number;
}

const messagesClaimed = (participants: number): number => 4 * participants;
const forcedWritesClaimed = (participants: number): number => 2 * participants + 1;

/** Measures the messages and forced writes of one fault-free run for each number of participants. */
export function measureCost(counts: readonly number[], seed: Seed): readonly CostRow[] {
  return counts.map((participants) => {
    const { metrics } = run(twoPhaseCommit, {
      seed,
      scenario: 'fault-free',
      parameters: { participants },
    });
    return {
      participants,
      messages: metrics.messages.sent,
      forcedWrites: metrics.writes.forced,
      messagesClaimed: messagesClaimed(participants),
      forcedWritesClaimed: forcedWritesClaimed(participants),
    };
  });
}

/** The chart of cost by number of participants. Points are measured; lines are the formulas. */
export function costChart(rows: readonly CostRow[]): TopLevelSpec {
  const series = [
    { name: '4N messages', measured: 'messages', claimed: 'messagesClaimed' },
    {
      name: '2N + 1 fsyncs',
      measured: 'forcedWrites',
      claimed: 'forcedWritesClaimed',
    },
  ] as const;
  const values = series.flatMap(({ name, measured, claimed }) =>
    rows.map((row) => ({
      series: name,
      participants: row.participants,
      measured: row[measured],
      claimed: row[claimed],
    })),
  );
  const colours = [colour('blue'), colour('violet')];
  const last = rows.at(-1);
  const labels = series.map(({ name, claimed }, index) => ({
    text: name,
    x: last?.participants ?? 0,
    y: last?.[claimed] ?? 0,
    colour: colours[index] as string,
  }));
  const x = {
    field: 'participants',
    type: 'quantitative',
    title: 'participants N',
    axis: { tickMinStep: 1, grid: false },
    scale: { domainMin: 0, domainMax: Math.max(...rows.map((row) => row.participants)) },
  } as const;
  const color = {
    field: 'series',
    type: 'nominal',
    legend: null,
    scale: { domain: series.map(({ name }) => name), range: colours },
  } as const;
  const shape = {
    field: 'series',
    type: 'nominal',
    legend: null,
    scale: { domain: series.map(({ name }) => name), range: ['circle', 'square'] },
  } as const;
  const y = (field: string) => ({ field, type: 'quantitative', title: 'per transaction' }) as const;
  return {
    height: 230,
    data: { values },
    layer: [
      { mark: { type: 'line', strokeWidth: 1.5 }, encoding: { x, y: y('claimed'), color } },
      {
        mark: { type: 'point', filled: true, size: 55, opacity: 1 },
        encoding: { x, y: y('measured'), color, shape },
      },
      lineLabels(labels, 90),
    ],
  };
}
