/** Validation of a definition does not depend on earlier definitions, or on rounding. */
import { expect, test } from 'vitest';
import { createMachine } from 'xstate';
import { check, defineProcess, defineSystem, run } from '../../src/index.ts';

const machine = createMachine({
  initial: 'working',
  states: { working: { after: { service: 'done' } }, done: {} },
}).provide({ delays: { service: 1.001 } });

const systemWith = (work: string) =>
  defineSystem({
    name: 'worker',
    nodes: () => ({ p: defineProcess({ machine, work: [work as never] }) }),
    properties: ({ invariant }) => [invariant('up', ({ processes }) => processes.p.up)],
  });

test('a misspelt name in `work` is rejected after the same machine was accepted', () => {
  run(systemWith('service'), { seed: 1 });
  expect(() => run(systemWith('servise'), { seed: 1 })).toThrow(
    'no delay called "servise" (in work)',
  );
});

test('a tick may be any whole number of microseconds', () => {
  const checkWith = (tickMs: number) =>
    check(systemWith('service'), { timing: 'timed', scope: { tickMs } });
  expect(checkWith(1.001).verdict).toBe('holds');
  expect(() => checkWith(1.0005)).toThrow('tickMs');
});
