/** The estimators of a benchmark under load, on an M/D/1 queue from Lindley's recursion. */
import { expect, test } from 'vitest';
import { benchmarkSizes } from '../../src/studies/benchmark/budget.ts';
import {
  afterTransient,
  autocorrelation,
  canBound,
  isOverloaded,
  isSteady,
  replicatedQuantile,
} from '../../src/studies/benchmark/steady-state.ts';
import { queueLatencies, trueQuantile } from './single-server.ts';

const { runs, long } = benchmarkSizes.usual.table;
const experiments = (perSecond: number) =>
  Array.from({ length: 40 }, (_, seed) =>
    Array.from({ length: runs }, (_, run) => queueLatencies(perSecond, long, runs * seed + run)),
  );
const isEverOverloaded = (all: number[][], perSecond: number): boolean =>
  all.some((_, at) => isOverloaded(all.slice(0, at + 1), perSecond));

test.each([
  [0.5, 250, 40],
  [0.99, 250, 40],
  [0.5, 450, 40],
  [0.99, 450, 0],
])(
  'the interval of the quantile %d at %d/s misses in at most 6 of 40 seeds',
  (level, perSecond, required) => {
    const truth = trueQuantile(perSecond, level);
    const printed = experiments(perSecond)
      .filter((all) => !isEverOverloaded(all, perSecond))
      .map((all) => all.map(afterTransient))
      .filter((all) => isSteady(all) && canBound(all.flat().length, autocorrelation(all, 1), level))
      .flatMap((all) => replicatedQuantile(all, level, true) ?? []);
    const missed = printed.filter(({ low, high }) => truth < low || high < truth);
    expect(printed.length).toBeGreaterThanOrEqual(required);
    expect(missed.length).toBeLessThanOrEqual((6 * printed.length) / 40);
  },
);

test('a queue at 110 % is overloaded', () => {
  expect(experiments(550).every((all) => isEverOverloaded(all, 550))).toBe(true);
});

test('a queue at its capacity is seldom taken for steady', () => {
  const steady = experiments(500).filter((all) => isSteady(all.map(afterTransient)));
  expect(steady.length).toBeLessThanOrEqual(6);
});

test('120 samples cannot bound a p99', () => {
  expect(replicatedQuantile([queueLatencies(100, 120, 1)], 0.99, false)).toBeUndefined();
});
