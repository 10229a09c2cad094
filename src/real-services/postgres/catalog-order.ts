/**
 * Restoring a table moves its row in `pg_class`, so a query of the catalogs without ORDER BY, as TypeORM sends when it
 * synchronises a schema, would depend on earlier runs. The same rows keep the order in which the server first sent them.
 */
import { hash } from 'node:crypto';
import type { Batch } from './frontend.ts';
import type { WireMessage } from './wire.ts';

/** `pg_class`, and the views of it. */
const catalogs =
  /\b(information_schema|pg_(class|tables|indexes|views|matviews|sequences|policies))\b/i;

export class CatalogOrder {
  readonly #firstResponses = new Map<string, readonly WireMessage[]>();

  stabilise({ executions }: Batch, response: WireMessage[]): WireMessage[] {
    const sql = executions.length === 1 ? (executions[0]?.statement.text ?? '') : '';
    if (!catalogs.test(sql) || /\border\s+by\b/i.test(sql)) return response;
    const rows = response.filter(({ type }) => type === 'D');
    if (rows.length < 2) return response;
    const key = hash(
      'sha1',
      JSON.stringify([sql, executions[0]?.parameters, rows.map(({ body }) => body).sort()]),
    );
    const first = this.#firstResponses.get(key) ?? rows;
    this.#firstResponses.set(key, first);
    let next = 0;
    return response.map((message) => (message.type === 'D' && first[next++]) || message);
  }
}
