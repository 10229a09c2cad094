/** Faults happen exactly as specified: at the right time, to the right node or link, and to nothing else. */
import { describe, expect, test } from 'vitest';
import {
  constant,
  type Decision,
  describeDecision,
  instantiate,
  presetSchedule,
  presets,
  type Run,
  run,
  type Schedule,
} from '../../src/index.ts';
import { twoPhaseCommit } from '../../src/protocols/index.ts';
import { validateSchedule } from '../../src/simulator/faults/schedule.ts';
import { full } from '../sizes.ts';

/** A message takes 10 ms and a forced write 5 ms, so PREPARE arrives at 10 ms, the votes at 25 and COMMIT at 40. */
const settings = { latency: constant(10), forceLatency: constant(5), horizonMs: 1000 } as const;
const runWithFaults = (faults: Schedule, seed = 1, participants = 2): Run =>
  run(twoPhaseCommit, {
    seed,
    ...settings,
    faults,
    parameters: { votes: 'yes', participants },
    trace: true,
  });

const lines = ({ trace }: Run): string[] =>
  trace.map(({ atUs = 0, decision }) => `${atUs / 1000} ${describeDecision(decision)}`);
const decisionsOf = <T extends Decision['type']>({ trace }: Run, type: T) =>
  trace
    .map(({ decision }) => decision)
    .filter(
      (decision): decision is Extract<Decision, { readonly type: T }> => decision.type === type,
    );

