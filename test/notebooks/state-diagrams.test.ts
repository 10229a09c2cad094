/** The site draws the states and transitions of the machine from which a diagram of the manual was generated. */
import { expect, test } from 'vitest';
import { createMachine } from 'xstate';
import { parseStateDiagram, withStateDiagrams } from '../../notebooks/kit/state-diagrams.ts';
import { stateDiagram } from '../examples/state-diagram.ts';

const diagram = stateDiagram(
  createMachine({
    id: 'door',
    initial: 'open',
    states: {
      open: { on: { CLOSE: 'closed' } },
      closed: {
        initial: 'unlocked',
        states: { unlocked: { after: { 100: 'locked' } }, locked: { on: { KEY: '#door.open' } } },
      },
    },
  }),
);

test('a diagram keeps its nesting, initial states and labels', () => {
  expect(parseStateDiagram(diagram.split('\n').slice(2, -2).join('\n'))).toMatchObject({
    initial: 'open',
    states: [
      { initial: 'closed_unlocked', children: [{ name: 'unlocked' }, { name: 'locked' }] },
      { name: 'open', children: [] },
    ],
    ways: [
      { from: 'open', to: 'closed', label: 'CLOSE' },
      { from: 'closed_unlocked', to: 'closed_locked', label: 'after 100' },
      { from: 'closed_locked', to: 'open', label: 'KEY' },
    ],
  });
});

test('each diagram of a page becomes a drawing, and unknown syntax stops the build', async () => {
  const page = await withStateDiagrams(`${diagram}\nText.\n\n${diagram}`);
  expect(page).toMatch(/^<div.*<\/svg><\/div>\n\nText\.\n\n<div.*<\/svg><\/div>\n$/);
  expect(() => parseStateDiagram('note right of open: hello')).toThrow('note right of open');
});
