// A workflow file under an orchestrator: without crashes it does what the managed service does.
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { check, run } from '../../src/index.ts';
import { executedWorkflow } from '../../src/workflows/engines/index.ts';
import { readWorkflow, workflowFindings } from '../../src/workflows/index.ts';
import { deepSized } from '../sizes.ts';
import { definitions } from './generated.ts';

const read = (definition: object) => readWorkflow(JSON.stringify(definition), 'test');
const verdictsOf = (definition: object, parameters: object, scope: object = {}) => {
  const system = executedWorkflow(read(definition), 'test');
  const { properties, complete } = check(system, {
    parameters: { engine: 'central', ...parameters },
    ...{ scope: scope as never, stopAtViolation: false, maxStates: 100_000 },
  });
  const verdicts: Readonly<Record<string, string>> = Object.fromEntries(
    properties.map((one) => [one.name, one.verdict]),
  );
  return { complete: String(complete), ...verdicts };
};

test('without crashes, a check under an orchestrator and the findings agree', () => {
  let violated = 0;
  fc.assert(
    fc.property(definitions(['Task', 'Pass', 'Wait', 'Map', 'Choice'], 3), (definition) => {
      const kinds = new Set(workflowFindings(read(definition)).findings.map(({ kind }) => kind));
      const verdictFor = (kind: 'waits' | 'half done') => (kinds.has(kind) ? 'violated' : 'holds');
      const verdicts: Readonly<Record<string, string>> = verdictsOf(definition, { known: 'yes' });
      expect(verdicts).toMatchObject({
        'nothing stays half done': verdictFor('half done'),
        'no step has its effect twice': 'holds',
      });
      // Of a loop that only data end, a check sees some rounds, and says that it does not know the end.
      expect([verdictFor('waits'), 'unknown']).toContain(verdicts['it never waits forever']);
      if (kinds.has('waits') || kinds.has('half done')) violated++;
    }),
    { seed: 23, numRuns: deepSized(200, 12) },
  );
  expect(violated).toBeGreaterThan(0);
});

const task = (name: string, more: object) => ({ Type: 'Task', Resource: name, ...more });
const order = {
  StartAt: 'Reserve',
  States: { Reserve: task('a', { Next: 'Charge' }), Charge: task('b', { End: true }) },
};

test('a crash of the engine repeats what was under way, unless tasks know their calls', () => {
  const twice = 'no step has its effect twice';
  expect(verdictsOf(order, {}, { crashes: 1 })).toMatchObject({ [twice]: 'violated' });
  expect(verdictsOf(order, { known: 'yes' }, { crashes: 1 })).toMatchObject({
    ...{ complete: 'true', 'it never waits forever': 'holds', [twice]: 'holds' },
  });
});

test('a run goes on after a crash, and does nothing twice where tasks know their calls', () => {
  const system = executedWorkflow(read(order), 'test');
  const parameters = { known: 'yes' };
  const { verdict, metrics } = run(system, { seed: 1, scenario: 'engine-crash', parameters });
  expect([verdict, metrics.marks.done, metrics.marks.recovered]).toEqual(['holds', 2, 1]);
});
