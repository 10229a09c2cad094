/**
 * Predicates that are written for an abstraction of the state, as those of a design are. A report can then name values
 * as their author does.
 */

/** The values of an abstract state by name. */
export type AbstractView = Readonly<Record<string, unknown>>;

export interface Abstraction<T> {
  readonly viewOf: (state: T) => AbstractView;
  readonly predicate: (...views: AbstractView[]) => boolean;
}

/** The predicate on one concrete state, or on two, that applies `predicate` to their abstractions. */
export function throughAbstraction<T>(abstraction: Abstraction<T>, arity: 1 | 2) {
  const { viewOf, predicate } = abstraction;
  const lifted =
    arity === 1
      ? (state: T) => predicate(viewOf(state))
      : (before: T, after: T) => predicate(viewOf(before), viewOf(after));
  return Object.assign(lifted, { abstraction });
}

/** What {@link throughAbstraction} made this predicate from; undefined for any other. */
export function abstractionOf<T>(predicate: object): Abstraction<T> | undefined {
  return (predicate as { readonly abstraction?: Abstraction<T> }).abstraction;
}
