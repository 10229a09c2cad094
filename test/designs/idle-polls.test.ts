/** The empty polls of a worker are in no figure, but they show that its queue is back. */
import { expect, test } from 'vitest';
import { defineDesign, job, queue, sleep, worker } from '../../src/designs/index.ts';
import { type RunOptions, run } from '../../src/index.ts';
import { dashboardOf } from '../../src/studies/dashboard/dashboard.ts';
import { startRecording } from '../../src/studies/dashboard/recording.ts';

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
    clock: job(() => sleep(30_000)),
  }),
});

function rowOf(options: Partial<RunOptions>) {
  const recording = startRecording();
  const { listener } = recording;
  const result = run(system, { seed: 1, horizonMs: 30_000, listener, ...options });
  return dashboardOf(result, recording).rows.find(({ name }) => name === 'inbox');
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
  const groups = [['producer'], ['inbox', 'consumer', 'clock']];
  const faults = [{ fault: 'partition', groups, atMs: 5000 }] as const;
  expect(rowOf({ faults, parameters: { sends: true } })?.incidents).toMatchObject([
    { recoveredMs: null },
  ]);
});
