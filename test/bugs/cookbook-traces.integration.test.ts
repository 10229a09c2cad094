/** The short trace of each bug of the cookbook shows the step in which it differs from the correct design. */
import { expect, test } from 'vitest';
import { type AnySystem, type RunFile, verify } from '../../src/index.ts';
import { explain } from '../../src/reports/index.ts';
import { stepText } from '../../src/reports/trace/text.ts';
import { misbehaviour } from './misbehaviour.ts';

const bugs = [
  ['cache-invalidation', { invalidation: 'delete' }],
  ['choreography', { acksFirst: true }],
  ['idempotency-keys', { keys: 'per-call' }],
  ['idempotency-keys', { keys: 'expiring' }],
  ['lease', { fences: 'nothing' }],
  ['lease', { fences: 'writes' }],
  ['trip', { remembersRefunds: false }],
  ['try-confirm-cancel', { remembersCancels: false }],
  ['write-skew', { isolation: 'snapshot' }],
] as const;

/** The steps in which a service executes a call, up to their results. */
const executedIn = (steps: readonly string[] = []) =>
  steps
    .map((step) => step.replace('finds nothing', 'succeeds'))
    .filter((step) => / (succeeds|returns|fails)\b/.test(step))
    .map((step) => step.replace(/, after its key has expired,|, but .*/g, ''));

test.each(bugs)('%s with %j', async (name, parameters) => {
  const { system } = (await import(`../../docs/examples/designs/${name}.ts`)) as {
    system: AnySystem;
  };
  const { properties } = verify(system, { parameters }).result;
  const violated = properties.find(({ verdict }) => verdict === 'violated');
  const file = violated?.counterexample as RunFile;
  const { hidden } = misbehaviour(system, { parameters }, file);
  expect(hidden).toEqual([]);
  // The values have the names of the design, and not those of the disks that hold them.
  const { causes, calls } = explain(system, file);
  expect(causes.facts.join()).toMatch(/^(?!.*records\()./);
  // The trace is read from the messages, and the search has described its own path of calls.
  expect(executedIn(calls?.steps.map(stepText))).toEqual(executedIn(violated?.calls?.steps));
});
