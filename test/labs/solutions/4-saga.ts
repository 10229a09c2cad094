/** The reference solution of lab 4. */
import { CallError, type Steps } from 'counterpoint/designs';
import type { Shop } from '../../../labs/4-saga/rules.ts';

/** Repeats a call until it gets a response. Only then is its outcome known. */
function* persist(call: () => Steps): Steps {
  while (true) {
    try {
      return yield* call();
    } catch (error) {
      if (!(error instanceof CallError && error.code === 'timeout')) throw error;
    }
  }
}

/**
 * The shipment cannot be undone, so it comes last and is never given up. A step that has timed out is compensated like
 * one that has succeeded. The unit is released first, because the bank may be down.
 */
export function* checkout({ stock, bank, carrier }: Shop, order: string): Steps {
  try {
    yield* stock.reserve(order);
    yield* bank.charge(order);
    yield* persist(() => carrier.ship(order));
  } catch (error) {
    yield* persist(() => stock.release(order));
    yield* persist(() => bank.refund(order));
    throw error;
  }
}
