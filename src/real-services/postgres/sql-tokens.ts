/** The lexical structure of SQL: its tokens, and where a statement ends. */

export interface Token {
  readonly kind: 'space' | 'word' | 'quoted' | 'string' | 'body' | 'symbol';
  readonly text: string;
}

const tokenPatterns: readonly (readonly [Token['kind'], RegExp])[] = [
  ['space', /\s+|--[^\n]*/y],
  ['string', /[eE]'(?:[^'\\]+|\\.|'')*'?|'[^']*(?:''[^']*)*'?/sy],
  ['word', /[A-Za-z_\u0080-\uffff][\w$\u0080-\uffff]*/y],
  ['quoted', /"[^"]*(?:""[^"]*)*"?/y],
  ['body', /(\$(?:[A-Za-z_]\w*)?\$).*?(?:\1|$)/sy],
  ['symbol', /::|\d[\d.]*(?:[eE][+-]?\d+)?|./sy],
];

/** The tokens of PostgreSQL's lexical structure. Their texts add up to the input, even if it is invalid. */
export function tokenize(sql: string): Token[] {
  const tokens: Token[] = [];
  for (let start = 0; start < sql.length;) {
    const token = tokenAt(sql, start);
    tokens.push(token);
    start += token.text.length;
  }
  return tokens;
}

function tokenAt(sql: string, start: number): Token {
  if (sql.startsWith('/*', start)) {
    const delimiters = /\/\*|\*\/|$/g;
    delimiters.lastIndex = start + 2;
    for (let depth = 1; depth > 0;) {
      const found = delimiters.exec(sql)?.[0];
      depth = found === '/*' ? depth + 1 : found === '*/' ? depth - 1 : 0;
    }
    return { kind: 'space', text: sql.slice(start, delimiters.lastIndex) };
  }
  for (const [kind, pattern] of tokenPatterns) {
    pattern.lastIndex = start;
    const text = pattern.exec(sql)?.[0];
    if (text !== undefined) return { kind, text };
  }
  throw new Error('invariant broken: every character is a symbol');
}

export interface StatementTokens {
  /** Without leading comments and the semicolon. A command of psql is one token, which holds its line. */
  readonly tokens: readonly Token[];
  /** The offsets of its first token, and of the text after its semicolon. */
  readonly start: number;
  readonly end: number;
}

/** The next statement from an offset, if there is one. With `isScript`, a backslash begins a command of psql. */
export function nextStatement(
  sql: string,
  offset: number,
  isScript = false,
): StatementTokens | undefined {
  const tokens: Token[] = [];
  let [start, end] = [offset, offset];
  let previous = '';
  // A semicolon does not end a statement within parentheses or within BEGIN ATOMIC ... END.
  let parentheses = 0;
  let blocks = 0;
  while (end < sql.length) {
    const token = tokenAt(sql, end);
    const word = token.text.toLowerCase();
    if (tokens.length === 0) start = end;
    end += token.text.length;
    if (tokens.length === 0 && (token.kind === 'space' || word === ';')) continue;
    if (tokens.length === 0 && isScript && word === '\\') {
      end = endOfLine(sql, start);
      return { tokens: [{ kind: 'symbol', text: sql.slice(start, end) }], start, end };
    }
    if (word === ';' && parentheses <= 0 && blocks === 0) break;
    tokens.push(token);
    if (word === '(' || word === ')') parentheses += word === '(' ? 1 : -1;
    if ((word === 'atomic' && previous === 'begin') || (word === 'case' && blocks > 0)) blocks++;
    if (word === 'end' && blocks > 0) blocks--;
    if (token.kind !== 'space') previous = word;
  }
  return tokens.length === 0 ? undefined : { tokens, start, end };
}

/** The offset after the line that holds an offset. */
export const endOfLine = (text: string, offset: number): number =>
  text.indexOf('\n', offset) + 1 || text.length;

/** The tokens that are no space or comment, in lower case. */
export const significantWords = (tokens: readonly Token[]): string[] =>
  tokens.filter(({ kind }) => kind !== 'space').map(({ text }) => text.toLowerCase());

export const unquote = (text: string): string => text.replace(/^['"]|['"]$/g, '');

export const sqlString = (text: string): string => `'${text.replaceAll("'", "''")}'`;
