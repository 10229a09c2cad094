/** Lab 4: a saga. Write the workflow below. */
import type { Steps } from 'counterpoint/designs';

/**
 * Returns if the order is reserved, paid and shipped.
 * Throws if it is none of these.
 */
export function* checkout(shop: Shop, order: string): Steps {
  yield* shop.stock.reserve(order);
}

/**
 * A failed call throws a `CallError`, which you can
 * import from 'counterpoint/designs'. Its `code` is a
 * rejection, or `timeout`.
 */
export interface Shop {
  readonly stock: {
    /** Rejects with `sold-out`. */
    reserve(order: string): Steps;
    /** Undoes `reserve`, even a late one. */
    release(order: string): Steps;
  };
  readonly bank: {
    /** Rejects with `declined`. */
    charge(order: string): Steps;
    /** Undoes `charge`, even a late one. */
    refund(order: string): Steps;
  };
  readonly carrier: {
    /** Rejects with `undeliverable`. Final. */
    ship(order: string): Steps;
  };
}
