/** Leases that only a later request takes over. */
import { describe, expect, test } from 'vitest';
import { type RunFile, replay } from '../../../src/index.ts';
import { hasTool } from '../../prerequisites.ts';
import { deep } from '../../sizes.ts';
import { office } from './office.ts';
import { explore } from './outcomes.ts';

describe.runIf(hasTool('postgres'))('a later request', () => {
  test('takes over after a fault, while its session lasts', () => {
    const system = office('retry', { sessionSeconds: 900 });
    const { properties, schedules } = explore(system);
    expect(schedules?.foundIn).toBe('fault');
    expect(replay(system, properties[0]?.counterexample as RunFile)).toMatchObject({
      same: true,
      violated: ['paid at most once'],
    });
  });

  deep.test('takes over after hours', () => {
    expect(explore(office('retry', { deadlineSeconds: 30_000 })).verdict).toBe('violated');
  });

  test('takes over from a slow holder', () => {
    expect(explore(office('rival')).schedules?.foundIn).toBe('late message');
  });

  test('is not accused if a key has expired without a fault', () => {
    expect(explore(office('dedupe', { deadlineSeconds: 3600 }))).toMatchObject({
      verdict: 'holds',
      schedules: { pauseLimit: { ms: 61 * 60_000, properties: ['paid at most once'] } },
    });
  });
});
