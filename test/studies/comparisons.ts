import type { AnySystem } from '../../src/index.ts';
import { adviceOf } from '../../src/studies/benchmark/advice.ts';
import { type BenchmarkSettings, benchmark } from '../../src/studies/benchmark/benchmark.ts';
import type { MeasuredRow } from '../../src/studies/benchmark/columns.ts';
import { deploy } from '../../src/studies/benchmark/deploy.ts';
import { type Figure, hasValue } from '../../src/studies/benchmark/figure.ts';
import { deploymentFrom } from '../../src/studies/protocols/deployment.ts';
import type { Quorums } from './quorums.ts';

export const west = ['us-west-1', 'us-east-1', 'eu-west-1'];
export const majority = { GET: 2, PUT: 2 };
export const roles: NonNullable<Quorums['clients']>[] = [
  [['PUT'], ['GET']],
  [['GET'], ['GET'], ['PUT'], ['GET']],
  [['GET'], ['PUT', 'GET']],
  [['PUT'], ['GET'], ['PUT'], ['GET'], ['PUT'], ['GET']],
];
export const reading = (percent: number) => ({
  mix: [
    { operation: { type: 'GET' }, weight: percent },
    { operation: { type: 'PUT' }, weight: 100 - percent },
  ],
});

export function rowOf(
  name: string,
  system: AnySystem,
  set = {},
  more: Partial<BenchmarkSettings> = {},
): MeasuredRow {
  const { measurement } = benchmark(system, {
    deployment: deploymentFrom(set),
    parameters: {},
    seed: 1,
    quick: true,
    ...more,
  });
  if ('reason' in measurement) throw new Error(measurement.reason);
  return { system: name, verdict: 'holds', evidence: '', lacks: [], ...measurement };
}

export function testbedOf(system: AnySystem, set = {}) {
  const seeds = [1, 2, 3, 4, 5, 6];
  const settings = { deployment: deploymentFrom(set), given: {}, seeds, clientMs: 0 };
  return deploy(system, {}, settings)[0].testbed;
}

export const said = (about: string, ...rows: MeasuredRow[]) =>
  adviceOf({ deployment: deploymentFrom({}), faults: null, rows }).find(
    ({ topic }) => topic === about,
  )?.text ?? '';
export const winnerOf = (...rows: MeasuredRow[]) =>
  /^Lowest[^:]*: (\w+)/.exec(said('Latency', ...rows))?.[1];
export const numberOf = (figure: Figure | undefined) =>
  hasValue(figure) ? figure.value : Number.NaN;
