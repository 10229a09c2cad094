/** Scheduled disk faults (lost forces, failed writes, unreadable disks): which node they affect, and when. */
import { describe, expect, test } from 'vitest';
import {
  check,
  constant,
  describeDecision,
  instantiate,
  presetSchedule,
  type Run,
  run,
  type Schedule,
} from '../../src/index.ts';
import { twoPhaseCommit } from '../../src/protocols/index.ts';

/**
 * A message takes 10 ms and a forced write 5 ms, so p1 forces its vote from 10 to 15 ms and the decision from 40 to 45
 * ms.
 */
const settings = { latency: constant(10), forceLatency: constant(5), horizonMs: 3000 } as const;
const runWithFaults = (faults: Schedule, seed = 1): Run =>
  run(twoPhaseCommit, {
    seed,
    ...settings,
    faults,
    parameters: { votes: 'yes', participants: 2 },
    trace: true,
  });
const lines = ({ trace }: Run): string[] =>
  trace.map(({ atUs = 0, decision }) => `${atUs / 1000} ${describeDecision(decision)}`);
const linesMatching = (result: Run, pattern: RegExp): string[] =>
  lines(result).filter((line) => pattern.test(line));

describe('failed writes', () => {
  test('stop the node until the fault ends, and the run continues from its recovered log', () => {
    const result = runWithFaults([{ fault: 'failed-write', node: 'p1', forMs: 60 }]);
    expect(linesMatching(result, /fail|restart/)).toEqual([
      '15 fail the write of p1',
      expect.stringMatching(/^60 restart p1 with [01] of the tail$/),
    ]);
    expect([result.verdict, result.outcome]).toEqual(['holds', 'recovered']);
    expect(result.metrics).toMatchObject({ failedWrites: 1, crashes: 1, restarts: 1 });
  });

  test('keep it down when the fault is permanent', () => {
    const result = runWithFaults([{ fault: 'failed-write', node: 'coordinator' }]);
    expect(linesMatching(result, /restart/)).toEqual([]);
    expect([result.verdict, result.outcome]).toEqual(['holds', 'blocked']);
  });

  test('keep it down until the last of several ends', () => {
    const result = runWithFaults([
      { fault: 'failed-write', node: 'p1', forMs: 60 },
      { fault: 'failed-write', node: 'p1', atMs: 50, forMs: 100, probability: 0.5 },
      { fault: 'read-error', node: 'p1', atMs: 55, forMs: 120 },
    ]);
    expect(linesMatching(result, /restart/)).toEqual([expect.stringMatching(/^175 restart p1/)]);
  });

  test('end with the healing of their node, and of no other', () => {
    const faults = (nodes: readonly string[]): Schedule => [
      { fault: 'failed-write', node: 'p1' },
      { fault: 'heal', atMs: 80, nodes },
    ];
    expect(linesMatching(runWithFaults(faults(['p1'])), /restart/)).toEqual([
      expect.stringMatching(/^80 restart p1/),
    ]);
    expect(linesMatching(runWithFaults(faults(['p2'])), /restart/)).toEqual([]);
  });

  test('occur with their given probability, from their own random stream', () => {
    let failed = 0;
    for (let seed = 0; seed < 200; seed++) {
      const faults = [{ fault: 'failed-write', node: 'p1', probability: 0.3, forMs: 20 }] as const;
      const { metrics } = runWithFaults(faults, seed);
      failed += metrics.failedWrites;
    }
    // Binomial(200, 0.3): within four standard deviations.
    expect(Math.abs(failed - 60)).toBeLessThan(4 * Math.sqrt(200 * 0.3 * 0.7));
  });

  test('have a crash point after the decision, but not after the record', () => {
    const after = { moment: 'after', nth: 1, message: 'prepared' } as const;
    const failedWrite = { fault: 'failed-write', node: 'p1', forMs: 60 } as const;
    const waiting = runWithFaults([failedWrite, { fault: 'crash', node: 'p1', point: after }]);
    expect(waiting.unreached).toHaveLength(1);
    // p1's first three steps are the delivery of PREPARE, the choice of its vote, and the failed write.
    const third = { moment: 'after', nth: 3, any: 'decision' } as const;
    const dead = runWithFaults([
      failedWrite,
      { fault: 'crash', node: 'p1', point: third, forMs: 7 },
    ]);
    expect(linesMatching(dead, /restart/)).toEqual([expect.stringMatching(/^22 restart p1/)]);
  });
});

