/** Records the invocations and responses of a run's clients as a history. */
import type { RunOptions } from 'counterpoint';
import type { Operation } from 'counterpoint/histories';

type Data = Readonly<Record<string, Operation['input']>>;

/**
 * Pass the returned `listener` to one run, and read `operations` afterwards. Times are logical: invocations and
 * responses are numbered from 1 in the order of the run. This orders a response before the same client's next
 * invocation even at the same virtual time.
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
      const operationInput = input ?? value;
      pendingByClient.set(process, operations.length);
      operations.push({
        process,
        f: String(f ?? type).toLowerCase(),
        ...(key !== undefined && { key }),
        ...(operationInput !== undefined && { input: operationInput }),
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
