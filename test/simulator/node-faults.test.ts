/** Faults of nodes: pauses, slowness, clocks, crash points of every kind, and healing. */
import { describe, expect, test } from 'vitest';
import { assign, setup } from 'xstate';
import {
  constant,
  type Decision,
  defineProcess,
  defineSystem,
  describeDecision,
  type Effect,
  type Fault,
  type Run,
  replay,
  run,
  runFileOf,
  type Schedule,
} from '../../src/index.ts';
import { twoPhaseCommit } from '../../src/protocols/index.ts';

/** A message takes 10 ms and a forced write 5 ms, so PREPARE arrives at 10 ms, the votes at 25 and COMMIT at 40. */
const runWithFaults = (faults: Schedule, seed = 1, participants = 2): Run => {
  const result = run(twoPhaseCommit, {
    seed,
    latency: constant(10),
    forceLatency: constant(5),
    horizonMs: 3000,
    faults,
    parameters: { votes: 'yes', participants },
    trace: true,
  });
  expect(replay(twoPhaseCommit, runFileOf(result)).same).toBe(true);
  return result;
};
const lines = ({ trace }: Run): string[] =>
  trace.map(({ atUs = 0, decision }) => `${atUs / 1000} ${describeDecision(decision)}`);
const decisionsOf = (result: Run, node: string): string[] =>
  lines(result).filter((line) =>
    new RegExp(`(-> ${node} |(durable|choose|fire) ${node}\\b)`).test(line),
  );
const outcomes = ({ metrics, outcome }: Run) => [metrics.crashes, metrics.restarts, outcome];

describe('a restart that a process requests by a mark', () => {
  const restartOnMark = { fault: 'restart', mark: 'uncertain', takesMs: 50 } as const;
  const [voted = ''] = lines(runWithFaults([])).filter((line) => line.includes('durable p2'));
  const votedAtMs = Number.parseFloat(voted);

  test('stops a node that is up, and takes its time', () => {
    const result = runWithFaults([{ ...restartOnMark, node: 'coordinator' }]);
    const coordinatorLines = lines(result).filter((line) =>
      /(crash|restart) coordinator/.test(line),
    );
    expect(coordinatorLines.map((line) => Number.parseFloat(line))).toEqual([
      votedAtMs,
      votedAtMs + 50,
    ]);
    expect(outcomes(result)).toEqual([1, 1, 'recovered']);
  });

  test('restarts a node that is down', () => {
    const result = runWithFaults([
      { fault: 'crash', node: 'p1', atMs: 12, forMs: 1000 },
      { ...restartOnMark, node: 'p1' },
    ]);
    const [restartLine = ''] = lines(result).filter((line) => line.includes('restart p1'));
    expect(Number.parseFloat(restartLine)).toBe(votedAtMs + 50);
  });
});

test('a crash ends a slowdown only if its cause is in the processes', () => {
  const endOf = (untilCrash: boolean): number =>
    runWithFaults([
      { fault: 'slow', node: 'p1', handlingMs: 100, untilCrash },
      { fault: 'crash', node: 'p1', atMs: 5, forMs: 2 },
    ]).virtualMs;
  expect(endOf(true)).toBeLessThan(endOf(false));
  expect(endOf(true)).toBe(
    runWithFaults([{ fault: 'crash', node: 'p1', atMs: 5, forMs: 2 }]).virtualMs,
  );
});

describe('a paused node', () => {
  test('handles nothing, fires no timer and completes no write until it resumes', () => {
    for (const atMs of [3, 12, 17]) {
      const result = runWithFaults([{ fault: 'pause', node: 'p1', atMs, forMs: 400 }]);
      for (const line of decisionsOf(result, 'p1')) {
        const at = Number.parseFloat(line);
        expect(at <= atMs || at >= atMs + 400, line).toBe(true);
      }
      expect(decisionsOf(result, 'p1').some((line) => Number.parseFloat(line) === atMs + 400)).toBe(
        true,
      );
      expect(result.outcome).toBe('recovered');
    }
  });

  test('handles its overdue timer and its messages in either order, depending on the seed', () => {
    const firstDecisionTypes = new Set<string>();
    for (let seed = 0; seed < 30; seed++) {
      const result = runWithFaults([{ fault: 'pause', node: 'p1', atMs: 3, forMs: 400 }], seed);
      const [decisionLine = ''] = decisionsOf(result, 'p1').filter((line) =>
        line.startsWith('403'),
      );
      firstDecisionTypes.add(decisionLine.split(' ')[1] ?? '');
    }
    expect(firstDecisionTypes).toEqual(new Set(['deliver', 'fire']));
  });

  test('that crashes is no longer paused after its restart', () => {
    const result = runWithFaults([
      { fault: 'pause', node: 'p1', atMs: 3 },
      { fault: 'crash', node: 'p1', atMs: 20, forMs: 30 },
    ]);
    expect(outcomes(result)).toEqual([1, 1, 'recovered']);
    expect(Math.min(...decisionsOf(result, 'p1').map(Number.parseFloat))).toBeGreaterThanOrEqual(
      20,
    );
  });

  test('is paused until the last of two pauses ends', () => {
    const result = runWithFaults([
      { fault: 'pause', node: 'p1', atMs: 3, forMs: 50 },
      { fault: 'pause', node: 'p1', atMs: 30, forMs: 60 },
    ]);
    expect(Math.min(...decisionsOf(result, 'p1').map(Number.parseFloat))).toBe(90);
  });
});

