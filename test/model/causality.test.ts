/** Compares vector clocks with happened-before, computed as the reflexive transitive closure of message passing. */
import { expect, test } from 'vitest';
import { type NodeEvent, nodeEvents, type Run, run, type VectorClock } from '../../src/index.ts';
import { twoPhaseCommit } from '../../src/protocols/index.ts';

/** Duplication, loss, crashes and restarts, with equal messages in flight at the same time. */
const faultyRun = (seed: number): Run =>
  run(twoPhaseCommit, {
    seed,
    scenario: 'fault-free',
    parameters: { participants: 2, cooperative: true },
    horizonMs: 600,
    faults: [
      { fault: 'duplication', probability: 0.4 },
      { fault: 'loss', probability: 0.2 },
      { fault: 'crash', node: seed % 2 === 0 ? 'coordinator' : 'p1', atMs: 20, forMs: 100 },
    ],
    trace: true,
  });

/** Returns, for each event, the events that happened before it, following program order and send-to-receive edges. */
function happenedBefore(
  { trace }: Run,
  events: readonly NodeEvent[],
): readonly ReadonlySet<number>[] {
  const inFlight: { readonly message: string; readonly sentBy: number }[] = [];
  const latestOf = new Map<string, number>();
  const before: Set<number>[] = [];
  const messageKey = (envelope: { from: string; to: string; message: object }): string =>
    JSON.stringify([envelope.from, envelope.to, envelope.message]);
  const consume = (message: string, isDuplicate: boolean): number => {
    const position = inFlight.findIndex((candidate) => candidate.message === message);
    const { sentBy } = inFlight[position] ?? { sentBy: -1 };
    if (!isDuplicate) inFlight.splice(position, 1);
    return sentBy;
  };
  const recordEvent = (event: number, causes: readonly number[]): void => {
    const ancestors = new Set<number>();
    for (const cause of causes) {
      ancestors.add(cause);
      for (const earlier of before[cause] ?? []) ancestors.add(earlier);
    }
    before[event] = ancestors;
    const { node, effects } = events[event] as NodeEvent;
    latestOf.set(node, event);
    for (const effect of effects)
      if (effect.type === 'send')
        inFlight.push({ message: messageKey(effect.envelope), sentBy: event });
  };
  const latest = (node: string): readonly number[] => {
    const event = latestOf.get(node);
    return event === undefined ? [] : [event];
  };
  const starts = events.filter(({ index }) => index === undefined).length;
  for (let event = 0; event < starts; event++) recordEvent(event, []);
  let event = starts;
  for (const [index, { decision }] of trace.entries()) {
    if (decision.type === 'drop') consume(messageKey(decision), false);
    if (events[event]?.index !== index) continue;
    const causes = [...latest(events[event]?.node ?? '')];
    if (decision.type === 'deliver')
      causes.push(consume(messageKey(decision), decision.duplicate === true));
    recordEvent(event++, causes);
  }
  expect(before).toHaveLength(events.length);
  return before;
}

function isLess(left: VectorClock, right: VectorClock): boolean {
  const nodes = [...new Set([...Object.keys(left), ...Object.keys(right)])];
  const isAtMost = nodes.every((node) => (left[node] ?? 0) <= (right[node] ?? 0));
  return isAtMost && nodes.some((node) => (left[node] ?? 0) < (right[node] ?? 0));
}

test('e happened before f exactly when the clock of e is less than that of f', () => {
  let concurrent = 0;
  let ordered = 0;
  for (let seed = 0; seed < 20; seed++) {
    const result = faultyRun(seed);
    const events = nodeEvents(result);
    const before = happenedBefore(result, events);
    for (const [f, { clock }] of events.entries())
      for (const [eventIndex, { clock: otherClock }] of events.entries()) {
        const isBefore = before[f]?.has(eventIndex) === true;
        if (isLess(otherClock, clock) !== isBefore)
          expect.fail(`seed ${seed}: ${eventIndex} and ${f}`);
        if (isBefore) ordered++;
        else if (before[eventIndex]?.has(f) !== true) concurrent++;
      }
  }
  expect(Math.min(concurrent, ordered)).toBeGreaterThan(1000);
});

test('a node counts each of its own events once, and no other node counts them', () => {
  for (let seed = 0; seed < 20; seed++) {
    const counts = new Map<string, number>();
    for (const { node, clock } of nodeEvents(faultyRun(seed))) {
      counts.set(node, (counts.get(node) ?? 0) + 1);
      expect(clock[node]).toBe(counts.get(node));
      for (const [peer, count] of Object.entries(clock))
        expect(count).toBeLessThanOrEqual(counts.get(peer) ?? 0);
    }
  }
});
