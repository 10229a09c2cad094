/** A change that is irrelevant to a planted bug changes neither its verdict nor that of its fix. */
import { describe, expect, test } from 'vitest';
import { hasTool } from '../../prerequisites.ts';
import { type Bug, bugs, office, type Variation } from './office.ts';
import { explore } from './outcomes.ts';

const all = Object.keys(bugs) as Bug[];

/** Each relation, with the services that it changes. */
const relations: Readonly<Record<string, readonly [Variation, readonly Bug[]]>> = {
  'no change': [{}, all],
  'other names of routes and keys': [{ route: 'checkout-session', prefix: 'session/' }, all],
  'another declared order': [{ isReversed: true }, ['credit']],
  'an idle poller': [{ hasIdlePoller: true }, all],
  'an unrelated heartbeat': [{ hasHeartbeat: true }, ['lease', 'schedule', 'retry']],
  'extra reads and logs': [
    { isNoisy: true },
    ['lease', 'schedule', 'zombie', 'drain', 'migration', 'credit'],
  ],
  'a hundred times longer deadlines': [
    { deadlineSeconds: 1000 },
    ['lease', 'schedule', 'zombie', 'retry', 'rival'],
  ],
};

describe.runIf(hasTool('postgres')).each(Object.entries(relations))(
  'with %s',
  (_, [change, changed]) => {
    const variation = { deadlineSeconds: 10, ...change };

    test.each(changed)('the bug of %s is found', (bug) => {
      const { verdict, properties } = explore(office(bug, variation));
      expect([verdict, properties[0]?.name]).toEqual(['violated', bugs[bug][0]]);
    });

    test.each(changed)('the fix of %s holds', (bug) => {
      expect(explore(office(bug, { ...variation, fixed: true })).verdict).toBe('holds');
    });
  },
);
