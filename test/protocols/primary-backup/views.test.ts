/**
 * The view server passes the tests of DSLabs lab 2 (ViewServerTest, emichael/dslabs, MIT licence). The sequences of
 * pings and checks, and the expected views, are theirs.
 */
import { describe, expect, test } from 'vitest';
import { createActor } from 'xstate';
import { viewServer } from '../../../src/protocols/logs/primary-backup/view-server.ts';
import { noView } from '../../../src/protocols/logs/primary-backup/views.ts';

type Step =
  | { readonly ping: string; readonly view: number; readonly life?: number }
  | 'check'
  | { readonly is: readonly [primary: string | null, backup: string | null, number: number] };

const ping = (server: string, view: number, incarnation = 1): Step => ({
  ping: server,
  view,
  life: incarnation,
});
const viewIs = (primary: string | null, backup: string | null, number: number): Step => ({
  is: [primary, backup, number],
});
/** Two liveness checks, each after the servers have pinged. A server that does not ping is declared dead. */
const fullTimeout = (view: number, ...servers: readonly string[]): readonly Step[] => [
  ...servers.map((server) => ping(server, view)),
  'check',
  ...servers.map((server) => ping(server, view)),
  'check',
];
/** s1 and s2 are the primary and the backup of view 2, which s1 has acknowledged. */
const establishPair: readonly Step[] = [ping('s1', 0), ping('s1', 1), ping('s2', 0), ping('s1', 2)];

const cases: readonly (readonly [string, readonly Step[]])[] = [
  ['the view at the start is empty', [viewIs(null, null, 0)]],
  ['who pings first is primary', [ping('s1', 0), viewIs('s1', null, 1)]],
  [
    'who pings next is backup',
    [ping('s1', 0), ping('s1', 1), ping('s2', 0), viewIs('s1', 's2', 2)],
  ],
  [
    'the backup may ping first',
    [ping('s1', 0), ping('s2', 0), viewIs('s1', null, 1), ping('s1', 1), viewIs('s1', 's2', 2)],
  ],
  [
    'the backup takes over after the second check',
    [
      ...establishPair,
      ping('s2', 2),
      viewIs('s1', 's2', 2),
      'check',
      ping('s2', 2),
      viewIs('s1', 's2', 2),
      'check',
      viewIs('s2', null, 3),
    ],
  ],
  [
    'the old primary becomes backup',
    [
      ...establishPair,
      ...fullTimeout(2, 's2'),
      viewIs('s2', null, 3),
      ping('s2', 3),
      ping('s1', 2),
      viewIs('s2', 's1', 4),
    ],
  ],
  [
    'an idle server becomes backup',
    [...establishPair, ...fullTimeout(2, 's2', 's3'), viewIs('s2', 's3', 3)],
  ],
  [
    'no view follows before the primary has acknowledged',
    [
      ping('s1', 0),
      ping('s2', 0),
      viewIs('s1', null, 1),
      ping('s1', 1),
      viewIs('s1', 's2', 2),
      ping('s2', 1),
      ...fullTimeout(2, 's2'),
      viewIs('s1', 's2', 2),
    ],
  ],
  ['a dead backup is removed', [...establishPair, ...fullTimeout(2, 's1'), viewIs('s1', null, 3)]],
  [
    'a server without the state is not made primary',
    [
      ...establishPair,
      ...fullTimeout(2, 's2', 's3'),
      viewIs('s2', 's3', 3),
      ...fullTimeout(3, 's3'),
      viewIs('s2', 's3', 3),
    ],
  ],
];

/** Incarnation numbers are our addition; MIT 6.824 recognises a restarted server by its Ping(0). */
const incarnationCases: readonly (readonly [string, readonly Step[]])[] = [
  [
    'a primary that comes back is dead',
    [...establishPair, ping('s2', 2), ping('s1', 0, 2), viewIs('s2', 's1', 3)],
  ],
  [
    'a ping of a former life says nothing',
    [
      ...establishPair,
      ping('s2', 2),
      ping('s1', 0, 2),
      ping('s2', 3),
      ping('s1', 2, 1),
      viewIs('s2', 's1', 3),
    ],
  ],
];

function play(steps: readonly Step[]): void {
  let check: () => void = () => undefined;
  const actor = createActor(viewServer, {
    input: { view: noView, acknowledged: true, servers: {}, patience: 2, views: 100 },
    clock: {
      setTimeout: (fire: () => void) => {
        check = fire;
        return 0;
      },
      clearTimeout: () => undefined,
    },
  });
  actor.start();
  for (const step of steps) {
    if (step === 'check') check();
    else if ('ping' in step) {
      const { ping: from, view, life = 1 } = step;
      actor.send({ type: 'PING', life, view, from });
    } else {
      const { primary, backup, number } = actor.getSnapshot().context.view;
      expect([primary?.server ?? null, backup?.server ?? null, number]).toEqual(step.is);
    }
  }
}

describe('the views of DSLabs lab 2', () => {
  test.each(cases)('%s', (_, steps) => play(steps));
});

describe('incarnations', () => {
  test.each(incarnationCases)('%s', (_, steps) => play(steps));
});
