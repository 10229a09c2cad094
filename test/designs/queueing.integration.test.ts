import { expect, test } from 'vitest';
import { defineDesign, service, workflow } from '../../src/designs/index.ts';
import { constant, exponential, run } from '../../src/index.ts';

const [orders, serviceMs, arrivalMs] = [300, 10, 8];

const system = defineDesign({
  name: 'counter',
  services: () => ({
    clerk: service({
      time: exponential(serviceMs),
      concurrency: 2,
      idempotent: true,
      operations: { serve: () => 1 },
    }),
  }),
  processes: ({ clerk }) => ({
    visit: workflow(
      Array.from({ length: orders }, (_, index) => index),
      function* () {
        yield* clerk.serve();
      },
    ),
  }),
  properties: () => [],
});

/** The steady state of an M/M/c queue, from Erlang's C formula (Kleinrock, Queueing Systems, volume 1, 3.5). */
function erlang(workers: number) {
  const offered = serviceMs / arrivalMs;
  const utilisation = offered / workers;
  let blocking = 1;
  for (let count = 1; count <= workers; count++)
    blocking = (offered * blocking) / (count + offered * blocking);
  const waiting = blocking / (1 - utilisation * (1 - blocking));
  const meanQueueLength = (waiting * utilisation) / (1 - utilisation);
  return { utilisation, meanQueueLength, meanMs: meanQueueLength * arrivalMs + serviceMs };
}

test('a service with Poisson arrivals and exponential service times is an M/M/c queue', () => {
  const samples = Array.from({ length: 16 }, (_, seed) => {
    const { services } = run(system, {
      seed,
      think: exponential(arrivalMs),
      latency: constant(0),
      forceLatency: constant(0),
    }).metrics;
    return { ...services?.clerk?.load, ...services?.clerk?.latency };
  });
  for (const name of ['utilisation', 'meanQueueLength', 'meanMs'] as const) {
    const values = samples.map((sample) => sample[name] ?? Number.NaN);
    const mean = values.reduce((sum, value) => sum + value) / values.length;
    const squares = values.reduce((sum, value) => sum + (value - mean) ** 2, 0);
    const standardError = Math.sqrt(squares / (values.length - 1) / values.length);
    console.log(name, mean, standardError, erlang(2)[name]);
    expect(Math.abs(mean - erlang(2)[name]), name).toBeLessThan(3 * standardError);
    // The negative control: a third worker would be noticed.
    expect(Math.abs(mean - erlang(3)[name]), name).toBeGreaterThan(3 * standardError);
  }
});
