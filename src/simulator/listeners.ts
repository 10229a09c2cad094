/** Lets several listeners watch one run. */
import type { RunListener } from './options.ts';

/** A listener that calls each of these, in order. */
export function combineListeners(
  ...listeners: readonly (RunListener | undefined)[]
): Required<RunListener> {
  const given = listeners.filter((listener) => listener !== undefined);
  return {
    effect(effect, node, atUs) {
      for (const listener of given) listener.effect?.(effect, node, atUs);
    },
    crashed(node, atUs) {
      for (const listener of given) listener.crashed?.(node, atUs);
    },
    isUp(node, isUp, atUs) {
      for (const listener of given) listener.isUp?.(node, isUp, atUs);
    },
    fault(fault, isActive, atUs) {
      for (const listener of given) listener.fault?.(fault, isActive, atUs);
    },
    request(observation) {
      for (const listener of given) listener.request?.(observation);
    },
    load(observation) {
      for (const listener of given) listener.load?.(observation);
    },
  };
}
