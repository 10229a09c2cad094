/** The form of declared sweeps is validated when the system is defined. */
import { expect, test } from 'vitest';
import { defineSystem } from '../../src/index.ts';

const vary = { attempts: [1, 3] };

test.each([
  [{ vary }, /have no names/],
  [[{ vary }], /have no names/],
  [{ a: { very: vary } }, /no field "very"/],
  [{ a: {} }, /vary is undefined/],
  [{ a: { vary: { attempts: 3 } } }, /vary.attempts is 3/],
  [{ a: { vary: { attempts: [] } } }, /one or more values/],
  [{ a: { vary, objectives: ['p99Ms'] } }, /given by name/],
  [{ a: { vary, objectives: { p99Ms: 'min' } } }, /'lowest'/],
  [{ a: { vary, objectives: { availability: 0.99 } } }, /atLeast/],
  [{ a: { vary, objectives: { availability: { atLeast: '99%' } } } }, /NUMBER/],
  [{ a: { vary, objectives: { availability: { above: 0.99 } } } }, /no field "above"/],
  [{ a: { vary, answerWithinMs: 0 } }, /answerWithinMs is 0/],
])('the sweeps %j are rejected', (sweeps, message) => {
  expect(() => defineSystem({ name: 'x', nodes: () => ({}), sweeps: sweeps as never })).toThrow(
    message,
  );
});
