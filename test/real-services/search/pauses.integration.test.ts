/** One disturbance finds the bugs that need an operation or a poll long after the first operation. */
import { describe, expect, test } from 'vitest';
import { oneOf, type RunFile, replay } from '../../../src/index.ts';
import { client, defineRealServices, program } from '../../../src/real-services/index.ts';
import { explore, programFile } from './outcomes.ts';

/** The requests of each operation. */
const visits = {
  restart: [['pay'], ['pay']],
  refresh: [['rename', 'title']],
  lock: [['claim'], ['claim']],
  lease: [['submit']],
};

const system = defineRealServices({
  name: 'timely',
  parameters: { bug: oneOf(['restart', 'refresh', 'lock', 'lease']) },
  nodes: ({ bug }) => ({
    store: program(programFile('timely')),
    app: program(programFile('timely'), { env: { BUG: bug } }),
    user: client(programFile('caller'), {
      operations: visits[bug].map((input) => ({ type: 'visit', input })),
    }),
  }),
  invariants: {
    right: ({ results }) => results.every(({ output }) => output !== 2 && output !== 'stale'),
  },
});

describe('a bug that needs time', () => {
  test.each([
    ['a repeated request after a restart', 'restart', 'fault', 'right'],
    ['a request during a poll', 'refresh', 'preemption', 'right'],
    ['a rival after the expiry of a lock', 'lock', 'late message', 'right'],
    ['a poller that takes over an expired lease', 'lease', 'fault', 'no program exits'],
  ] as const)('is found with %s', (_, bug, stage, property) => {
    const { properties, schedules } = explore(system, { parameters: { bug } });
    expect([properties[0]?.name, schedules?.foundIn]).toEqual([property, stage]);
    const file = properties[0]?.counterexample as RunFile;
    expect(replay(system, file)).toMatchObject({ same: true, violated: [property] });
  });
});
