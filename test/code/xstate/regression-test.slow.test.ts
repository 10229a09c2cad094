// Exported tests fail on the machine that they were made for, and pass on a corrected one.
import { transformSync } from 'esbuild';
import fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import * as xstate from 'xstate';
import { sized } from '../../sizes.ts';
import { analyseSamples, end, machineWith } from './machines.ts';
import { machineOf, machineSpec, samples } from './random-machines.ts';

/** The results of the tests that are exported for `created`, when they import `testedMachine`. */
async function results(
  created: xstate.AnyStateMachine,
  testedMachine: xstate.AnyStateMachine,
  config: object,
) {
  const { program, counterexamples } = await analyseSamples(created, config);
  const source = program.regressionTest?.(counterexamples, {
    module: 'machine',
    name: 'it',
    samples: 'samples',
  });
  const tests: [string, () => Promise<void>][] = [];
  const modules = {
    xstate,
    vitest: { expect, test: (...one: (typeof tests)[number]) => tests.push(one) },
    machine: { it: testedMachine },
    samples: { it: config },
  };
  new Function('require', transformSync(source ?? '', { format: 'cjs' }).code)(
    (name: 'xstate') => modules[name],
  );
  const all: Record<string, string> = {};
  for (const [name, run] of tests)
    all[name] = await run().then(
      () => 'passes',
      ({ name }: Error) => name,
    );
  return all;
}

test('each test fails an assertion on a random machine', async () => {
  vi.spyOn(console, 'warn').mockImplementation(() => {});
  const config = { ...samples, errors: { ticker: [] }, bounds: { states: 500 } };
  const outcomes: string[] = [];
  for (const spec of fc.sample(machineSpec, { seed: 6, numRuns: sized(40, 3) })) {
    const machine = machineOf(spec, () => expect.unreachable('the body of an actor ran'));
    const all = await results(machine, machine, config);
    expect(
      Object.entries(all).filter(([, one]) => one !== 'AssertionError'),
      JSON.stringify(spec),
    ).toEqual([]);
    outcomes.push(...Object.values(all));
  }
  expect(outcomes.length).toBeGreaterThan(5);
});

test('a deadlock of one region fails its test, although another region runs', async () => {
  const toggle = { initial: 'a', states: { a: { on: { T: 'b' } }, b: { on: { T: 'a' } } } };
  const machine = (onError: object) => {
    const loading = { invoke: { src: 'charge', onDone: 'ready', onError } };
    const work = { initial: 'loading', states: { loading, ready: {} } };
    return machineWith({ both: { type: 'parallel', states: { toggle, work } } });
  };
  const config = { bounds: { crashes: 0 }, ignore: ['unbounded-wait'] };
  const [faulty, fixed] = [machine({}), machine({ target: 'ready' })];
  expect(Object.values(await results(faulty, faulty, config))).toEqual(['AssertionError']);
  expect(Object.values(await results(faulty, fixed, config))).toEqual(['passes']);
});

test('and passes after the fix', async () => {
  const faulty = machineWith({
    a: { invoke: { src: 'reserve', onDone: 'b' } },
    b: {},
    failed: end,
  });
  const after = { 50: 'undo' };
  const fixed = machineWith({
    a: { invoke: { src: 'reserve', onDone: 'b', onError: 'undo' }, after },
    b: { after },
    undo: { invoke: { src: 'release', onDone: 'failed' } },
    failed: end,
  });
  const config = { compensations: { reserve: 'release' }, bounds: { crashes: 0 } };
  const names = [
    'unhandled-rejection: reserve',
    'unbounded-wait: reserve',
    'missing-compensation: reserve',
    'deadlock: b',
  ];
  const all = (outcome: string) => Object.fromEntries(names.map((name) => [name, outcome]));
  expect(await results(faulty, faulty, config)).toEqual(all('AssertionError'));
  expect(await results(faulty, fixed, config)).toEqual(all('passes'));
});
