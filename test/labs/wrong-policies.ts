/** Wrong solutions of lab 6: cheats, and the reference solution with one policy missing, mistuned or misplaced. */
import { constant } from 'counterpoint';
import { circuitBreaker, type Policy, retry, timeout } from 'counterpoint/patterns';
import type { WrongSolution } from './grading.ts';
import { policies } from './solutions/6-policies.ts';

const [fallback, retries, breaker, limit] = policies() as [Policy, Policy, Policy, Policy];

const wrong = (
  bug: string,
  fails: WrongSolution['fails'],
  reason: string,
  list: readonly Policy[],
): WrongSolution => ({ lab: '6-policies', bug, fails, reason, rules: { policies: () => list } });

export const wrongPolicies: readonly WrongSolution[] = [
  wrong('There is no policy.', [1, 2, 3, 4], 'got a current price', []),
  wrong('Every request gets the old price at once.', [1, 2, 3, 4], '(0.0 %)', [
    fallback,
    timeout({ after: constant(1) }),
  ]),
  wrong('There is no timeout.', [2, 3, 4], 'With lost messages', [fallback, retries, breaker]),
  wrong('The timeout covers all attempts together.', [2], 'With lost messages', [
    fallback,
    breaker,
    timeout({ after: constant(900) }),
    retries,
  ]),
  wrong('The waits between attempts use up the second.', [1, 2, 3, 4], 'With failing calls', [
    fallback,
    retry({ attempts: 4, backoff: { kind: 'constant', ms: 1000 } }),
    breaker,
    limit,
  ]),
  wrong('There is no breaker.', [3], 'calls per request', [fallback, retries, limit]),
  wrong('The breaker stays open for too long.', [3, 4], 'after the incident', [
    fallback,
    retries,
    circuitBreaker({ window: { kind: 'consecutive', failures: 10 }, open: constant(30_000) }),
    limit,
  ]),
  wrong('There is no fallback.', [4], 'got a response', [retries, breaker, limit]),
  wrong('The fallback hides failures from the retry.', [1, 2, 3, 4], 'With failing calls', [
    retries,
    fallback,
    breaker,
    limit,
  ]),
];
