/** Records the invocations and responses of a run's clients as a history. */
import type { RunOptions } from 'counterpoint';
import type { Operation } from 'counterpoint/histories';

type Data = Readonly<Record<string, Operation['input']>>;

/**
 * Pass its `listener` to one run, and read its `operations` afterwards. Their times are logical: the positions of
 * invocations and responses in the run, from 1. So a response and the same client's next invocation at the same virtual
 * time are still ordered.
 */
export function recorder(): {
  readonly operations: readonly Operation[];
  readonly listener: NonNullable<RunOptions['listener']>;
} {
  const operations: Operation[] = [];
  /** The index of each client's open operation. */
  const pendingByClient = new Map<string, number>();
  let now = 0;
  const effect: NonNullable<RunOptions['listener']>['effect'] = (event) => {
    if (event.type !== 'mark') return;
    const { process, name } = event;
    const data = (event.data ?? {}) as Data;
    if (name === 'invoked') {
      const { f, type, key, input, value } = data;
      const provided = input ?? value;
      pendingByClient.set(process, operations.length);
      operations.push({
        process,
        f: String(f ?? type).toLowerCase(),
        ...(key !== undefined && { key }),
        ...(provided !== undefined && { input: provided }),
        invoked: ++now,
      });
    } else if (name === 'returned') {
      const index = pendingByClient.get(process);
      const invocation = index === undefined ? undefined : operations[index];
      if (index === undefined || invocation === undefined) return;
      const output = data.output ?? data.result ?? data.value;
      operations[index] = {
        ...invocation,
        ...(output !== undefined && { output }),
        returned: ++now,
      };
      pendingByClient.delete(process);
    }
  };
  return { operations, listener: { effect } };
}
