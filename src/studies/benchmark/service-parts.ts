/** After a fault, a read can succeed while writes cannot. So each operation of a cycle is a service of its own. */
import type { Executed } from '../../model/node/node.ts';
import { callOf, type Operation } from '../../model/situation/loops.ts';
import type { Testbed } from './testbed.ts';

/** `partOf` must see every effect of a run. For a mark, it gives the part to which the request belongs. */
export function serviceParts({ cycle }: Testbed): {
  readonly parts: readonly string[];
  readonly partOf: (effect: Executed) => string;
} {
  const parts = [...new Set(cycle ?? [''])];
  const open = new Map<string, string>();
  const partOf = (effect: Executed): string => {
    if (effect.type !== 'mark') return '';
    const key = callOf(effect.data) ?? effect.process;
    const { type = '' } = (effect.data ?? {}) as Partial<Operation>;
    // A machine may repeat the mark of an invocation, with other data.
    if (effect.name === 'invoked' && cycle?.includes(type)) open.set(key, type);
    const part = open.get(key) ?? '';
    if (effect.name === 'returned' || effect.name === 'failed') open.delete(key);
    return part;
  };
  return { parts, partOf };
}
