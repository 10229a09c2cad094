/** The result of a call, and how a call is written. */

export type Result = { readonly output: unknown } | { readonly error: string };

/** How a counterexample writes a request that a component's client has made. */
export interface Notation {
  readonly operation: string;
  readonly inputs: readonly unknown[];
  readonly remark?: string;
  /** Whether the output is `{ output }` or `{ error }`, which the client unwraps. */
  readonly isWrapped?: boolean;
}
