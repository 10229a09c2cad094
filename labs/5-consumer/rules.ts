/** Lab 5: an idempotent consumer. Fix the worker below. */
import type { Clients, database, queue, Steps } from 'counterpoint/designs';

/**
 * One round of a consumer. A failed call throws a
 * `CallError`, which you can import from
 * 'counterpoint/designs'.
 */
export function* consume({ broker, db }: Services): Steps {
  const { id, body } = yield* broker.receive();
  yield* db.update('accounts', { id: body.account }, { balance: { increment: body.amount } });
  yield* broker.ack(id);
}

/** The producer may send a deposit twice. Both messages then have the same `body.id`. */
interface Deposit {
  readonly id: string;
  readonly account: string;
  readonly amount: number;
}

/** In both tables `id` is a unique key. `processed` is empty, and is there for you. */
type Tables = {
  accounts: { id: string; balance: number };
  processed: { id: string };
};

export type Services = Clients<{
  broker: ReturnType<typeof queue<Deposit>>;
  db: ReturnType<typeof database<Tables>>;
}>;
