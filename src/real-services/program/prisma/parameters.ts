/**
 * The native engine declares the types of a raw query's parameters, where the adapter lets the server infer them. The rules
 * are those of `PrismaValue::try_from`, `convert_lossy` and `params_to_types` in prisma-engines.
 */

/** The object ids of a type and of its array. With 0, the server infers the type. */
const oids = {
  bigint: [20, 1016],
  decimal: [1700, 1231],
  string: [25, 1009],
  boolean: [16, 1000],
  date: [1184, 1185],
  bytes: [17, 1001],
  object: [3802, 3807],
  null: [0, 1007],
  list: [0, 0],
};

/** What a client gives its engine. The values are JSON. */
export interface RawQuery {
  readonly query: string;
  readonly parameters?: { readonly values: string };
}

/** What the adapter gives `pg`. */
export interface Statement {
  readonly text: string;
  readonly types?: object;
}

/** Only the text passes through the engine unchanged, so a comment carries the types to the pool. */
export function withTypeComment(raw: RawQuery): RawQuery {
  const types = (JSON.parse(raw.parameters?.values ?? '[]') as unknown[]).map(oidOf);
  return types.length === 0
    ? raw
    : { ...raw, query: `${raw.query} /* parameter types ${types} */` };
}

/** The arguments for `pg`, with the types in place of the comment. */
export function typedArguments(statement: Statement, values?: readonly unknown[]): unknown[] {
  const comment = / \/\* parameter types ([\d,]+) \*\/$/.exec(statement.text);
  if (comment === null) return [statement, values];
  // In `pg`, this one field has both the types of the parameters and the parsers of the result.
  const types = Object.assign(JSON.parse(`[${comment[1]}]`) as number[], statement.types);
  return [
    { ...statement, text: statement.text.slice(0, comment.index), types },
    values?.map((value, at) => (oids.date.includes(types[at] ?? 0) ? inUtc(value) : value)),
  ];
}

function oidOf(value: unknown): number | undefined {
  if (!Array.isArray(value)) return oids[kindOf(value)][0];
  const [kind, ...others] = new Set(value.map(kindOf));
  return kind === undefined || others.length > 0 ? 0 : oids[kind][1];
}

function kindOf(value: unknown): keyof typeof oids {
  if (value === null) return 'null';
  if (Array.isArray(value)) return 'list';
  if (typeof value === 'number')
    return Number.isInteger(value) && Math.abs(value) < 2 ** 63 ? 'bigint' : 'decimal';
  const tag = Object(value).prisma__type;
  return ['bigint', 'decimal', 'date', 'bytes'].includes(tag) ? tag : (typeof value as 'object');
}

/** The adapter writes a time without its zone, which the server would read in that of the session. */
function inUtc(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(inUtc);
  return typeof value === 'string' && / [\d:.]+$/.test(value) ? `${value}+00` : value;
}
