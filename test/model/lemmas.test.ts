/** Lemmas: invariants that are evaluated only with the parameter `lemmas`, which `fuzz` sets by default. */
import { check, defineProcess, defineSystem, invariant, replay, run, variant } from 'counterpoint';
import { fuzz } from 'counterpoint/fuzzing';
import { expect, test } from 'vitest';
import { createMachine } from 'xstate';

const machine = createMachine({
  id: 'valve',
  initial: 'closed',
  states: { closed: { after: { 10: 'leaking' } }, leaking: {} },
});
const nodes = () => ({ valve: defineProcess({ machine }) });
const safe = invariant('safe', () => true);
const tight = invariant('tight', ({ all }) => !all.some((process) => process.in('leaking')));
const system = defineSystem({ name: 'pipe', nodes, properties: [safe], lemmas: [tight] });
const withLemmas = { lemmas: true } as never;

const verdicts = ({ properties }: { properties: readonly { name: string; verdict: string }[] }) =>
  properties.map(({ name, verdict }) => `${name} ${verdict}`);

test('run and check evaluate lemmas only with the parameter', () => {
  expect(verdicts(run(system, { seed: 1 }))).toEqual(['safe holds']);
  expect(verdicts(check(system))).toEqual(['safe holds']);
  expect(run(system, { seed: 1 }).parameters).toEqual({});
  expect(verdicts(run(system, { seed: 1, parameters: withLemmas }))).toContain('tight violated');
  expect(verdicts(check(system, { parameters: withLemmas }))).toContain('tight violated');
});

test('fuzz finds a violated lemma, and its run file replays', () => {
  const result = fuzz(system);
  expect(verdicts(result)).toEqual(['safe holds', 'tight violated']);
  const [violation] = result.violations;
  expect(violation).toMatchObject({ property: 'tight', parameters: { lemmas: true } });
  expect(replay(system, violation?.runFile as never).violated).toEqual(['tight']);
});

test('fuzz leaves them out on request, and for a variant with other properties', () => {
  const withoutLemmas = fuzz(system, { runs: 80, parameters: { lemmas: false } as never });
  expect(verdicts(withoutLemmas)).toEqual(['safe holds']);
  const withOtherProperties = variant(system, 'other', { properties: [safe] });
  expect(verdicts(fuzz(withOtherProperties, { runs: 80 }))).toEqual(['safe holds']);
});

test.each([
  [() => run(system, { seed: 1, parameters: { lemmas: 'yes' } as never }), /"yes".*true or false/],
  [() => defineSystem({ name: 'pipe', nodes, lemmas: tight as never }), /must be a list/],
  [
    () => defineSystem({ name: 'pipe', nodes, properties: [safe], lemmas: [safe] }),
    /two properties/,
  ],
  [() => defineSystem({ name: 'pipe', nodes, lemmas: [], parameters: { lemmas: 1 } }), /reserved/],
])('invalid input %# is rejected', (call, message) => {
  expect(call).toThrow(message);
});

test('the observer is extended only while lemmas are evaluated', () => {
  const observedSystem = defineSystem({
    name: 'pipe',
    nodes,
    observe: { initial: { isExtended: false as boolean }, on: (observed) => observed },
    observeForLemmas: ({ on }) => ({ initial: { isExtended: true }, on }),
    lemmas: [safe],
  });
  expect(run(observedSystem, { seed: 1 }).end.observed).toEqual({ isExtended: false });
  expect(run(observedSystem, { seed: 1, parameters: withLemmas }).end.observed).toEqual({
    isExtended: true,
  });
  expect(() =>
    defineSystem({ name: 'pipe', nodes, observeForLemmas: (observer) => observer }),
  ).toThrow(/add observe/);
});

test('`nodes` gets only the declared parameters', () => {
  const strict = defineSystem({
    ...system,
    nodes: (parameters) => {
      expect(parameters).toEqual({});
      return nodes();
    },
  });
  expect(run(strict, { seed: 1, parameters: withLemmas }).parameters).toEqual({ lemmas: true });
});