describe('a crash point', () => {
  /**
   * Each row is a crash point (before or after, which occurrence, the message or record, the node) and the expected
   * line of the trace.
   */
  const points: readonly (readonly ['before' | 'after', number, string, string, string])[] = [
    // Crash points at a send.
    ['before', 1, 'PREPARE', 'coordinator', '0 invoke coordinator BEGIN, crash after 0'],
    ['before', 2, 'PREPARE', 'coordinator', '0 invoke coordinator BEGIN, crash after 1'],
    ['after', 1, 'PREPARE', 'coordinator', '0 invoke coordinator BEGIN, crash after 1'],
    ['after', 2, 'PREPARE', 'coordinator', '0 crash coordinator'],
    ['before', 1, 'COMMIT', 'coordinator', '30 durable coordinator, crash after 0'],
    ['after', 1, 'COMMIT', 'coordinator', '30 durable coordinator, crash after 1'],
    ['after', 2, 'COMMIT', 'coordinator', '30 crash coordinator'],
    ['before', 1, 'VOTE', 'p1', '15 durable p1, crash after 0'],
    ['after', 1, 'VOTE', 'p1', '15 crash p1'],
    // Crash points at a receive.
    ['before', 1, 'PREPARE', 'p1', '10 crash p1'],
    ['after', 1, 'PREPARE', 'p1', '10 crash p1'],
    ['before', 2, 'VOTE', 'coordinator', '25 crash coordinator'],
    ['after', 2, 'VOTE', 'coordinator', '25 crash coordinator'],
    // Forced records: `before` crashes before the record is written, and `after` once it is durable.
    ['before', 1, 'prepared', 'p1', '10 choose p1 CAN_COMMIT, crash after 0'],
    ['after', 1, 'prepared', 'p1', '15 durable p1, crash after 0'],
    [
      ...(['before', 1, 'commit', 'coordinator'] as const),
      '25 deliver p2 -> coordinator VOTE {"yes":true}, crash after 0',
    ],
    ['after', 1, 'commit', 'coordinator', '30 durable coordinator, crash after 0'],
    // An unforced record.
    ['before', 1, 'end', 'coordinator', '55 deliver p2 -> coordinator ACK, crash after 0'],
    ['after', 1, 'end', 'coordinator', '55 crash coordinator'],
  ];
  for (const [moment, nth, message, node, crash] of points)
    test(`${moment}:${nth}:${message} at ${node} triggers as "${crash}"`, () => {
      const result = runWithFaults([{ fault: 'crash', node, point: { moment, nth, message } }]);
      const crashes = lines(result).filter((line) => line.includes('crash'));
      expect(crashes).toEqual([crash]);
      expect(result.metrics.crashes).toBe(1);
      expect(result.unreached).toEqual([]);
      expect(result.end.isUp(node)).toBe(false);
    });

  test('before a receive withholds the message, and after it lets the node handle it', () => {
    const crashAtCommit = (moment: 'before' | 'after') => {
      const point = { moment, nth: 1, message: 'COMMIT' } as const;
      return runWithFaults([{ fault: 'crash', node: 'p1', point }]);
    };
    const [before, after] = [crashAtCommit('before'), crashAtCommit('after')];
    const isCommit = ({ message, to }: { message: { type: string }; to: string }): boolean =>
      message.type === 'COMMIT' && to === 'p1';
    expect(decisionsOf(before, 'deliver').filter(isCommit)).toEqual([]);
    expect(decisionsOf(before, 'drop').find(isCommit)?.cause).toBe('down');
    expect(before.end.records('p1')).toEqual({ durable: [{ record: 'prepared' }], tail: [] });
    expect(decisionsOf(after, 'deliver').filter(isCommit)).toHaveLength(1);
    // The node crashed while forcing the record, so a restart may or may not recover it.
    expect(after.end.records('p1').tail).toEqual([{ record: 'commit' }]);
    for (const { metrics, end } of [before, after])
      expect(metrics.messages.sent).toBe(
        metrics.messages.delivered + metrics.messages.dropped + end.inFlight.length,
      );
  });

  test('of a message that is being duplicated leaves no copy of what never arrived', () => {
    const result = runWithFaults([
      { fault: 'duplication', probability: 1, atMs: 0, forMs: 12 },
      { fault: 'crash', node: 'p1', point: { moment: 'before', nth: 1, message: 'PREPARE' } },
    ]);
    expect(result.verdict).toBe('holds');
    expect(lines(result).filter((line) => line.includes('-> p1 PREPARE'))).toEqual([
      '10 drop coordinator -> p1 PREPARE (down)',
    ]);
  });

  test('that is never reached is reported, also if its record was lost in another crash', () => {
    const unreachedPoint = { moment: 'after', nth: 7, message: 'COMMIT' } as const;
    expect(
      runWithFaults([{ fault: 'crash', node: 'p1', point: unreachedPoint }]).unreached,
    ).toHaveLength(1);
    const prepared = { moment: 'after', nth: 1, message: 'prepared' } as const;
    const lost = runWithFaults([
      { fault: 'crash', node: 'p1', point: prepared },
      // The write takes until 15 ms.
      { fault: 'crash', node: 'p1', atMs: 12, forMs: 100 },
    ]);
    expect(lost.metrics.crashes).toBe(1);
    expect(lost.unreached).toHaveLength(1);
  });
});

describe('a restart', () => {
  test('finds each length of the unforced tail under some seed, and nothing else', () => {
    const tails = new Set<number>();
    for (let seed = 0; seed < 40; seed++) {
      const point = { moment: 'after', nth: 1, message: 'end' } as const;
      const result = runWithFaults(
        [{ fault: 'crash', node: 'coordinator', point, forMs: 50 }],
        seed,
      );
      const [restart] = decisionsOf(result, 'restart');
      const { tail = -1 } = restart ?? {};
      tails.add(tail);
      // If its end record survived, the coordinator forgets the transaction. Otherwise it resends the decision.
      const resentCount = lines(result).filter((line) =>
        /^1\d\d deliver coordinator/.test(line),
      ).length;
      expect(resentCount > 0).toBe(tail === 0);
    }
    expect([...tails].sort()).toEqual([0, 1]);
  });

  test("happens at the fault's time, and the node is then up", () => {
    const result = runWithFaults([{ fault: 'crash', node: 'p1', atMs: 3, forMs: 40.5 }]);
    expect(lines(result)).toContain('3 crash p1');
    expect(lines(result).some((line) => line.startsWith('43.5 restart p1'))).toBe(true);
    expect(result.end.isUp('p1')).toBe(true);
    expect(result.metrics.restarts).toBe(1);
  });

  test('after the loss of the disk finds nothing', () => {
    const result = runWithFaults([
      { fault: 'crash', node: 'p1', atMs: 20, forMs: 100, loseDisk: true },
    ]);
    expect(lines(result)).toContain('20 lose the disk of p1');
    expect(decisionsOf(result, 'restart')[0]?.tail).toBe(0);
  });

  test('of a live node has no effect, and neither has the crash of a node that is down', () => {
    const result = runWithFaults([
      { fault: 'crash', node: 'p1', atMs: 1, forMs: 100 },
      { fault: 'crash', node: 'p1', atMs: 2, forMs: 10 },
    ]);
    expect([result.metrics.crashes, result.metrics.restarts]).toEqual([1, 1]);
    expect(lines(result).filter((line) => line.includes('restart'))).toHaveLength(1);
  });
});

