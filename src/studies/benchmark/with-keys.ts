/** Gives a testbed what trial runs show about the keys of its requests. */
import { callerPatternOf, noPattern } from './caller-period.ts';
import type { Attempt } from './measure-latency.ts';
import { type Mix, withMix } from './mix.ts';
import { withMixEntryFirst } from './order-sites.ts';
import { ownKeysOf } from './own-keys.ts';
import { withTimers } from './running-timers.ts';
import type { Testbed } from './testbed.ts';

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

/** A workload can replace the declared keys, and its serial fields count like a client's own counter. */
export function withWorkload(testbed: Testbed, mix: Mix, attempt: Attempt): Testbed {
  const mixed = withTimers(withMixEntryFirst(withMix(testbed, mix), testbed));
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
