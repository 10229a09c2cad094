// Statecharts show every state, are byte-for-byte reproducible, and escape names.
import { expect, test } from 'vitest';
import { createMachine } from 'xstate';
import { machineChart } from '../../src/reports/diagrams/machine-chart.ts';
import { statechart } from '../../src/reports/diagrams/statechart.ts';

const machine = createMachine({
  id: 'door',
  initial: 'closed',
  states: {
    closed: { on: { OPEN: 'open', KNOCK: {} } },
    open: {
      initial: 'ajar',
      on: { CLOSE: 'closed' },
      after: { 100: 'closed' },
      states: { ajar: {}, '<script>alert(1)</script>': {} },
    },
  },
});

test('every state and every transition is drawn, reproducibly', async () => {
  const chart = machineChart('a door', [machine], ['door.open']);
  const svg = await statechart(chart);
  expect(await statechart(chart)).toBe(svg);
  for (const text of ['door', 'closed', 'open', 'ajar', 'OPEN', 'CLOSE, after 100', 'KNOCK'])
    expect(svg).toContain(`>${text}<`);
  // Two initial-state dots, and one thick border for the highlighted state.
  expect(svg.match(/<circle/g)).toHaveLength(2);
  expect(svg.match(/stroke-width="3"/g)).toHaveLength(1);
});

test('a long guard is written once, in a footnote', async () => {
  const guard = 'isWithinOpeningHoursAndNobodyStandsInTheWay';
  const gate = createMachine({
    initial: 'a',
    on: { OPEN: { guard, target: '.b' } },
    states: { a: {}, b: {} },
  });
  const svg = await statechart(machineChart('', [gate]));
  expect(svg.match(/[^>]*\[1\][^<]*/g)).toEqual(['OPEN [1]', 'OPEN [1]', `[1] ${guard}`]);
});

test('a hostile name stays text, and nothing is loaded', async () => {
  const svg = await statechart(machineChart('<b>', [machine]));
  expect(svg).not.toMatch(/<script|<b>|https?:\/\/(?!www\.w3\.org)/);
});
