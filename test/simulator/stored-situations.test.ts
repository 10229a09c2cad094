/** The file reader and `run` accept and reject the same faults and workloads. */
import { type Fault, type Loops, run, UserError } from 'counterpoint';
import { readSchedule, readWorkload } from 'counterpoint/files';
import { twoPhaseCommit } from 'counterpoint/protocols';
import { describe, expect, test } from 'vitest';
import { runWorkload } from './loop-workshop.ts';

const ioWith = (value: unknown) => ({ readInput: async () => JSON.stringify(value) });

describe('a fault', () => {
  const point = { moment: 'before', nth: 1, message: 'PREPARE' } as const;
  const cut = { fault: 'partition', groups: [['p1']], forMs: 1 } as const;
  const repeat = { everyMs: 5, times: 2 } as const;
  const runWithFault = (fault: object) =>
    run(twoPhaseCommit, { seed: 1, faults: [fault as Fault], horizonMs: 1 });

  test.each([
    { fault: 'crash', node: 'p1', point },
    { ...cut, repeat },
  ])('%j is valid in a run and in a file', async (fault) => {
    expect(runWithFault(fault).faults).toEqual([fault]);
    expect(await readSchedule('-', ioWith([fault]))).toEqual([fault]);
  });

  test.each([
    ['a field of the point', { fault: 'crash', node: 'p1', point: { ...point, momnt: 1 } }],
    ['a point without a name', { fault: 'crash', node: 'p1', point: { ...point, message: '' } }],
    ['a point beyond counting', { fault: 'crash', node: 'p1', point: { ...point, nth: 2 ** 60 } }],
    ['no point', { fault: 'crash', node: 'p1', point: null }],
    ['a field of the repetition', { ...cut, repeat: { ...repeat, time: 3 } }],
    ['a repetition beyond counting', { ...cut, repeat: { ...repeat, times: 2 ** 60 } }],
    ['no repetition', { ...cut, repeat: null }],
    ['a field of the law', { fault: 'delay', by: { kind: 'constant', ms: 1, maxMs: 2 } }],
    ['a law from 5 to 1', { fault: 'delay', by: { kind: 'uniform', minMs: 5, maxMs: 1 } }],
    ['a slow node that is not slow', { fault: 'slow', node: 'p1' }],
    ['a text', 'crash'],
  ])('with an invalid %s is rejected by both, with the same message', async (_, fault) => {
    const runError = messageOf(() => runWithFault(fault as object));
    await expect(readSchedule('-', ioWith([fault]))).rejects.toThrow(`standard input: ${runError}`);
  });
});

describe('a loop', () => {
  const open = { loop: 'open', arrivals: { kind: 'poisson', perSecond: 10 } };

  test.each([
    ['an unknown field', { ...open, users: 3 }],
    ['an unknown field of the arrivals', { ...open, arrivals: { ...open.arrivals, perMinute: 1 } }],
    ['an unknown field of the mix', { ...open, mix: [{ operation: { type: 'READ' }, wieght: 1 }] }],
    [
      'a prefix that is a number',
      { ...open, fields: { key: { kind: 'uniform', keys: 1, prefix: 5 } } },
    ],
    ['an empty name', { ...open, name: '' }],
  ])('with %s is rejected by both, with the same message', async (_, loop) => {
    const runError = messageOf(() => runWorkload([loop] as unknown as Loops));
    await expect(readWorkload('-', ioWith([loop]))).rejects.toThrow(`standard input: ${runError}`);
  });
});

function messageOf(action: () => unknown): string {
  try {
    action();
  } catch (error) {
    expect(error).toBeInstanceOf(UserError);
    return (error as Error).message;
  }
  throw new Error('expected a UserError, but nothing was thrown');
}
