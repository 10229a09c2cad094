import { constant, defineSystem, exponential, run } from 'counterpoint';
import {
  attempt,
  circuitBreaker,
  defineClient,
  defineServices,
  fail,
  parallel,
  retry,
  sequence,
  task,
  timeout,
  withOrchestrator,
} from 'counterpoint/patterns';

const healthy = { time: exponential(20), effects: 'once' } as const;
const services = defineServices({
  flight: healthy,
  hotel: healthy,
  cancel: healthy,
  charge: { ...healthy, errorRate: 1 },
});

const trip = sequence(
  parallel(task('flight'), task('hotel')),
  attempt(task('charge')).catch(sequence(task('cancel'), fail('not paid'))),
);
const charge = [retry({ attempts: 3 }), circuitBreaker(), timeout({ after: constant(500) })];
const agency = withOrchestrator(services, { trip }, { policies: { charge } });

const system = defineSystem({
  name: 'agency',
  nodes: () => ({
    client: defineClient(agency, [{ type: 'REQUEST', service: 'trip', call: 'trip-1' }]),
    ...agency.nodes,
  }),
});

const { operations, marks } = run(system, { seed: 1 }).metrics;
console.log(`${operations.errors} trip failed after ${marks.retried} retries`);
