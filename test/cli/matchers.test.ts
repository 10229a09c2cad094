/** A failing matcher prints a readable trace, and a command that replays it. */
import { rmSync } from 'node:fs';
import { afterAll, expect, test } from 'vitest';
import { run, variant } from '../../src/index.ts';
import { matchers } from '../../src/vitest/matchers.ts';
import { runProgram } from '../examples/pages.ts';
import { full } from '../sizes.ts';
import { system } from './outbox-machines.ts';

expect.extend(matchers);

const dualWrite = { parameters: { publish: 'dual-write' } };
const writtenPaths: string[] = [];
afterAll(() => {
  for (const path of writtenPaths) rmSync(path, { force: true });
});

function failureOf(assertion: () => void) {
  try {
    assertion();
  } catch (error) {
    const { message } = error as Error;
    const command = /^ {2}npx counterpoint (.*)$/m.exec(message)?.[1]?.split(' ') ?? [];
    writtenPaths.push(...command.slice(1, 2));
    return { message, command };
  }
  throw new Error('expected the assertion to fail, but it passed');
}

test('passes for a system that holds', () => {
  expect(system).toHold();
  expect(system).toHoldInRun({ seed: 1 });
  expect(system).not.toHold(dualWrite);
});

test('a counterexample is printed as a trace, and its command replays it', async () => {
  const { message, command } = failureOf(() => expect(system).toHold(dualWrite));
  expect(message).toContain('violated: a saved order is picked');
  expect(message).toContain('orders then crashes');
  expect(message.split('\n').length).toBeLessThan(25);
  expect(command.at(-1)).toBe('--story');
  const { code, printed } = await runProgram(command);
  expect({ code, printed }).toEqual({
    code: 1,
    printed: expect.stringContaining('orders then crashes'),
  });
});

test('the command loads the module of the failing system, however that was imported', async () => {
  const loaded = await import('./exported-variant.js');
  const { command } = failureOf(() => expect(loaded.system).toHold());
  expect(await runProgram(command)).toMatchObject({
    code: 1,
    printed: expect.stringContaining('the final state matches the recording'),
  });
});

test('a system that no module exports is not taken for the imported one', () => {
  const { command } = failureOf(() => expect({ ...system }).toHold(dualWrite));
  expect(command.at(-1)).toBe('--recorded');
});

full.test('a run of a variant is shown as it was recorded', async () => {
  const alwaysViolated = variant(system, 'never', {
    properties: ({ invariant }) => [
      invariant('nothing is picked', ({ records }) => records('warehouse').durable.length === 0),
    ],
  });
  const { message, command } = failureOf(() => expect(alwaysViolated).toHoldInRun({ seed: 1 }));
  expect(message).toContain('warehouse receives ORDER_PLACED from orders');
  expect(command.at(-1)).toBe('--recorded');
  expect((await runProgram(command)).printed).toContain('ORDER_PLACED');
});

test('unknown fails, also with not', () => {
  expect(failureOf(() => expect(system).toHold({ maxStates: 3, stages: false })).message).toContain(
    'unknown',
  );
  expect(
    failureOf(() => expect(system).not.toHold({ maxStates: 3, stages: false })).message,
  ).toContain('unknown');
});

test('a result in place of the system is rejected', () => {
  expect(() => expect(run(system, { seed: 1 })).toHold()).toThrow('write expect(system).toHold(');
});
