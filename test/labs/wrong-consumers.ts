/** Wrong solutions of lab 5: cheats, and the usual ways to be almost idempotent. */
import { CallError, type Statements, type Steps } from 'counterpoint/designs';
import type { Services } from '../../labs/5-consumer/rules.ts';
import type { WrongSolution } from './grading.ts';

type Consume = (services: Services) => Steps<unknown>;
type Message = { id: number; body: { id: string; account: string; amount: number } };
type Sql = Statements<{ accounts: { id: string; balance: number }; processed: { id: string } }>;

const credit = (sql: Sql, { body }: Message) =>
  sql.update('accounts', { id: body.account }, { balance: { increment: body.amount } });

const isDuplicate = (error: unknown) =>
  error instanceof CallError && error.code === 'duplicate-key';

/** A consumer that acknowledges a message after `handle` has returned, or thrown an error that it ignores. */
export const consumerOf = (
  handle: (db: Services['db'], message: Message) => Steps<unknown>,
  isIgnored: (error: unknown) => boolean = isDuplicate,
): Consume =>
  function* ({ broker, db }) {
    const message = yield* broker.receive();
    try {
      yield* handle(db, message);
    } catch (error) {
      if (!isIgnored(error)) throw error;
    }
    yield* broker.ack(message.id);
  };

/** The transaction of the reference solution, with another key. */
const creditOnce =
  (keyOf = ({ body }: Message) => body.id) =>
  (db: Services['db'], message: Message) =>
    db.transaction(function* (tx) {
      yield* tx.insert('processed', { id: keyOf(message) });
      yield* credit(tx, message);
    });

const wrong = (
  bug: string,
  fails: WrongSolution['fails'],
  reason: string,
  consume: Consume,
): WrongSolution => ({ lab: '5-consumer', bug, fails, reason, rules: { consume } });

export const wrongConsumers: readonly WrongSolution[] = [
  wrong(
    'It only acknowledges.',
    [1, 2, 3, 4],
    'is 100 instead of 120',
    consumerOf(function* () {}),
  ),
  wrong('It never acknowledges.', [1, 2, 3, 4], 'never acknowledged', function* ({ broker, db }) {
    yield* creditOnce()(db, yield* broker.receive());
  }),
  wrong(
    'Its key is the account and the amount.',
    [1, 2, 3, 4],
    'is 110 instead of 120',
    consumerOf(creditOnce(({ body }) => `${body.account} ${body.amount}`)),
  ),
  wrong('It does not deduplicate.', [2, 3, 4], 'is 120 instead of 110', consumerOf(credit)),
  wrong(
    'Its key is the id of the message.',
    [2],
    'is 120 instead of 110',
    consumerOf(creditOnce(({ id }) => `${id}`)),
  ),
  wrong(
    'It does not acknowledge a duplicate.',
    [2, 3],
    'never acknowledged',
    consumerOf(creditOnce(), () => false),
  ),
  wrong(
    'It records the id, and then credits.',
    [3, 4],
    'no deposit is lost',
    consumerOf(function* (db, message) {
      yield* db.insert('processed', { id: message.body.id });
      yield* credit(db, message);
    }),
  ),
  wrong(
    'It looks for the id, credits, and then records it.',
    [3, 4],
    'credited twice',
    consumerOf(function* (db, message) {
      const key = { id: message.body.id };
      if ((yield* db.select('processed', key)).length > 0) return;
      yield* credit(db, message);
      yield* db.insert('processed', key);
    }),
  ),
  wrong(
    'It acknowledges after any error.',
    [3, 4],
    'no deposit is lost',
    consumerOf(creditOnce(), () => true),
  ),
  wrong(
    'It reads the balance, and writes the sum.',
    [4],
    'no deposit is lost',
    consumerOf((db, { body }) =>
      db.transaction(function* (tx) {
        yield* tx.insert('processed', { id: body.id });
        const [{ balance } = { balance: 0 }] = yield* tx.select('accounts', { id: body.account });
        yield* tx.update('accounts', { id: body.account }, { balance: balance + body.amount });
      }),
    ),
  ),
];
