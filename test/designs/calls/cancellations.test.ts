/** A bulkhead awaits the result of a cancelled call, so the policies inside it still get that result. */
import { expect, test } from 'vitest';
import {
  defineDesign,
  job,
  race,
  reject,
  service,
  sleep,
  withPolicies,
} from '../../../src/designs/index.ts';
import { constant, verify } from '../../../src/index.ts';
import { bulkhead, circuitBreaker, fallback, timeout } from '../../../src/patterns/index.ts';
import { resultOf } from './generated-gates.ts';

const prices = service({
  state: { price: 0 },
  operations: {
    quote: ({ price }) => (price < 2 ? price : reject('down')),
    raise: (state) => void state.price++,
  },
});

const policies = {
  bulkhead: bulkhead(),
  timeout: timeout({ after: constant(50) }),
  breaker: circuitBreaker({ window: { kind: 'consecutive', failures: 1 }, on: ['down'] }),
  cache: fallback({ value: { kind: 'cached', maxAge: null } }),
};

test.each([
  [['timeout', 'bulkhead', 'cache'], false, 'violated'],
  [['bulkhead', 'cache'], true, 'violated'],
  [['bulkhead', 'timeout', 'cache'], false, 'holds'],
  [['cache', 'bulkhead'], true, 'holds'],
  [['timeout', 'bulkhead', 'breaker'], false, 'violated'],
  [['bulkhead', 'breaker'], true, 'violated'],
  [['bulkhead', 'breaker'], false, 'holds'],
  [['bulkhead', 'timeout', 'breaker'], false, 'holds'],
] as const)('a late result through %j, with race=%s: %s', (names, hasRace, verdict) => {
  const system = defineDesign({
    name: 'late-result',
    services: { prices },
    processes({ prices }) {
      const quote = withPolicies(
        prices.quote,
        names.map((name) => policies[name]),
      );
      const main = job(function* () {
        if (hasRace) yield* race([resultOf(quote()), sleep(5)]);
        else yield* resultOf(quote());
        yield* prices.raise();
        yield* prices.raise();
        try {
          return (yield* quote()) === 1;
        } catch (error) {
          return (error as { code: string }).code === 'breaker-open';
        }
      });
      return { main };
    },
    scope: { crashes: 0, timeouts: 1 },
    properties: ({ invariant }) => [
      invariant('unseen', ({ main }) => main.status !== 'completed' || !main.output),
    ],
  });
  const { result } = verify(system, { randomWalks: false });
  expect(result.verdict).toBe(verdict);
  if (verdict === 'holds') expect(result.calls).toBeDefined();
});
