/** Splits SQL into statements, and rewrites what would read the real clock, arm a real timer or name another database. */
import {
  nextStatement,
  significantWords,
  sqlString,
  type Token,
  tokenize,
  unquote,
} from './sql-tokens.ts';
import { isTimeout, shownTimeout, type Timeouts, virtualTimeouts } from './timeouts.ts';

/** The one database of a node, for which every name stands. */
export const databaseName = 'app';

export const bareName = (table: string): string => table.replaceAll(/^.*\.|"/g, '').toLowerCase();

export interface Statement {
  /** The text as written, without leading comments and the semicolon. */
  readonly text: string;
  readonly rewritten: string;
  /** The first keyword, in lower case. */
  readonly verb: string;
  /** What it does to a transaction block. `other` begins one, or concerns a savepoint. */
  readonly control: 'commit' | 'rollback' | 'other' | undefined;
  /** Whether it has a keyword that changes rows. A function that it calls can write too. */
  readonly writes: boolean;
  /** The timeout that a `SET` assigns. */
  readonly sets: Partial<Timeouts>;
  /** A facility that cannot be simulated, if it uses one. */
  readonly unsupported: string | undefined;
}

/** Programs repeat a few texts, and lexing one takes longer than executing it. */
const parsedTexts = new Map<string, readonly Statement[]>();

export function splitStatements(sql: string): readonly Statement[] {
  const known = parsedTexts.get(sql);
  if (known !== undefined) return known;
  const statements: Statement[] = [];
  for (let next = nextStatement(sql, 0); next !== undefined; next = nextStatement(sql, next.end))
    statements.push(statementOf(next.tokens));
  if (parsedTexts.size >= 1000) parsedTexts.clear();
  parsedTexts.set(sql, statements);
  return statements;
}

/** Keywords, which no function can replace. `replacements.ts` defines a function of the same name for each. */
export const clockKeywords = {
  current_timestamp: 'timestamptz',
  localtimestamp: 'timestamp',
  current_time: 'timetz',
  localtime: 'time',
  current_date: 'date',
} as const;

/** Whether the word calls `pg_sleep` or sets a timeout that is not simulated. A column may have such a name too. */
function isUnsupported(word: string, index: number, words: readonly string[]): boolean {
  if (/^pg_sleep(_for|_until)?$/.test(word)) return true;
  if (!/^(idle_session|transaction)_timeout$/.test(word)) return false;
  const statement = words.slice(words.lastIndexOf(';', index) + 1, index);
  const isSet =
    /^(set|local|session)$/.test(words[index - 1] ?? '') && !statement.includes('update');
  return isSet && unquote(words[index + 2] ?? '') !== '0';
}

/** Whether a text may define a setting of the application's own, such as `app.tenant`. */
export const mayDefineSetting = (sql: string): boolean =>
  /\bset_config\s*\((?!\s*'\w+'\s*,)|\b(re)?set\s+(local\s+|session\s+)?"?[\w$]+"?\.["\w%]/i.test(
    sql,
  );

export function statementOf(tokens: readonly Token[]): Statement {
  const words = significantWords(tokens);
  const [verb = ''] = words;
  const isCode = /^(do|create (or replace )?(function|procedure))\b/.test(
    words.slice(0, 4).join(' '),
  );
  const text = tokens.map((token) => token.text).join('');
  const [name = '', , value = ''] = words.slice(/^(local|session)$/.test(words[1] ?? '') ? 2 : 1);
  const used = significantWords(
    tokens.flatMap((token) =>
      isCode && token.kind === 'body' ? tokenize(contentOf(token)?.code ?? '') : [token],
    ),
  );
  const timeout =
    verb === 'set' &&
    isTimeout(name) &&
    (value === 'default' ? virtualTimeouts[name] : shownTimeout(unquote(value)));
  return {
    text: text.trimEnd(),
    rewritten: rewrite(tokens, isCode),
    verb,
    control: controlOf(words),
    writes: words.some((word) => /^(insert|update|delete|merge)$/.test(word)),
    sets: timeout ? { [name]: timeout } : {},
    unsupported:
      verb === 'copy' || (verb === 'prepare' && words[1] === 'transaction')
        ? verb === 'copy'
          ? 'COPY'
          : 'PREPARE TRANSACTION'
        : used.find(isUnsupported),
  };
}

function controlOf([verb = '', ...rest]: readonly string[]): Statement['control'] {
  if (!/^(begin|start|commit|end|rollback|abort|savepoint|release)$/.test(verb)) return undefined;
  if (rest.includes('to') || rest[0] === 'prepared') return 'other';
  if (verb === 'commit' || verb === 'end') return 'commit';
  return verb === 'rollback' || verb === 'abort' ? 'rollback' : 'other';
}

/** The text within a complete string, and how to quote another in its place. */
function contentOf({ kind, text }: Token) {
  if (kind === 'string' && /^'.*'$/s.test(text))
    return { code: text.slice(1, -1).replaceAll("''", "'"), quote: sqlString };
  const tag = text.slice(0, text.indexOf('$', 1) + 1);
  if (kind !== 'body' || !text.slice(tag.length).endsWith(tag)) return undefined;
  return { code: text.slice(tag.length, -tag.length), quote: (code: string) => tag + code + tag };
}

/** With `isCode`, the strings that are bodies of functions or arguments of EXECUTE are rewritten too. */
function rewrite(tokens: readonly Token[], isCode: boolean): string {
  const words = significantWords(tokens);
  const parts: string[] = [];
  let index = -1;
  let isInUpdate = false;
  let nextValue: { readonly index: number; readonly text: string } | undefined;
  const follows = (...expected: string[]): boolean =>
    expected.every((word, position) => words[index - expected.length + position] === word);

  const rewriteToken = (token: Token): string | undefined => {
    const word = words[++index] ?? '';
    const [before = '', after = ''] = [words[index - 1], words[index + 1]];
    if (word === 'update' || word === ';') isInUpdate = word === 'update';
    if (index === nextValue?.index) return nextValue.text;
    const isBody = /^(as|do|execute)$/.test(before) || follows('do', 'language', before);
    const content = isCode && (isBody || follows('execute', 'format', '(')) && contentOf(token);
    if (content) return content.quote(rewrite(tokenize(content.code), true));
    if (Object.hasOwn(clockKeywords, word) && before !== '.' && before !== 'as')
      return `pg_catalog."${word}"${after === '(' ? '' : '()'}`;
    const name = unquote(word);
    if (before === 'database' && /^(word|quoted)$/.test(token.kind) && namesDatabase(words, index))
      return databaseName;
    if (!isTimeout(name)) return undefined;
    if (follows('current_setting', '(')) return `'counterpoint.${name}'`;
    if (token.kind === 'string' || isInUpdate || !/^(set|local|session|show|reset)$/.test(before))
      return undefined;
    const value = /^(=|to)$/.test(after) ? (words[index + 2] ?? '') : '';
    if (/^([-\d]|'[^%]*'$)/.test(value)) {
      const shown = shownTimeout(unquote(value));
      // The server rejects an invalid value itself.
      if (shown === undefined) return undefined;
      nextValue = { index: index + 2, text: `'${shown}'` };
    }
    return `counterpoint.${name}`;
  };
  for (const token of tokens)
    parts.push(token.kind === 'space' ? token.text : (rewriteToken(token) ?? token.text));
  return parts.join('');
}

/** Whether the word after DATABASE is its name. DATABASE is not reserved, so it can also name a column or a table. */
function namesDatabase(words: readonly string[], index: number): boolean {
  const [before, after = ''] = [words[index - 2], words[index + 1]];
  if (before === 'alter') return /^(set|reset|owner|with|connection)$/.test(after);
  if (before === 'in') return /^(set|reset)$/.test(after);
  return before === 'on' && /^(to|from|is)$/.test(after) && words[index] !== 'is';
}
