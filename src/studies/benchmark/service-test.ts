/** Tells whether a system serves requests after a fault. */
import type { Executed } from '../../model/node/node.ts';
import { callOf, type Operation } from '../../model/situation/loops.ts';
import type { Testbed } from './testbed.ts';

/**
 * The test takes every effect, and whether it is a success that counts. A read can succeed while writes cannot, so
 * operations in turn are served only once each of them has succeeded.
 */
export function serviceTest({ cycle }: Testbed): (effect: Executed, isSuccess: boolean) => boolean {
  const missing = new Set<string | undefined>(cycle);
  const types = new Map<string, string>();
  return (effect, isSuccess) => {
    if (effect.type !== 'mark') return false;
    const key = callOf(effect.data) ?? effect.process;
    const type = (effect.data as Partial<Operation> | undefined)?.type;
    if (effect.name === 'invoked' && type !== undefined) types.set(key, type);
    if (isSuccess) missing.delete(types.get(key));
    return isSuccess && missing.size === 0;
  };
}
