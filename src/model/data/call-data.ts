/** The result of a call, and how a call is written. */

export type Result =
  | {
      readonly output: unknown;
      /** In place of a response: a handler has admitted the request, or has lost it in a crash. */
      readonly fate?: 'admitted' | 'lost';
      readonly handover?: Handover;
    }
  | { readonly error: string };

/** A request has opened a connection, whose timer starts anew. No caller sees this part of a result. */
export interface Handover {
  readonly connection: string;
  readonly timer: string;
  /** The new names of the previous connection and of its timer, if the service keeps it. */
  readonly orphan?: string;
  readonly orphanTimer?: string;
  readonly olderOrphans: readonly string[];
}

/** The result that a wrapped output stands for. A number or a list stands for itself. */
export const unwrap = (result: Result): Result =>
  'output' in result &&
  typeof result.output === 'object' &&
  result.output !== null &&
  !Array.isArray(result.output)
    ? (result.output as Result)
    : result;

export const fateOf = (result: Result | undefined) =>
  result !== undefined && 'fate' in result ? result.fate : undefined;

/** How a counterexample writes a request that a component's client has made. */
export interface Notation {
  readonly operation: string;
  readonly inputs: readonly unknown[];
  readonly remark?: string;
  /** Whether the output can be `{ output }` or `{ error }`, which the client unwraps. */
  readonly isWrapped?: boolean;
}
