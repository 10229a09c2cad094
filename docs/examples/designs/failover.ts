// A worker sends payments to a standby bank while an alert says that the first bank is down.
// `--set reacts=to-changes` can stay at the standby forever, and `run --scenario outage --set reacts=never` shows what the worker gains.
import { constant, exponential, oneOf } from 'counterpoint';
import {
  defineDesign,
  job,
  monitor,
  service,
  sleep,
  withPolicies,
  worker,
  workflow,
} from 'counterpoint/designs';
import { timeout } from 'counterpoint/patterns';

const bank = () =>
  service({
    state: { charges: 0 },
    operations: { charge: (state, _order: number) => void state.charges++ },
    idempotent: true,
    time: exponential(20),
    concurrency: 4,
  });

const routes = service({
  state: { usesStandby: false },
  operations: {
    usesStandby: (state) => state.usesStandby,
    useStandby(state, value: boolean) {
      state.usesStandby = value;
    },
  },
  readOnly: ['usesStandby'],
});

const alerts = (pendingFor: string) =>
  monitor({
    rules: {
      BankDown: { expr: 'up{job="primary"} == 0', for: pendingFor },
      OrdersFail: { expr: 'sum(rate(requests_total{job="client", code!="ok"}[2s])) > 1' },
    },
  });

export const system = defineDesign({
  name: 'failover',
  parameters: {
    orders: 1,
    for: oneOf(['1s', '0s', '3s']),
    reacts: oneOf(['to-state', 'to-changes', 'never']),
  },
  services: (set) => ({ primary: bank(), standby: bank(), routes, alerts: alerts(set.for) }),
  processes({ primary, standby, routes, alerts }, { orders, reacts }) {
    const limit = [timeout({ after: constant(200) })];
    const [first, second] = [withPolicies(primary, limit), withPolicies(standby, limit)];
    const operators = {
      'to-state': worker(function* () {
        yield* sleep(500);
        yield* routes.useStandby(yield* alerts.isFiring('BankDown'));
      }),
      // After a crash or a timeout this starts again at the top, and has forgotten that it must fail back.
      'to-changes': worker(function* () {
        yield* alerts.untilFiring('BankDown');
        yield* routes.useStandby(true);
        yield* alerts.untilResolved('BankDown');
        yield* routes.useStandby(false);
      }),
      never: job(() => sleep(0)),
    };
    return {
      operator: operators[reacts],
      order: workflow([...Array(orders).keys()], function* (id) {
        yield* ((yield* routes.usesStandby()) ? second : first).charge(id);
      }),
    };
  },
  properties: ({ invariant, infinitelyOften }) => [
    invariant(
      'no order is charged twice',
      ({ primary, standby, parameters }) => primary.charges + standby.charges <= parameters.orders,
    ),
    infinitelyOften(
      'payments return to the first bank',
      ({ alerts, routes }) => alerts.BankDown || !routes.usesStandby,
    ),
  ],
  scenarios: {
    calm: { description: 'One order, and no fault.' },
    outage: {
      description: 'Five orders a second. The first bank is down from second 2.5 to second 10.5.',
      parameters: { orders: 60 },
      think: constant(200),
      faults: [{ fault: 'crash', node: 'primary', atMs: 2500, forMs: 8000 }],
      horizonMs: 15_000,
    },
  },
});
