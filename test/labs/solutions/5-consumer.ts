/** The reference solution of lab 5. */
import { CallError, type Steps } from 'counterpoint/designs';
import type { Services } from '../../../labs/5-consumer/rules.ts';

/**
 * The deposit's id is recorded in the same transaction as its effect, so the unique key rejects every repetition. The
 * message is acknowledged only when that transaction is known to have committed, now or earlier.
 */
export function* consume({ broker, db }: Services): Steps {
  const { id, body } = yield* broker.receive();
  try {
    yield* db.transaction(function* (tx) {
      yield* tx.insert('processed', { id: body.id });
      yield* tx.update('accounts', { id: body.account }, { balance: { increment: body.amount } });
    });
  } catch (error) {
    if (!(error instanceof CallError && error.code === 'duplicate-key')) throw error;
  }
  yield* broker.ack(id);
}