test('a run that ends with a node paused is blocked by that, whatever else it waits for', () => {
  const result = runWithFaults([{ fault: 'pause', node: 'p1', atMs: 12 }]);
  expect([result.verdict, result.outcome, result.reason]).toEqual([
    'holds',
    'blocked',
    'a node is paused or too slow, or messages are held until the end',
  ]);
  expect(replay(twoPhaseCommit, runFileOf(result)).ending?.outcome).toBe('blocked');
});

test.each([
  ['needs', 'a', 'blocked'],
  ['can do without', 'b', 'stuck'],
])('a run that waits while a node that it %s stays slow', (_, node, outcome) => {
  const machine = setup({}).createMachine({ initial: 'waiting', states: { waiting: {} } });
  const waiting = defineSystem({
    name: 'waiting',
    nodes: () => ({ a: defineProcess({ machine }), b: defineProcess({ machine }) }),
    settled: () => false,
    blocked: ({ isUp }) => (isUp('a') ? undefined : 'a is down'),
  });
  const result = run(waiting, { seed: 1, faults: [{ fault: 'slow', node, factor: 100 }] });
  expect(result.outcome).toBe(outcome);
  expect(replay(waiting, runFileOf(result)).ending?.outcome).toBe(outcome);
});

describe('a slow node', () => {
  test('takes proportionally longer for its forced writes', () => {
    const slow = runWithFaults([{ fault: 'slow', node: 'p1', factor: 4 }]);
    expect(lines(slow)).toContain('30 durable p1');
    expect(lines(slow)).toContain('15 durable p2');
    const disk = runWithFaults([{ fault: 'slow-disk', node: 'p1', factor: 4 }]);
    expect(lines(disk)).toContain('30 durable p1');
    const both = runWithFaults([
      { fault: 'slow', node: 'p1', factor: 2 },
      { fault: 'slow-disk', node: 'p1', factor: 3 },
    ]);
    expect(lines(both)).toContain('40 durable p1');
  });

  test('handles events sequentially, each for the configured time', () => {
    const result = runWithFaults([{ fault: 'slow', node: 'coordinator', handlingMs: 7 }], 1, 3);
    // The coordinator handles BEGIN at 7 ms, so all three votes arrive at 32 ms. Each then takes 7 ms to handle.
    const votes = lines(result).filter((line) => /-> coordinator VOTE/.test(line));
    expect(votes.map(Number.parseFloat)).toEqual([39, 46, 53]);
    expect(result.outcome).toBe('recovered');
  });

  test('that crashes while it handles a message does not handle it, and is not busy when back', () => {
    const result = runWithFaults([
      { fault: 'slow', node: 'p1', handlingMs: 20 },
      { fault: 'crash', node: 'p1', atMs: 15, forMs: 100 },
    ]);
    expect(lines(result)).toContain('15 drop coordinator -> p1 PREPARE (down)');
    expect(result.outcome).toBe('recovered');
  });
});

