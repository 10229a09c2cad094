/** What the report of a violation shows of its condition. */
import type { Observed, ResolvedCondition } from './conditions.ts';

const maxRows = 5;

const tablesIn = (sql: string): string[] =>
  [...sql.matchAll(/\b(?:from|join|table)\s+(?:\w+\.)?"?(\w+)/gi)].map(
    ([, name]) => name as string,
  );

/** The tables and the patterns of keys that the condition reads. */
export const tablesOf = <V>({ query, keyQuery }: ResolvedCondition<V>): string[] => [
  ...tablesIn(query?.sql ?? ''),
  ...(keyQuery ? [keyQuery.pattern] : []),
];

/** Its first rows and keys, and the modelled services if it can read them. */
export function factsAbout<V>(
  { query, keyQuery, reads = {}, readsView }: ResolvedCondition<V>,
  observed: Observed,
  services: Readonly<Record<string, unknown>>,
): string[] {
  const json = (value: unknown): string => JSON.stringify(value);
  const rowsOf = (read: { readonly name: string } | undefined) =>
    read && Object.hasOwn(observed.rows, read.name)
      ? (observed.rows[read.name] ?? []).slice(0, maxRows)
      : [];
  const prefix = readsView ? '' : 'offending ';
  return [
    ...rowsOf(query).map((row) => `${prefix}row ${json(row)}`),
    ...rowsOf(keyQuery).map(({ key, value }) => `${prefix}key ${json(key)} = ${json(value)}`),
    ...Object.entries(reads).flatMap(([name, read]) => {
      const count = observed.rows[read.name]?.length ?? 0;
      const more = count > maxRows ? [`and ${count - maxRows} more`] : [];
      const facts = count === 0 ? ['no rows'] : [...factsAbout(read, observed, {}), ...more];
      return facts.map((fact) => `${name}: ${fact}`);
    }),
    ...Object.entries(readsView ? services : {}).map(([name, state]) => `${name} = ${json(state)}`),
  ];
}
