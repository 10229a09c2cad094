// A workflow file as a system: the checker says of its statechart what the search over the definition says.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { type AnySystem, check, run } from '../../src/index.ts';
import { readWorkflow, workflowFindings, workflowSystem } from '../../src/workflows/index.ts';
import { root } from '../cli/terminal.ts';
import { deepSized } from '../sizes.ts';
import { definitions } from './generated.ts';

const systemOf = (text: string): AnySystem =>
  workflowSystem(readWorkflow(text, 'test'), 'test') as unknown as AnySystem;

test('a check of the statechart and the findings of the definition agree', () => {
  let violated = 0;
  fc.assert(
    fc.property(definitions(['Task', 'Pass', 'Wait', 'Choice', 'Map'], 4), (definition) => {
      const text = JSON.stringify(definition);
      const kinds = new Set(
        workflowFindings(readWorkflow(text, 'test')).findings.map(({ kind }) => kind),
      );
      const { properties, complete } = check(systemOf(text), { stopAtViolation: false });
      const verdictOf = (name: string) => properties.find((one) => one.name === name)?.verdict;
      expect(complete).toBe(true);
      expect(verdictOf('it never waits forever')).toBe(kinds.has('waits') ? 'violated' : 'holds');
      expect(verdictOf('nothing stays half done')).toBe(
        kinds.has('half done') ? 'violated' : 'holds',
      );
      expect(verdictOf('no step has its effect twice')).toBe('holds');
      if (kinds.has('waits') || kinds.has('half done')) violated++;
    }),
    { seed: 23, numRuns: deepSized(400, 25) },
  );
  expect(violated).toBeGreaterThan(2);
});

test('a late answer lets a step happen twice, where time-outs may be wrong', () => {
  const text = JSON.stringify({
    StartAt: 'Charge',
    States: {
      Charge: {
        ...{ Type: 'Task', Resource: 'charge', TimeoutSeconds: 10, End: true },
        Retry: [{ ErrorEquals: ['States.Timeout'] }],
      },
    },
  });
  const verdict = (timing: 'synchronous' | 'asynchronous') =>
    check(systemOf(text), { timing, stopAtViolation: false }).properties.find(
      ({ name }) => name === 'no step has its effect twice',
    )?.verdict;
  expect([verdict('synchronous'), verdict('asynchronous')]).toEqual(['holds', 'violated']);
});

test('a run without failures succeeds after the time that the services take', () => {
  const order = readFileSync(join(root, 'docs/examples/order.asl.json'), 'utf8');
  const { verdict, metrics } = run(systemOf(order), { seed: 1, scenario: 'reliable' });
  expect(verdict).toBe('holds');
  expect(metrics.marks.done).toBe(3);
});