describe('a partition', () => {
  test('cuts exactly the links between its groups; ungrouped nodes form one more group', () => {
    const [cut] = decisionsOf(
      runWithFaults([{ fault: 'partition', groups: [['p1', 'p2'], ['p3']], atMs: 1 }], 1, 4),
      'cut',
    );
    const groups = [['p1', 'p2'], ['p3'], ['coordinator', 'p4']];
    const side = (id: string): number => groups.findIndex((group) => group.includes(id));
    const nodes = groups.flat();
    const expected = nodes.flatMap((a) =>
      nodes.flatMap((b) => (side(a) === side(b) ? [] : [`${a} ${b}`])),
    );
    expect(cut?.links.map((link) => link.join(' ')).sort()).toEqual(expected.sort());
  });

  test('drops what arrives over a cut link, and only that', () => {
    const result = runWithFaults([{ fault: 'partition', groups: [['p1']], atMs: 5, forMs: 12 }]);
    const drops = decisionsOf(result, 'drop');
    expect(drops.length).toBeGreaterThan(0);
    for (const { from, to, cause } of drops) {
      expect([from, to]).toContain('p1');
      expect(cause).toBe('cut');
    }
    const deliveriesToP2 = decisionsOf(result, 'deliver').filter(({ to }) => to === 'p2');
    expect(deliveriesToP2.length).toBeGreaterThan(0);
  });

  test('that ends keeps the links cut that another partition still cuts', () => {
    const result = runWithFaults([
      { fault: 'partition', groups: [['p1']], atMs: 0, forMs: 300 },
      { fault: 'partition', groups: [['p1', 'p2']], atMs: 0, forMs: 5 },
    ]);
    const [firstHeal] = decisionsOf(result, 'mend');
    const healed = firstHeal?.links?.map((link) => link.join(' ')).sort();
    expect(healed).toEqual(['coordinator p2', 'p2 coordinator']);
    for (const line of lines(result)) expect(line).not.toMatch(/^[12]\d\d deliver .*\bp1\b/);
    expect(result.outcome).toBe('recovered');
  });
});

