/** Each kind of point and fault finds its bug with one disturbance, and accuses no fix. */
import { describe, expect, test } from 'vitest';
import { type RunFile, replay } from '../../../src/index.ts';
import { hasTool } from '../../prerequisites.ts';
import { deep } from '../../sizes.ts';
import { type Bug, bugs, office } from './office.ts';
import { explore } from './outcomes.ts';

describe.runIf(hasTool('postgres'))('one disturbance', () => {
  test.each([
    ['a fault in work that is due minutes later', 'schedule', 'fault'],
    ['SIGTERM', 'drain', 'fault'],
    ['a fault during the start', 'migration', 'fault'],
    ['a fault in another order than the declared one', 'credit', 'fault'],
    ['a late file call', 'notes', 'late message'],
    ['a rare error of a model', 'status', 'fault'],
    ['a release in the same millisecond', 'limiter', 'preemption'],
  ] as const)('finds the bug that needs %s', (_, bug, stage) => {
    const system = office(bug, { deadlineSeconds: 160 }, { lookAheadMs: 200_000 });
    const { properties, schedules } = explore(system);
    const [property] = bugs[bug];
    expect([properties[0]?.name, schedules?.foundIn]).toEqual([property, stage]);
    const file = properties[0]?.counterexample as RunFile;
    expect(replay(system, file)).toMatchObject({ same: true, violated: [property] });
  });

  deep.test.each(Object.keys(bugs) as Bug[])('does not break the fix of %s', (bug) => {
    expect(explore(office(bug, { fixed: true })).verdict).toBe('holds');
  });
});
