import { describe, expect, test } from 'vitest';
import { system as groupCommit } from '../../docs/examples/group-commit.ts';
import type { Operation, Schedule } from '../../src/index.ts';
import { deep } from '../sizes.ts';
import { numberOf, rowOf, said } from './comparisons.ts';
import { type Replicated, replicated } from './replicated.ts';
import { singleServer } from './single-server.ts';
import { withTimer } from './with-timer.ts';

describe('the system that shares fsyncs', () => {
  const set = { p50Ms: 1, p99Ms: 1, perSecond: 300 };
  const sentence = (options: Replicated, more = {}, faults: Schedule = []): string =>
    said(
      'Fsyncs',
      rowOf('a', replicated(options), { ...set, ...more }, { faults }),
      rowOf('plain', singleServer(), set),
    );

  deep.test.each<[string, Schedule]>([
    ['a crashed backup', [{ fault: 'crash', node: 's3' }]],
    ['a backup that falls behind', [{ fault: 'slow-disk', node: 's3', factor: 10 }]],
    [
      'a backup that crashes late',
      [{ fault: 'crash', node: 's3', point: { moment: 'before', nth: 200, any: 'write' } }],
    ],
    ['lost copies', [{ fault: 'loss', probability: 0.5, links: [['c', 's3']] }]],
  ])('is not one with %s', (_, faults) => {
    expect(sentence({}, {}, faults)).toBe('');
  });

  test('is not one that defers them beyond a short run', () => {
    expect(sentence({ expiryMs: 400 }, { fsyncMs: 0.01, perSecond: 20_000 })).toBe('');
  });

  test('is not one whose rare writes are sometimes rejected, or cheaper than the declared one', () => {
    const sharing = (operation: Operation, options: Replicated) => {
      const call = { call: { kind: 'serial' } } as const;
      const mix = [
        { operation, weight: 1 },
        { operation: { type: 'GET' }, weight: 9 },
      ];
      return rowOf('a', replicated(options), set, { mix: { mix, fields: call } }).underLoad;
    };
    expect(sharing({ type: 'PUT' }, { rejectsEvery: 2 })?.sharesFsyncs).not.toBe(true);
    expect(sharing({ type: 'PUT', isLocal: true }, {})).toMatchObject({
      singleFsyncs: expect.closeTo(0.1, 1),
      sharesFsyncs: false,
    });
  });

  deep.test('is not one whose later requests are cheaper at any load', () => {
    expect(sentence({ newFiles: 300 }, { fsyncMs: 1 })).toBe('');
  });

  test('is not one that rejects requests', () => {
    expect(sentence({ rejectsEvery: 3 })).toBe('');
  });

  test('is not the only one beside a system that shares a little, or that also has a checkpoint', () => {
    const grouped = rowOf('grouped', groupCommit, set);
    const slightly = rowOf('slightly', groupCommit, { ...set, perSecond: 130 });
    const ticking = rowOf('ticking', withTimer(10, 'heartbeat'), set);
    expect(numberOf(slightly.underLoad?.fsyncs)).toBeCloseTo(1 / (0.26 + Math.exp(-0.26)), 1);
    expect([said('Fsyncs', grouped, slightly), said('Fsyncs', grouped, ticking)]).toEqual(['', '']);
  });

  test('can be one that flushes on a timer', () => {
    const flushing = rowOf('flushing', withTimer(50, 'flush'), set);
    expect(said('Fsyncs', flushing, rowOf('plain', singleServer(), set))).toMatch(
      /^Only flushing .*against 1 for a lone request/,
    );
    expect(said('Fsyncs', flushing, rowOf('grouped', groupCommit, set))).toBe('');
  });
});