describe('loss and duplication', () => {
  const rates = (faults: Schedule) => {
    let [delivered, lost, duplicated] = [0, 0, 0];
    for (let seed = 0; seed < 150; seed++) {
      const { metrics } = runWithFaults(faults, seed);
      delivered += metrics.messages.delivered;
      lost += metrics.drops.loss;
      duplicated += metrics.messages.duplicated;
    }
    const attempts = delivered + lost;
    return { rolled: attempts, loss: lost / attempts, duplication: duplicated / delivered };
  };
  /** Five standard errors of a proportion in a sample of size `sampleSize`. */
  const margin = (share: number, sampleSize: number): number =>
    5 * Math.sqrt((share * (1 - share)) / sampleSize);

  test('occur with the requested probability', () => {
    const { rolled, loss } = rates([{ fault: 'loss', probability: 0.3, atMs: 0 }]);
    expect(Math.abs(loss - 0.3)).toBeLessThan(margin(0.3, rolled));
    expect(margin(0.3, rolled), 'enough messages to tell').toBeLessThan(0.06);
    const duplicationRates = rates([{ fault: 'duplication', probability: 0.3, atMs: 0 }]);
    expect(Math.abs(duplicationRates.duplication - 0.3)).toBeLessThan(
      margin(0.3, duplicationRates.rolled),
    );
  });

  full.test('of two concurrent faults combine both probabilities', () => {
    const combinedRates = rates([
      { fault: 'loss', probability: 0.3, atMs: 0 },
      { fault: 'loss', probability: 0.2, atMs: 0 },
    ]);
    expect(Math.abs(combinedRates.loss - 0.44)).toBeLessThan(margin(0.44, combinedRates.rolled));
  });

  test('end when the fault ends, and the end of one leaves the other', () => {
    const result = runWithFaults([
      { fault: 'loss', probability: 1, atMs: 0, forMs: 200 },
      { fault: 'loss', probability: 1, atMs: 50, forMs: 20 },
    ]);
    for (const line of lines(result))
      if (Number.parseFloat(line) < 200) expect(line).not.toContain(' deliver ');
    expect(result.outcome).toBe('recovered');
    expect(decisionsOf(result, 'drop').every(({ cause }) => cause === 'loss')).toBe(true);
  });
});

test('packet loss loses no message: each loss of a packet doubles the wait before the next', () => {
  const waits = new Map<number, number>();
  for (let seed = 0; seed < 300; seed++) {
    const faults = [{ fault: 'packet-loss', probability: 0.3, forMs: 1 }] as const;
    const result = runWithFaults(faults, seed);
    expect(result.metrics.messages.dropped).toBe(0);
    // The coordinator sends both PREPAREs at 0 ms; without the fault they arrive at 10 ms.
    for (const { atUs = 0, decision } of result.trace)
      if (decision.type === 'deliver' && decision.message.type === 'PREPARE')
        waits.set(atUs / 1000 - 10, (waits.get(atUs / 1000 - 10) ?? 0) + 1);
  }
  const shareWithWait = (ms: number): number => (waits.get(ms) ?? 0) / 600;
  expect([...waits.keys()].sort((a, b) => a - b).slice(0, 3)).toEqual([0, 200, 600]);
  // Five standard errors of a proportion in a sample of 600.
  expect(Math.abs(shareWithWait(0) - 0.7)).toBeLessThan(0.095);
  expect(Math.abs(shareWithWait(200) - 0.21)).toBeLessThan(0.085);
});

describe('presets', () => {
  test('differ by seed, are reproducible, and name nodes of the system', () => {
    const instance = instantiate(twoPhaseCommit);
    for (const name of Object.keys(presets)) {
      const schedules = Array.from({ length: 20 }, (_, seed) =>
        JSON.stringify(presetSchedule(instance, name, seed)),
      );
      expect(JSON.stringify(presetSchedule(instance, name, 3))).toBe(schedules[3]);
      if (/crash|partition|chaos/.test(name)) expect(new Set(schedules).size).toBeGreaterThan(5);
    }
    expect(() => presetSchedule(instance, 'chaso', 1)).toThrow('did you mean "chaos"?');
  });
});