describe('a disk that cannot be read', () => {
  test('prevents a node from restarting before the fault ends', () => {
    const result = runWithFaults([
      { fault: 'crash', node: 'p1', atMs: 20, forMs: 10 },
      { fault: 'read-error', node: 'p1', forMs: 90 },
    ]);
    expect(linesMatching(result, /restart/)).toEqual([expect.stringMatching(/^90 restart p1/)]);
    expect(result.outcome).toBe('recovered');
  });

  test('does nothing to one that is up, or that was to stay down', () => {
    const faults = [{ fault: 'read-error', node: 'p1', forMs: 90 }] as const;
    expect(runWithFaults(faults).digest).toBe(runWithFaults([]).digest);
    const down = runWithFaults([...faults, { fault: 'crash', node: 'p1', atMs: 20 }]);
    expect(linesMatching(down, /restart/)).toEqual([]);
  });
});

describe('lost forced writes', () => {
  const lostForce = { fault: 'lost-force', node: 'p1', forMs: 20 } as const;

  test('change nothing in a run without a crash', () => {
    const durableLines = linesMatching(runWithFaults([]), /./);
    const lostForceLines = linesMatching(runWithFaults([lostForce]), /./);
    expect(lostForceLines.filter((line) => !/force of/.test(line))).toEqual(
      durableLines.filter((line) => line !== '15 durable p1'),
    );
    expect(linesMatching(runWithFaults([lostForce]), /force of/)).toEqual([
      '15 lose the force of p1',
    ]);
    expect(runWithFaults([lostForce]).metrics.lostForces).toBe(1);
  });

  test('let a crash lose a write that was acknowledged as durable', () => {
    const crash = { fault: 'crash', node: 'p1', atMs: 30, forMs: 50, tail: 'lost' } as const;
    const result = runWithFaults([lostForce, crash]);
    expect(linesMatching(result, /restart/)).toEqual(['80 restart p1 with 0 of the tail']);
    expect(linesMatching(runWithFaults([crash]), /restart/)).toEqual([
      '80 restart p1 with 0 of the tail',
    ]);
    expect(runWithFaults([crash]).verdict).toBe('holds');
    expect(result.verdict).toBe('violated');
  });
});

/**
 * The published result for two-phase commit when a prepared participant loses its stable storage: it violates atomicity
 * or durability (test/calibration/fault-matrix.json, row stableStorageLoss).
 */
describe('two-phase commit without stable storage', () => {
  const violatedBy = (preset: string): readonly string[] => {
    const instance = instantiate(twoPhaseCommit);
    const violatedNames = new Set<string>();
    for (let seed = 0; seed < 150; seed++) {
      const faults = presetSchedule(instance, preset, seed);
      const { properties } = run(twoPhaseCommit, { seed, faults });
      for (const { name, verdict } of properties)
        if (verdict === 'violated') violatedNames.add(name);
    }
    return [...violatedNames].sort();
  };

  test.each(['lost-force', 'disk-loss'])('is broken by %s in a simulated run', (preset) => {
    expect(violatedBy(preset)).toEqual(expect.arrayContaining(['AC1 agreement', 'durability']));
  });

  test.each(['full-disk', 'read-error'])('survives %s', (preset) => {
    expect(violatedBy(preset)).toEqual([]);
  });

  const config = { parameters: { participants: 1, votes: 'yes' } } as const;
  const checkWithin = (scope: Readonly<Record<string, unknown>>) =>
    check(twoPhaseCommit, { ...config, scope, stopAtViolation: false, maxStates: 400_000 });

  test.each([{ lostForces: 1 }, { diskLosses: 1 }])(
    'is broken within %o and one crash, as the checker finds',
    (diskFault) => {
      const { properties } = checkWithin({
        crashes: 1,
        loss: false,
        duplication: false,
        ...diskFault,
      });
      const violated = properties.filter(({ verdict }) => verdict === 'violated');
      expect(violated.map(({ name }) => name)).toEqual(
        expect.arrayContaining(['AC1 agreement', 'durability']),
      );
    },
  );

  test('holds within two failed writes', () => {
    const result = checkWithin({ crashes: 0, failedWrites: 2, loss: false, duplication: false });
    expect([result.verdict, result.complete]).toEqual(['holds', true]);
  });
});