describe('a clock', () => {
  type Read = { readonly now: number; readonly waited: number };
  const clockReader = setup({
    types: { context: {} as { readonly reads: readonly Read[] }, emitted: {} as Effect },
    delays: { tick: 1 },
  }).createMachine({
    id: 'watch',
    context: { reads: [] },
    initial: 'on',
    states: {
      on: {
        after: {
          tick: {
            target: 'on',
            reenter: true,
            actions: assign({
              reads: ({ context, event }) => {
                const { now, waited } = event as unknown as Read;
                return [...context.reads, { now, waited }];
              },
            }),
          },
        },
      },
    },
  });
  const system = defineSystem({
    name: 'clocked',
    nodes: () => ({
      w: defineProcess({ machine: clockReader, clock: true, delays: { tick: constant(100) } }),
      other: defineProcess({ machine: clockReader, clock: true, delays: { tick: constant(100) } }),
    }),
  });
  /** For each firing of the timer: the virtual time, the clock reading and the elapsed time that the machine saw. */
  const ticks = (...faults: Fault[]): readonly (readonly [number, number, number])[] => {
    const result = run(system, { seed: 1, faults, horizonMs: 500, trace: true });
    expect(replay(system, runFileOf(result)).same).toBe(true);
    const fires = result.trace.filter(
      ({ decision }) => 'process' in decision && decision.process === 'w',
    );
    expect(
      result.trace.filter(({ decision }) => 'process' in decision && decision.process === 'other')
        .length,
    ).toBe(5);
    return fires.map(({ atUs = 0, decision }) => {
      const { now = -1, waitedMs = -1 } = decision as Extract<Decision, { type: 'fire' }>;
      return [atUs / 1000, now, waitedMs];
    });
  };
  const node = 'w';

  test('without faults shows virtual time', () => {
    expect(ticks().slice(0, 2)).toEqual([
      [100, 100, 100],
      [200, 200, 100],
    ]);
  });

  test('with an offset shows it, and fires no timer earlier or later', () => {
    expect(ticks({ fault: 'clock-offset', node, byMs: -250, atMs: 150, forMs: 200 })).toEqual([
      [100, 100, 100],
      [200, -50, 100],
      [300, 50, 100],
      [400, 400, 100],
      [500, 500, 100],
    ]);
  });

  test('that drifts fires timers at its own rate, and keeps the accumulated offset', () => {
    expect(ticks({ fault: 'clock-drift', node, rate: 2, atMs: 100, forMs: 100 })).toEqual([
      [100, 100, 100],
      [150, 200, 100],
      [200, 300, 100],
      [300, 400, 100],
      [400, 500, 100],
      [500, 600, 100],
    ]);
    expect(ticks({ fault: 'clock-drift', node, rate: 0.5 }).map(([at]) => at)).toEqual([200, 400]);
  });

  test('that jumps forwards fires the timer that it passes at once, and waits longer backwards', () => {
    expect(ticks({ fault: 'clock-jump', node, byMs: 70, atMs: 150 })).toEqual([
      [100, 100, 100],
      [150, 220, 120],
      [250, 320, 100],
      [350, 420, 100],
      [450, 520, 100],
    ]);
    expect(ticks({ fault: 'clock-jump', node, byMs: -70, atMs: 150 }).map(([at]) => at)).toEqual([
      100, 270, 370, 470,
    ]);
  });

  test('that strobes jumps back and forth, and ends up correct', () => {
    const strobe: Fault = {
      fault: 'clock-strobe',
      node,
      byMs: 50,
      periodMs: 30,
      atMs: 10,
      forMs: 50,
    };
    // The clock is ahead from 10 to 40 ms and correct afterwards, so the 100 ms timer fires at 100.
    expect(ticks(strobe)[0]).toEqual([100, 100, 100]);
    const long: Fault = { ...strobe, periodMs: 30, atMs: 10, forMs: 85 };
    // Ahead again from 70 to 95: at 70 the clock shows 120, so the timer fires then.
    expect(ticks(long)[0]).toEqual([70, 120, 120]);
    // At 95 ms the clock is correct again, so the next timer fires at 220.
    expect(ticks(long)[1]).toEqual([220, 220, 100]);
  });

  test('keeps its offset across a crash of its node', () => {
    const faults: Schedule = [
      { fault: 'clock-offset', node, byMs: 1000 },
      { fault: 'crash', node, atMs: 110, forMs: 40 },
    ];
    const { trace } = run(system, { seed: 1, faults, horizonMs: 300, trace: true });
    const last = trace.findLast(
      ({ decision }) => decision.type === 'fire' && decision.process === 'w',
    );
    expect(last).toMatchObject({ atUs: 250_000, decision: { now: 1250 } });
  });
});

describe('a crash point of any kind', () => {
  const crashAt = (
    trigger: 'send' | 'receive' | 'write' | 'decision',
    moment: 'before' | 'after',
    nth = 1,
  ) =>
    lines(
      runWithFaults([{ fault: 'crash', node: 'p1', point: { moment, nth, any: trigger } }]),
    ).filter((line) => line.includes('crash'));

  test('counts sends, receives, writes or decisions of the node, whatever their names', () => {
    expect(crashAt('send', 'before')).toEqual(['15 durable p1, crash after 0']);
    expect(crashAt('send', 'after')).toEqual(['15 crash p1']);
    expect(crashAt('receive', 'before', 2)).toEqual(['40 crash p1']);
    expect(crashAt('write', 'before')).toEqual(['10 choose p1 CAN_COMMIT, crash after 0']);
    expect(crashAt('write', 'after')).toEqual(['15 durable p1, crash after 0']);
    expect(crashAt('decision', 'before', 1)).toEqual(['10 crash p1']);
    expect(crashAt('decision', 'after', 3)).toEqual(['15 crash p1']);
    expect(crashAt('decision', 'before', 99)).toEqual([]);
  });
});

