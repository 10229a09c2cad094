/** Gives a testbed what trial runs show about the keys of its requests. */

import { quantile } from '../../statistics/order-statistics.ts';
import { longRunRequests } from './budget.ts';
import { callerPatternOf, noPattern } from './caller-period.ts';
import { isSuccess, loneRequests } from './lone-requests.ts';
import type { Attempt } from './measure-latency.ts';
import { type Mix, withMix } from './mix.ts';
import { withMixEntryFirst } from './order-sites.ts';
import { ownKeysOf } from './own-keys.ts';
import { withTimers } from './running-timers.ts';
import { serversOf } from './server-callers.ts';
import { ascending, clearLead, meanOf } from './steady-state.ts';
import { patienceMsOf, type Testbed } from './testbed.ts';

type Keys = Required<Pick<Testbed, 'callerPeriod' | 'isHashed' | 'ownKeys'>>;

/** A model can be too small for a trial, and then keeps its other figures. */
export function keysOf(testbed: Testbed, attempt: Attempt): Keys {
  const { period, isHashed } = attempt(
    () => callerPatternOf(testbed),
    () => noPattern,
  );
  const ownKeys = attempt(
    () => ownKeysOf({ ...testbed, isHashed }),
    () => undefined,
  );
  return { callerPeriod: period, isHashed, ownKeys };
}

/**
 * Without load, regions or a leader, one server takes a mix. Its keys and caches decide which, so each gets a long trial.
 * The median is what is ranked, and the mean decides a tie.
 */
function atFastestServer(testbed: Testbed, mix: Mix, attempt: Attempt): Testbed {
  const { leader, deployment, isOnce } = testbed;
  const mixed = withMix(testbed, mix);
  if (leader || isOnce || deployment.perSecond > 0 || new Set(deployment.regions).size > 1)
    return mixed;
  const trials = serversOf(mixed).map((server) => {
    const asked = withMix({ ...testbed, callers: [server] }, mix);
    const requests = attempt(
      () => loneRequests(asked, longRunRequests),
      () => [],
    );
    const waitsMs = Array.from({ length: longRunRequests }, (_, at) => {
      const request = requests[at];
      return request && isSuccess(request) ? request.ms : patienceMsOf(testbed);
    }).sort(ascending);
    return { asked, medianMs: quantile(waitsMs, 0.5), meanMs: meanOf(waitsMs) };
  });
  const leastMs = Math.min(...trials.map(({ medianMs }) => medianMs));
  const tied = trials.filter(({ medianMs }) => medianMs <= clearLead * leastMs);
  return tied.sort((a, b) => a.meanMs - b.meanMs)[0]?.asked ?? mixed;
}

/** A workload can replace the declared keys, and its serial fields count like a client's own counter. */
export function withWorkload(testbed: Testbed, mix: Mix, attempt: Attempt): Testbed {
  const mixed = withTimers(withMixEntryFirst(atFastestServer(testbed, mix, attempt), testbed));
  const parts = [...(mixed.mix?.shares.keys() ?? [undefined])].map((type) =>
    keysOf(withMix(testbed, mix, type), attempt),
  );
  const keys = parts.flatMap(({ ownKeys }) => ownKeys ?? []);
  return {
    ...mixed,
    callerPeriod: Math.max(...parts.map(({ callerPeriod }) => callerPeriod)),
    isHashed: parts.some(({ isHashed }) => isHashed),
    ownKeys: keys[0] && {
      ...keys[0],
      clients: Math.max(...keys.map(({ clients }) => clients)),
      rounds: Math.max(...keys.map(({ rounds }) => rounds)),
    },
  };
}
