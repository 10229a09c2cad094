/** Compares metrics with the trace of the same run, and with times that are known in advance. */
import { describe, expect, test } from 'vitest';
import { type Fault, type Message, type Run, run } from '../../src/index.ts';
import { twoPhaseCommit } from '../../src/protocols/index.ts';
import { spansIn } from '../../src/simulator/metrics/span-recorder.ts';

const faultyRun = (seed: number): Run =>
  run(twoPhaseCommit, {
    seed,
    parameters: { participants: 3, votes: 'any' },
    horizonMs: 3000,
    faults: [
      { fault: 'loss', probability: 0.3, atMs: 0, forMs: 200 },
      { fault: 'duplication', probability: 0.3 },
      { fault: 'crash', node: seed % 2 === 0 ? 'coordinator' : 'p1', atMs: 25, forMs: 300 },
    ],
    trace: true,
  });

const nodeOf = (address: string): string => address.split('/')[0] ?? '';

describe('the counts of a run', () => {
  test('are those of its trace: by type, by node, in bytes', () => {
    for (let seed = 0; seed < 20; seed++) {
      const { metrics, trace, start } = faultyRun(seed);
      const sends = [...start, ...trace.flatMap(({ effects }) => effects)].flatMap((effect) =>
        effect.type === 'send' ? [effect.envelope] : [],
      );
      const bytes = (list: readonly { readonly message: Message }[]): number =>
        list.reduce((sum, { message }) => sum + JSON.stringify(message).length, 0);
      const deliveries = trace.flatMap(({ decision }) =>
        decision.type === 'deliver' ? [decision] : [],
      );
      const drops = trace.flatMap(({ decision }) => (decision.type === 'drop' ? [decision] : []));
      const countMessages = (
        matches: (envelope: { from: string; to: string; message: Message }) => boolean,
      ) => ({
        delivered: deliveries.filter(matches).length,
        duplicated: deliveries.filter(
          (delivery) => matches(delivery) && delivery.duplicate === true,
        ).length,
        dropped: drops.filter(matches).length,
      });
      expect(metrics.messages).toEqual({
        sent: sends.length,
        bytes: bytes(sends),
        ...countMessages(() => true),
      });
      for (const [type, counts] of Object.entries(metrics.messagesByType)) {
        const selected = sends.filter(({ message }) => message.type === type);
        const ofType = countMessages(({ message }) => message.type === type);
        expect(counts).toEqual({ sent: selected.length, bytes: bytes(selected), ...ofType });
      }
      for (const [node, counts] of Object.entries(metrics.nodes)) {
        const selected = sends.filter(({ from }) => nodeOf(from) === node);
        const inbound = countMessages(({ to }) => nodeOf(to) === node);
        expect(counts.messages).toEqual({
          sent: selected.length,
          bytes: bytes(selected),
          ...inbound,
        });
        const fired = trace.filter(
          ({ decision }) => decision.type === 'fire' && nodeOf(decision.process) === node,
        );
        expect(counts.timersFired).toBe(fired.length);
      }
    }
  });

  test('use the declared message sizes', () => {
    const { metrics } = run(twoPhaseCommit, { seed: 1, messageBytes: { PREPARE: 1000, VOTE: 50 } });
    expect(metrics.messagesByType.PREPARE).toMatchObject({ sent: 3, bytes: 3000 });
    expect(metrics.messagesByType.VOTE).toMatchObject({ sent: 3, bytes: 150 });
  });

  test('of spans match the trace, with open spans lasting until the end of the run', () => {
    for (let seed = 0; seed < 20; seed++) {
      const { metrics, trace, virtualMs } = faultyRun(seed);
      const spans = spansIn(trace, { from: 'uncertain', to: 'certain' });
      const lengths = spans.map(({ fromMs, toMs }) => (toMs ?? virtualMs) - fromMs);
      const { count, open, maxMs, meanMs, byProcess } = metrics.spans.inDoubt ?? { byProcess: {} };
      expect(count).toBe(spans.length);
      expect(open).toBe(spans.filter(({ toMs }) => toMs === null).length);
      if (spans.length === 0) continue;
      expect(maxMs).toBeCloseTo(Math.max(...lengths), 6);
      expect(meanMs).toBeCloseTo(
        lengths.reduce((sum, length) => sum + length, 0) / spans.length,
        6,
      );
      for (const [process, processSpans] of Object.entries(byProcess))
        expect(processSpans.count).toBe(spans.filter((span) => span.process === process).length);
    }
  });
});

describe('the availability of a node', () => {
  const upMs = (faults: readonly Fault[]): number | undefined => {
    const { metrics, virtualMs } = run(twoPhaseCommit, {
      seed: 1,
      scenario: 'coordinator-crash',
      horizonMs: 3000,
      faults,
    });
    expect(virtualMs).toBe(3000);
    const p1 = metrics.nodes.p1;
    expect(p1?.availability).toBeCloseTo((p1?.upMs ?? 0) / 3000, 9);
    return p1?.upMs;
  };

  test('leaves out the time in which it is down or paused, each moment once', () => {
    expect(upMs([])).toBe(3000);
    expect(upMs([{ fault: 'crash', node: 'p1', atMs: 100, forMs: 400 }])).toBe(2600);
    expect(upMs([{ fault: 'crash', node: 'p1', atMs: 2000 }])).toBe(2000);
    expect(upMs([{ fault: 'pause', node: 'p1', atMs: 100, forMs: 250 }])).toBe(2750);
    const overlappingPauses: Fault[] = [
      { fault: 'pause', node: 'p1', atMs: 100, forMs: 300 },
      { fault: 'pause', node: 'p1', atMs: 200, forMs: 300 },
    ];
    expect(upMs(overlappingPauses)).toBe(2600);
    expect(
      upMs([...overlappingPauses, { fault: 'crash', node: 'p1', atMs: 300, forMs: 400 }]),
    ).toBe(2400);
  });
});

test('the availability of nodes lies between 0 and 1 however late faults begin and end', () => {
  for (let seed = 0; seed < 40; seed++) {
    const { metrics } = run(twoPhaseCommit, {
      seed,
      faults: [
        { fault: 'pause', node: 'p1', atMs: seed, forMs: 500 },
        { fault: 'pause', node: 'p2', atMs: 3 * seed, forMs: 20 },
        { fault: 'crash', node: 'p3', atMs: 2 * seed, forMs: 900 },
        { fault: 'pause', node: 'coordinator', atMs: 60 + seed, forMs: 1 },
      ],
      horizonMs: 3000,
    });
    for (const [node, { availability }] of Object.entries(metrics.nodes)) {
      expect(availability, `${node} under seed ${seed}`).toBeGreaterThanOrEqual(0);
      expect(availability, `${node} under seed ${seed}`).toBeLessThanOrEqual(1);
    }
  }
  // The run ends at 55 ms, so a later pause does not reduce availability.
  const { metrics } = run(twoPhaseCommit, {
    seed: 1,
    faults: [{ fault: 'pause', node: 'p1', atMs: 200, forMs: 100 }],
  });
  expect(metrics.nodes.p1).toMatchObject({ upMs: 55, availability: 1 });
});
