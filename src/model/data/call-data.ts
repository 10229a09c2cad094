/** The result of a call, and how a call is written. */

export type Result =
  | {
      readonly output: unknown;
      /** In place of a response: a handler has admitted the request, or has lost it in a crash. */
      readonly fate?: 'admitted' | 'lost';
    }
  | { readonly error: string };

export const fateOf = (result: Result | undefined) =>
  result !== undefined && 'fate' in result ? result.fate : undefined;

/** How a counterexample writes a request that a component's client has made. */
export interface Notation {
  readonly operation: string;
  readonly inputs: readonly unknown[];
  readonly remark?: string;
  /** Whether the output is `{ output }` or `{ error }`, which the client unwraps. */
  readonly isWrapped?: boolean;
}
