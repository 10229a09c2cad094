/**
 * Staged checks, and the sampling that follows the last stage, on a system whose bug needs a chosen number of steps.
 */
import { expect, test } from 'vitest';
import { assign, createMachine, emit } from 'xstate';
import { resolveConfig } from '../../src/checker/config.ts';
import { searchDeviations } from '../../src/checker/stages/deviations.ts';
import { checkInStages, checkSmaller } from '../../src/checker/stages/staged-check.ts';
import { systemWalkable } from '../../src/checker/walks/walkable.ts';
import {
  type AnySystem,
  check,
  defineProcess,
  defineSystem,
  type RunFile,
  replay,
  send,
  type View,
} from '../../src/index.ts';
import type { Stage } from '../../src/model/system/stage.ts';

const countOf = ({ all }: View): number =>
  all[0]?.up ? (all[0].context as { count: number }).count : 0;

/** Counts timeouts up to `limit`; the bug is at `bugAt`. */
const counter = (bugAt: number): AnySystem =>
  defineSystem({
    name: 'counter',
    parameters: { limit: 1_000_000 },
    nodes: ({ limit }) => ({
      counter: defineProcess({
        machine: createMachine({
          context: { count: 0 },
          initial: 'counting',
          states: {
            counting: {
              always: { guard: ({ context }) => context.count >= limit, target: 'done' },
              after: {
                1: {
                  target: 'counting',
                  reenter: true,
                  actions: assign({ count: ({ context }) => context.count + 1 }),
                },
              },
            },
            done: {},
          },
        }),
      }),
    }),
    properties: ({ invariant }) => [invariant('no bug', (view) => countOf(view as View) !== bugAt)],
  });

const stageUpTo = (limit: number, reaches = {}): Stage => ({
  description: `up to ${limit}`,
  parameters: { limit },
  reaches,
});
const options = { pulse: () => true, onStage: () => {} };

test('holds with the bounds of the last stage, if every stage holds and sampling finds nothing', () => {
  const staged = checkInStages(
    counter(500),
    [stageUpTo(2), stageUpTo(5, { three: (view: View) => countOf(view) === 3 })],
    options,
  );
  expect(staged.result).toMatchObject({ verdict: 'holds', parameters: { limit: 5 }, distinct: 6 });
  expect(staged.result.properties.map(({ name }) => name)).toEqual(['no bug']);
  expect(staged.stages.map(({ verdict, reached }) => [verdict, reached])).toEqual([
    ['holds', {}],
    ['holds', { three: true }],
  ]);
  expect(staged.sampling).toMatchObject({ reached: ['three'], deviations: { count: 0 } });
});

test.each([
  [4, undefined, 5],
  [30, 'deviations', 1_000_000],
  [60, 'walks', 1_000_000],
])('a bug at step %i is found by %s, and replays', (bugAt, foundBy, limit) => {
  const { result, sampling } = checkInStages(counter(bugAt), [stageUpTo(2), stageUpTo(5)], options);
  expect([result.verdict, sampling?.foundBy, result.parameters.limit]).toEqual([
    'violated',
    foundBy,
    limit,
  ]);
  const file = result.properties[0]?.counterexample as RunFile;
  expect([file.decisions.length, replay(counter(bugAt), file).same]).toEqual([bugAt, true]);
});

test('a stage that misses its milestone, or is never searched, gives unknown', () => {
  const vacuous = checkInStages(
    counter(500),
    [stageUpTo(2, { three: (view: View) => countOf(view) === 3 })],
    { ...options, pulse: () => true },
  );
  expect([vacuous.result.verdict, vacuous.stages[0]?.reached]).toEqual([
    'unknown',
    { three: false },
  ]);
  let isStopped = false;
  const onStage = () => {
    isStopped = true;
  };
  const stopped = checkInStages(counter(500), [stageUpTo(2), stageUpTo(400), stageUpTo(401)], {
    onStage,
    pulse: () => !isStopped,
  });
  expect([stopped.result.verdict, stopped.stages.map(({ verdict }) => verdict)]).toEqual([
    'unknown',
    ['holds', 'unknown'],
  ]);
});

/** The receiver gets three messages, and `isWrong` judges their order. */
const orderingSystem = (isWrong: (order: string, crashes: number) => boolean): AnySystem =>
  defineSystem({
    name: 'ordering',
    nodes: () => ({
      receiver: defineProcess({
        machine: createMachine({
          context: { order: '' },
          on: {
            '*': { actions: assign({ order: ({ context, event }) => context.order + event.type }) },
          },
        }),
      }),
      sender: defineProcess({
        machine: createMachine({
          entry: [...'abc'].map((type) => emit(send('receiver', { type }))),
        }),
      }),
    }),
    properties: ({ invariant }) => [
      invariant(
        'order',
        ({ processes, faults }) =>
          !isWrong(processes.receiver.up ? processes.receiver.context.order : '', faults.crashes),
      ),
    ],
  });

test.each([
  ['abc', 0],
  ['bac', 1],
  ['cba', 2],
])('the order %s needs %i deviations: no lower bound is claimed for it', (wrongOrder, needed) => {
  const config = resolveConfig(
    orderingSystem((order) => order === wrongOrder),
    {},
  );
  const model = systemWalkable(config, {});
  const results = Array.from({ length: 20 }, (_, steps) =>
    searchDeviations(config, model, { steps, length: 10 }),
  );
  expect(Math.max(...results.map(({ deviations }) => deviations?.count ?? -1))).toBe(needed - 1);
  expect(results.at(-1)?.found?.path).toHaveLength(3);
});

test('a result within smaller bounds never turns `unknown` for the declared scope into `holds`', () => {
  const system = { ...orderingSystem(() => false), scope: { crashes: 2 } };
  const { result, stages } = checkSmaller(system, check(system, { maxStates: 5 }), options);
  expect(result.verdict).toBe('unknown');
  expect(stages.map(({ verdict, scope }) => [verdict, scope])).toEqual([
    ['holds', { crashes: 0 }],
    ['holds', { crashes: 1 }],
  ]);
});
