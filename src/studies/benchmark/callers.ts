/** The processes that take an operation, and the operations that each of them repeats. */
import type { Address } from '../../model/machine/effects.ts';
import { callOf, type Operation } from '../../model/situation/loops.ts';
import { declaredOperations } from '../../model/situation/workload.ts';
import type { Instance } from '../../model/system/instance.ts';
import type { Testbed } from './testbed.ts';

export const callersOf = (instance: Instance, type: string): readonly Address[] =>
  [...declaredOperations(instance)]
    .filter(([, operations]) => operations.some((operation) => operation.type === type))
    .map(([caller]) => caller);

/** Each caller repeats those of its declared operations that are selected, or else those of another. */
export function repeating(testbed: Testbed, repeated: (operation: Operation) => boolean): Testbed {
  const declared = declaredOperations(testbed.instance);
  const fallback = [...declared.values()].find((list) => list.some(repeated)) ?? [];
  const operation: Testbed['operation'] = (caller, nth, turn) => {
    const own = declared.get(caller);
    const list = (own?.some(repeated) ? own : fallback).filter(repeated);
    const next = list[turn % list.length] as Operation;
    return callOf(next) === undefined ? next : { ...next, call: `${caller}#${nth}` };
  };
  return { ...testbed, operation, repeated };
}
