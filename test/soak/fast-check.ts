/** Replaces fast-check in the soak, so that each asserted property gets new cases. */
import original from 'fast-check';
import { soakSeed } from '../seeds.ts';

export * from 'fast-check';

/** A `path` names one known counterexample of its seed, so that seed stays. */
export function assert<T>(
  property: original.IRawProperty<T>,
  options: original.Parameters<T> = {},
) {
  const { seed = 0, path } = options;
  return original.assert(property, {
    ...options,
    seed: path === undefined ? soakSeed(seed) : seed,
  });
}

export default { ...original, assert };
