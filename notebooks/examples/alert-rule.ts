/** An alert rule pages for a blip. Make it page only for the outage, and within two minutes. */
// Editor: --scenario outage --only run
import { constant, defineSystem } from 'counterpoint';
import { defineMonitor, readRules, withExporter } from 'counterpoint/monitoring';
import { defineCaller, defineServices, timeout } from 'counterpoint/patterns';

const window = '5m';
const threshold = 0.05;
const pendingFor = '0s';

// The rule, the shop and the faults. There is nothing to change below.

const rules = readRules(
  `groups:
  - name: shop
    rules:
      - alert: RequestsFail
        expr: sum(rate(requests_total{code!="ok"}[${window}])) / sum(rate(requests_total[${window}])) > ${threshold}
        for: ${pendingFor}`,
  'rules.yml',
);
const services = defineServices({ payments: {} });
const shop = defineCaller(services, { policies: [timeout({ after: constant(1000) })] });
const [blipMs, outageMs] = [120_000, 480_000];

export const system = defineSystem({
  name: 'alert-rule',
  nodes: () => ({
    shop: withExporter('shop', shop),
    ...services.nodes,
    monitor: defineMonitor({ nodes: ['shop'], rules, everyMs: 15_000 }),
  }),
  properties: ({ invariant }) => [
    invariant(
      'the blip pages nobody',
      ({ processes: { monitor } }) =>
        !monitor.up || monitor.context.atMs > outageMs || monitor.context.firing.length === 0,
    ),
    invariant(
      'the outage pages within two minutes',
      // The scrape at two minutes has been evaluated when the next one begins.
      ({ processes: { monitor } }) =>
        !monitor.up ||
        monitor.context.atMs <= outageMs + 120_000 ||
        monitor.context.firing.length > 0,
    ),
  ],
  scenarios: {
    outage: {
      description: 'Payments is down for 30 seconds at minute 2, and for good from minute 8.',
      latency: constant(10),
      workload: [
        {
          loop: 'open',
          processes: ['shop/client'],
          arrivals: { kind: 'constant', everyMs: 5000 },
          mix: [{ operation: { type: 'REQUEST', service: 'payments' } }],
          fields: { call: { kind: 'serial' } },
        },
      ],
      faults: [
        { fault: 'crash', node: 'payments', atMs: blipMs, forMs: 30_000 },
        { fault: 'crash', node: 'payments', atMs: outageMs },
      ],
      horizonMs: outageMs + 140_000,
    },
  },
});
