import { expect, test } from 'vitest';
import { run, type Schedule } from '../../src/index.ts';
import { twoPhaseCommit } from '../../src/protocols/index.ts';

function reported(faults: Schedule): readonly string[] {
  const events: string[] = [];
  const fault = ({ fault }: { fault: string }, isActive: boolean, atUs: number) =>
    events.push(`${fault} ${isActive ? 'begins' : 'ends'} ${atUs / 1000}`);
  run(twoPhaseCommit, { seed: 1, faults, listener: { fault } });
  return events;
}

test('a listener hears each repetition of a fault, until a heal ends it early', () => {
  const repeat = { everyMs: 10, times: 3 };
  expect(
    reported([
      { fault: 'slow', node: 'p1', factor: 2, atMs: 1, forMs: 5, repeat },
      { fault: 'heal', atMs: 13 },
    ]),
  ).toEqual(['slow begins 1', 'slow ends 6', 'slow begins 11', 'slow ends 13']);
});

test('a crash ends a pause, once', () => {
  expect(
    reported([
      { fault: 'pause', node: 'p1', atMs: 1, forMs: 50 },
      { fault: 'crash', node: 'p1', atMs: 4, forMs: 5 },
    ]),
  ).toEqual(['pause begins 1', 'pause ends 4']);
});
