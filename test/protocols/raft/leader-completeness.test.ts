/** Leader completeness for a compacted log, whose snapshot can be ahead of the marks that the observer has seen. */
import { expect, test } from 'vitest';
import type { RaftView } from '../../../src/protocols/logs/raft/observer.ts';
import { leaderCompleteness } from '../../../src/protocols/logs/raft/properties.ts';

/** A leader of term 3 with only a snapshot, after the entries 1 and 2 of term 1 were applied. */
function viewWith(snapshot: { readonly index: number; readonly term: number }): RaftView {
  const applied = { term: 1, command: null, during: 1 };
  const context = { term: 3, log: [{ type: 'snapshot', state: null, ...snapshot }] };
  const leader = { address: 's1', up: true, in: () => true, context };
  return { all: [leader], observed: { entries: { 1: applied, 2: applied } } } as never;
}

test.each([
  ['ends at the last applied entry', { index: 2, term: 1 }, true],
  ['ends at an entry whose mark still waits for a write', { index: 4, term: 3 }, true],
  ['ends before an applied entry', { index: 1, term: 1 }, false],
  ['ends at an entry of another term', { index: 2, term: 2 }, false],
])('a snapshot that %s', (_, snapshot, holds) => {
  expect(leaderCompleteness.holds(viewWith(snapshot))).toBe(holds);
});