describe('several crash points of one node', () => {
  const crashBefore = (nth: number, message: string, forMs?: number): Fault => ({
    fault: 'crash',
    node: 'coordinator',
    point: { moment: 'before', nth, message },
    ...(forMs === undefined ? {} : { forMs }),
  });

  test('all trigger, each in its turn', () => {
    const result = runWithFaults([crashBefore(1, 'COMMIT', 50), crashBefore(2, 'COMMIT')]);
    const crashes = lines(result).filter((line) => line.includes('crash'));
    expect(crashes).toHaveLength(2);
    expect(crashes[0]).toBe('30 durable coordinator, crash after 0');
    // No COMMIT was sent before the first crash, and one was sent before the second.
    const sent = result.trace.flatMap(({ effects }) =>
      effects.filter(
        (effect) => effect.type === 'send' && effect.envelope.message.type === 'COMMIT',
      ),
    );
    expect(sent).toHaveLength(1);
    expect(result.unreached).toEqual([]);
  });

  test('trigger in the order in which the points are reached, whatever the order of the schedule', () => {
    const reversed = runWithFaults([crashBefore(2, 'COMMIT', 50), crashBefore(1, 'PREPARE', 50)]);
    const inOrder = runWithFaults([crashBefore(1, 'PREPARE', 50), crashBefore(2, 'COMMIT', 50)]);
    expect(lines(reversed)).toEqual(lines(inOrder));
  });

  test('count only effects that happened, not a send that the first crash prevented', () => {
    const result = runWithFaults([crashBefore(1, 'commit', 20), crashBefore(1, 'COMMIT')]);
    // The coordinator crashes before its commit record and presumes abort, so no COMMIT is ever sent.
    expect(result.unreached.map(({ point }) => point?.message)).toEqual(['COMMIT']);
  });
});

describe('the unforced records that survive a crash', () => {
  const point = { moment: 'after', nth: 1, message: 'end' } as const;
  const tails = (tail: 'drawn' | 'lost' | 'kept' | 'torn'): Set<number> => {
    const tailLengths = new Set<number>();
    for (let seed = 0; seed < 20; seed++)
      for (const { decision } of runWithFaults(
        [{ fault: 'crash', node: 'coordinator', point, forMs: 50, tail }],
        seed,
      ).trace)
        if (decision.type === 'restart') tailLengths.add(decision.tail);
    return tailLengths;
  };
  test('are those that the fault specifies; a torn record is discarded', () => {
    expect(tails('drawn')).toEqual(new Set([0, 1]));
    expect(tails('lost')).toEqual(new Set([0]));
    expect(tails('kept')).toEqual(new Set([1]));
    expect(tails('torn')).toEqual(new Set([0]));
  });
});

describe('healing', () => {
  const permanentFaults: Schedule = [
    { fault: 'crash', node: 'coordinator', point: { moment: 'before', nth: 1, message: 'COMMIT' } },
    { fault: 'pause', node: 'p1', atMs: 30 },
    { fault: 'partition', groups: [['p2']], atMs: 32 },
    { fault: 'loss', probability: 1, atMs: 60 },
    { fault: 'clock-drift', node: 'p2', rate: 0.01 },
  ];

  test('ends all active faults, so a blocked system recovers', () => {
    expect(runWithFaults(permanentFaults).outcome).toBe('blocked');
    const result = runWithFaults([...permanentFaults, { fault: 'heal', atMs: 700 }]);
    expect(outcomes(result)).toEqual([1, 1, 'recovered']);
    expect(result.virtualMs).toBeLessThan(1500);
  });

  test('cancels all future faults and crash points', () => {
    const point = { moment: 'before', nth: 1, message: 'ACK' } as const;
    const result = runWithFaults([
      { fault: 'heal', atMs: 5 },
      { fault: 'crash', node: 'p1', atMs: 12 },
      { fault: 'crash', node: 'p2', point },
    ]);
    expect(outcomes(result)).toEqual([0, 0, 'recovered']);
    expect(result.unreached).toEqual([]);
  });

  test('of some nodes leaves the faults of the others and of their links in place', () => {
    const partialHeal: Fault = { fault: 'heal', atMs: 700, nodes: ['p1', 'p2'] };
    const result = runWithFaults([...permanentFaults, partialHeal]);
    expect(outcomes(result)).toEqual([1, 0, 'blocked']);
    const healed = result.trace.flatMap(({ decision }) =>
      decision.type === 'mend' ? (decision.links ?? []) : [],
    );
    expect(healed.map((link) => link.join('>')).sort()).toEqual(['p1>p2', 'p2>p1']);
  });
});
