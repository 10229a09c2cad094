// The closing lines of a run say what it has not measured, started or reached.
import { afterAll, expect, test } from 'vitest';
import { createUserFolder } from '../examples/pages.ts';
import { deep } from '../sizes.ts';
import { counterpoint, splitArguments } from './terminal.ts';

const folder = createUserFolder();
const file = folder.file(
  'clerk.ts',
  `
import { defineProcess, defineSystem, mark } from 'counterpoint';
import { createMachine, emit } from 'xstate';
const clerk = ({ marks, closes, ticks }) => createMachine({
  initial: 'idle',
  states: {
    idle: { on: { WORK: 'busy' }, after: ticks ? { 1: { target: 'idle', reenter: true } } : {} },
    busy: { after: { 30: { target: closes ? 'closed' : 'idle', actions: marks ? emit(mark('returned')) : [] } } },
    closed: { after: { 100: { target: 'closed', reenter: true } } },
  },
});
const load = (everyMs, end) => ({
  description: 'A load.',
  workload: [{ loop: 'open', arrivals: { kind: 'constant', everyMs }, mix: [{ operation: { type: 'WORK' } }], ...end }],
});
export const system = defineSystem({
  name: 'clerk',
  parameters: { marks: true, closes: false, ticks: false },
  nodes: (parameters) => ({ clerk: defineProcess({ machine: clerk(parameters), operations: [{ type: 'WORK' }] }) }),
  properties: ({ invariant }) => [invariant('one clerk', ({ all }) => all.length === 1)],
  settled: ({ all }) => all.every((one) => !one.in('busy')),
  scenarios: { three: load(100, { operations: 3 }), hour: load(60_000, { untilMs: 3_600_000 }) },
});`,
);
afterAll(() => folder.remove());

async function outputOf(flags: string): Promise<string> {
  const line = `run ${file} --seed 1 ${flags}`;
  const { out, err } = await counterpoint(splitArguments(line), { width: 200 });
  return (out + err).replace(/\s+/g, ' ');
}

test('a system that marks no response has no availability, outage or incident', async () => {
  const unmarked = await outputOf('--set marks=false');
  expect(unmarked).toContain("no process has emitted mark('returned')");
  expect(unmarked).not.toMatch(/availability|outage|Incident|got no response|no recovery/);
  expect(await outputOf('--set marks=true')).toContain('availability 100 %');
});

test('an outcome counts the operations that have not started, and are not late yet', async () => {
  expect(await outputOf('--set closes=true --horizon 500')).toMatch(
    /completed: .*; 2 operations have not started yet/,
  );
});

deep.test('a load is cut after a million further events, unless a horizon is given', async () => {
  const flags = '--scenario hour --set ticks=true --json';
  const { cut } = JSON.parse(await outputOf(flags));
  // The first ten seconds, and then an event in each millisecond.
  expect(cut.atMs / 1000).toBeCloseTo(1010, -1);
  expect(cut).toMatchObject({ isRequested: false, before: expect.stringMatching(/load.*events/) });
  expect(JSON.parse(await outputOf(`${flags} --horizon 1100000`)).cut).toMatchObject({
    atMs: 1_100_000,
    isRequested: true,
  });
});