const invalidFaults: readonly (readonly [object, RegExp])[] = [
  [{ fault: 'crash', node: 'p9', atMs: 1 }, /no node "p9"; did you mean "p1"\?/],
  [{ fault: 'crash', node: 'p1' }, /fault 1 \(crash of p1\): give either atMs or point/],
  [{ fault: 'crash', node: 'p1', atMs: -1 }, /atMs is -1; it must be .* zero or more/],
  [{ fault: 'loss', probability: 1.5 }, /probability is 1\.5; it must be a number from 0 to 1/],
  [{ fault: 'partition', groups: [['p1'], ['p1']], atMs: 1 }, /node p1 is in two groups/],
  [{ fault: 'crahs', node: 'p1' }, /fault 1: fault is "crahs"; did you mean "crash"\?/],
  [
    { fault: 'crash', node: 'p1', point: { moment: 'after', nth: 0, message: 'VOTE' } },
    /point.nth is 0; it must be a whole number, 1 or more/,
  ],
  [
    { fault: 'pause', node: 'p1', formS: 5 },
    /fault 1 \(pause of p1\): formS is not a known field; did you mean "forMs"/,
  ],
  [{ fault: 'pause' }, /fault 1 \(pause\): node is missing/],
  [{ fault: 'pause', node: 5 }, /node is 5; it must be the name of a node/],
  [
    { fault: 'crash', node: 'p1', point: { moment: 'after', nth: 1 } },
    /give the point either a message or any \(send, receive, write, decision\)/,
  ],
  [
    { fault: 'crash', node: 'p1', point: { moment: 'after', nth: 1, any: 'sned' } },
    /any is "sned"; did you mean "send"\?/,
  ],
  [{ fault: 'crash', node: 'p1', atMs: 1, tail: 'half' }, /tail is "half"; it must be one of/],
  [{ fault: 'slow', node: 'p1' }, /give factor or handlingMs/],
  [{ fault: 'slow', node: 'p1', factor: -2 }, /factor is -2; it must be a number above zero/],
  [{ fault: 'clock-drift', node: 'p1' }, /\(clock-drift of p1\): rate is missing/],
  [{ fault: 'clock-jump', node: 'p1', byMs: '5' }, /byMs is "5"; it must be a number/],
  [
    { fault: 'clock-strobe', node: 'p1', byMs: 5, periodMs: 0, forMs: 5 },
    /periodMs is 0; it must be above 0/,
  ],
  [{ fault: 'partition' }, /give exactly one of groups, links and shape/],
  [{ fault: 'hold', shape: 'halves', links: [] }, /give exactly one of groups, links and shape/],
  [{ fault: 'hold', links: [['p1']] }, /links\[0\] is \["p1"\]; it must be a pair of nodes/],
  [{ fault: 'hold', links: [['p1', 'p9']] }, /no node "p9"/],
  [{ fault: 'hold', shape: 'halves', direction: 'in' }, /direction requires groups/],
  [{ fault: 'hold', groups: [['p1']], nodes: ['p1'] }, /nodes requires shape/],
  [{ fault: 'hold', shape: 'halves', nodes: ['p1', 'p1'] }, /nodes names p1 twice/],
  [{ fault: 'hold', shape: 'primaries', nodes: ['p1'] }, /primaries are determined at run time/],
  [{ fault: 'hold', shape: 'halves', machines: [] }, /machines requires the shape primaries/],
  [{ fault: 'hold', shape: 'primaries', machines: [['p1'], ['p1']] }, /p1 is in two groups/],
  [{ fault: 'delay', by: { kind: 'pareto', minMs: 1, shape: 0 } }, /the shape is 0/],
  [
    { fault: 'pause', node: 'p1', repeat: { everyMs: 5, times: 2 } },
    /a fault that repeats must end; give forMs/,
  ],
  [
    { fault: 'pause', node: 'p1', forMs: 5, repeat: { everyMs: 5, times: 2 } },
    /it lasts 5 ms and repeats every 5 ms; it must end before/,
  ],
  [
    { fault: 'pause', node: 'p1', forMs: 1, repeat: { everyMs: 5, times: 1.5 } },
    /times is 1\.5; it must be a whole number/,
  ],
];

test('an invalid fault gives a one-line error', () => {
  for (const [fault, message] of invalidFaults)
    expect(() => runWithFaults([fault as never])).toThrow(message);
});

test('the repetitions of all faults together are limited', () => {
  const repeat = { everyMs: 2, times: 500_000 };
  const pause = { fault: 'pause', node: 'p1', forMs: 1, repeat } as const;
  const loss = { fault: 'loss', probability: 0.1, forMs: 1, repeat } as const;
  const instance = instantiate(twoPhaseCommit);
  expect(() => validateSchedule(instance, [pause, loss])).not.toThrow();
  expect(() => validateSchedule(instance, [pause, loss, loss])).toThrow(
    /^fault 3 \(loss\): repeat.times is 500000, .* 1000000 times in all/,
  );
});
