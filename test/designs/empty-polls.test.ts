/** The empty polls of a worker are in no figure, but they show that its queue is back. */
import { expect, test } from 'vitest';
import {
  block,
  defineDesign,
  handler,
  job,
  queue,
  service,
  sleep,
  worker,
} from '../../src/designs/index.ts';
import { type AnySystem, type RunOptions, run } from '../../src/index.ts';
import { dashboardOf } from '../../src/studies/dashboard/dashboard.ts';
import { startRecording } from '../../src/studies/dashboard/recording.ts';
import { incidentsText } from '../../src/studies/dashboard/text.ts';

const system = defineDesign({
  name: 'idle',
  parameters: { sends: false },
  services: { inbox: queue<number>({ visibilityMs: 2000 }) },
  processes: ({ inbox }, { sends }) => ({
    producer: job(function* () {
      yield* sleep(8000);
      if (sends) yield* inbox.send(1);
    }),
    consumer: worker(function* () {
      yield* inbox.ack((yield* inbox.receive()).id);
    }),
    api: handler(() => inbox.send(1), { concurrency: 100 }),
    clock: job(() => sleep(30_000)),
  }),
});

function rowOf(options: Partial<RunOptions>, design: AnySystem = system, row = 'inbox') {
  const recording = startRecording();
  const { listener } = recording;
  const result = run(design, { seed: 1, horizonMs: 30_000, listener, ...options });
  return dashboardOf(result, recording).rows.find(({ name }) => name === row);
}

test.each(['crash', 'pause'] as const)('an idle queue recovers when its %s ends', (fault) => {
  const lasting = { fault, node: 'inbox', atMs: 5000 };
  expect(rowOf({ faults: [lasting] })?.incidents).toMatchObject([{ recoveredMs: null }]);
  expect(rowOf({ faults: [{ ...lasting, forMs: 5000 }] })).toMatchObject({
    total: { succeeded: 0 },
    incidents: [{ recoveredMs: expect.toSatisfy((ms) => Math.abs(ms - 10_000) < 1500) }],
  });
});

test('polls show no recovery of another operation', () => {
  const groups = [['producer'], ['inbox', 'consumer', 'api', 'clock']];
  const faults = [{ fault: 'partition', groups, atMs: 5000 }] as const;
  expect(rowOf({ faults, parameters: { sends: true } })?.incidents).toMatchObject([
    { recoveredMs: null },
  ]);
});

test('waits for a lock that is never free show no recovery', () => {
  const stuck = defineDesign({
    name: 'stuck',
    services: { lock: service({ operations: { acquire: () => block() } }) },
    processes: ({ lock }) => ({
      rival: worker(() => lock.acquire()),
      clock: job(() => sleep(30_000)),
    }),
  });
  const faults = [{ fault: 'crash', node: 'lock', atMs: 5000, forMs: 5000 }] as const;
  expect(rowOf({ faults }, stuck, 'lock')?.incidents).toMatchObject([{ recoveredMs: null }]);
});

test.each([
  [3000, false],
  [8000, true],
  [12_000, false],
])('a crash of 3 s at %i ms outlasts a load of 10 s: %s', (atMs, outlasts) => {
  const { incidents = [] } =
    rowOf({
      workload: [
        {
          loop: 'open',
          arrivals: { kind: 'constant', everyMs: 1000 },
          mix: [{ operation: { type: 'REQUEST', service: 'api' } }],
          fields: { call: { kind: 'serial' } },
          untilMs: 10_000,
        },
      ],
      faults: [{ fault: 'crash', node: 'inbox', atMs, forMs: 3000 }],
    }) ?? {};
  const text = incidentsText(incidents, 30_000);
  expect([/recovered/.test(text), /under load/.test(text)], text).toEqual([!outlasts, outlasts]);
});
