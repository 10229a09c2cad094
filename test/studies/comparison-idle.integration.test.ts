/** The idle cost is that of a lone request, whatever the timers. */
import { describe, expect, test } from 'vitest';
import { numberOf, rowOf } from './comparisons.ts';
import { replicated } from './replicated.ts';
import { withTimer } from './with-timer.ts';

const set = { p50Ms: 1, p99Ms: 1 };

describe.each([{}, { timeoutMs: 100 }])('with the declaration %j', (declared) => {
  test.each([
    ['flush', 5],
    ['flush', 50],
    ['flush', 5000],
    ['periodic flush', 50],
    ['periodic flush', 5000],
  ] as const)('a %s after %d ms belongs to each request', (kind, periodMs) => {
    const { figures, isOnce, caveats } = rowOf('a', withTimer(periodMs, kind, declared), set);
    expect([figures.messages, figures.fsyncs].map(numberOf)).toEqual([4, 1]);
    expect(isOnce).toBe(false);
    expect(caveats.map((caveat) => caveat.kind)).not.toContain('durability');
  });

  test.each(['heartbeat', 'postponed heartbeat'] as const)('a %s belongs to none', (kind) => {
    const { figures } = rowOf('a', withTimer(50, kind, declared), set);
    expect(numberOf(figures.messages)).toBeCloseTo(3, 1);
    expect(figures.fsyncs).toEqual({ reason: 'no more than when idle' });
  });
});

test('the fsync of a timer that each request starts counts once', () => {
  expect(numberOf(rowOf('a', replicated({ expiryMs: 30_000 }), set).figures.fsyncs)).toBe(3);
});
