import { constant } from 'counterpoint';
import { defineDesign, job, service, withPolicies } from 'counterpoint/designs';
import { retry, timeout } from 'counterpoint/patterns';

const bank = service({ operations: { quote: () => 42 } });

export const system = defineDesign({
  name: 'deadline',
  parameters: { timeoutMs: 400 },
  services: { bank },
  processes({ bank }, { timeoutMs }) {
    const quote = withPolicies(bank.quote, [
      retry({ attempts: 2, backoff: { kind: 'constant', ms: 50 } }),
      timeout({ after: constant(timeoutMs) }),
    ]);
    return { request: job(() => quote()) };
  },
  scope: { callsWithinMs: 50, startsWithinMs: 'any', restartsWithinMs: 300 },
  properties: ({ endsWithin }) => [endsWithin('ends within a second', 'request', 1000)],
});
