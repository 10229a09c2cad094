/** Who calls whom in a design. Bodies are code, so a call is known only once an execution has come to it. */
import type { CheckResult } from '../../checker/check-contract.ts';

export type CallEdges = NonNullable<CheckResult['callGraph']>;

export class CallGraph {
  /** The operations, by process and then by callee. */
  readonly #calls = new Map<string, Map<string, Set<string>>>();

  /** `caller` is a process or one of its executions, such as `trip:2` or `users#1`. */
  add(caller: string, callee: string, ...operations: readonly string[]): void {
    const [process = caller] = caller.split(/[:#]/);
    const callees = this.#calls.get(process) ?? new Map<string, Set<string>>();
    const known = callees.get(callee) ?? new Set();
    this.#calls.set(process, callees.set(callee, known));
    for (const operation of operations) known.add(operation);
  }

  /** Sorted, so that the order of a search does not show. */
  edges(): CallEdges {
    return sorted(this.#calls).flatMap(([caller, callees]) =>
      sorted(callees).map(([callee, names]) => ({ caller, callee, operations: [...names].sort() })),
    );
  }
}

const sorted = <T>(byName: ReadonlyMap<string, T>) =>
  [...byName].sort(([a], [b]) => (a < b ? -1 : 1));
