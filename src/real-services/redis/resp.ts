/** RESP, the protocol of Redis, in versions 2 and 3. Bytes are Latin-1 strings. */

/** A value with the character that gives its type. The items of a map are its keys and values in turn. */
export interface Reply {
  readonly type: string;
  /** Null is the null string or null array of RESP2. */
  readonly value: string | readonly Reply[] | null;
}

/** The name of a command and its arguments. */
export type Command = readonly string[];

const sizedTypes = '$=!';
const aggregateTypes = '*%~>';

export const bulk = (value: string): Reply => ({ type: '$', value });
export const integer = (value: number): Reply => ({ type: ':', value: String(value) });
export const error = (value: string): Reply => ({ type: '-', value });
export const status = (value: string): Reply => ({ type: '+', value });
export const array = (value: readonly Reply[]): Reply => ({ type: '*', value });

export const isError = ({ type }: Reply): boolean => type === '-' || type === '!';

export const textOf = (reply: Reply | undefined): string =>
  typeof reply?.value === 'string' ? reply.value : '';

export const itemsOf = (reply: Reply | undefined): readonly Reply[] =>
  typeof reply?.value === 'object' ? (reply.value ?? []) : [];

export const fromUtf8 = (bytes: string): string => Buffer.from(bytes, 'latin1').toString();
export const toUtf8 = (text: string): string => Buffer.from(text).toString('latin1');

export function encode({ type, value }: Reply): string {
  if (value === null) return `${type}-1\r\n`;
  if (typeof value !== 'string')
    return `${type}${value.length / (type === '%' ? 2 : 1)}\r\n${value.map(encode).join('')}`;
  return `${type}${sizedTypes.includes(type) ? `${value.length}\r\n` : ''}${value}\r\n`;
}

export const encodeCommand = (command: Command): string => encode(array(command.map(bulk)));

/** Reads the replies of a server, in whatever pieces they arrive. */
export class ReplyReader {
  #rest = '';
  /** The aggregates that still lack items, outermost first. */
  readonly #open: { readonly type: string; readonly value: Reply[]; readonly size: number }[] = [];

  read(data: string): Reply[] {
    const text = this.#rest + data;
    const replies: Reply[] = [];
    let at = 0;
    for (let lineEnd = text.indexOf('\r\n'); lineEnd >= 0; lineEnd = text.indexOf('\r\n', at)) {
      const [type, line] = [text.charAt(at), text.slice(at + 1, lineEnd)];
      const size = Number(line);
      const isSized = sizedTypes.includes(type) && size >= 0;
      const end = lineEnd + 2 + (isSized ? size + 2 : 0);
      if (end > text.length) break;
      at = end;
      if (isSized) this.#add({ type, value: text.slice(lineEnd + 2, end - 2) }, replies);
      else if (!(sizedTypes + aggregateTypes).includes(type))
        this.#add({ type, value: line }, replies);
      else if (size > 0) this.#open.push({ type, value: [], size: type === '%' ? 2 * size : size });
      else this.#add({ type, value: size < 0 ? null : [] }, replies);
    }
    this.#rest = text.slice(at);
    return replies;
  }

  #add(reply: Reply, replies: Reply[]): void {
    const parent = this.#open.at(-1);
    (parent?.value ?? replies).push(reply);
    if (parent === undefined || parent.value.length < parent.size) return;
    this.#open.pop();
    this.#add({ type: parent.type, value: parent.value }, replies);
  }
}

/** Reads the commands of a client: arrays of strings, or lines of words without quotes. */
export class CommandReader {
  #rest = '';

  /** A null stands for bytes that are no command, and is the last element. */
  read(data: string): (Command | null)[] {
    const text = this.#rest + data;
    const commands: (Command | null)[] = [];
    let at = 0;
    for (;;) {
      const next = text[at] === '*' ? readArray(text, at) : readLine(text, at);
      if (next === undefined) break;
      if (next === null) return [...commands, null];
      if (next.words.length > 0) commands.push(next.words);
      at = next.end;
    }
    this.#rest = text.slice(at);
    return commands;
  }
}

/** Undefined if more bytes are needed, and null if none would help. */
type Parsed = { readonly words: Command; readonly end: number } | undefined | null;

function readLine(text: string, at: number): Parsed {
  const end = text.indexOf('\n', at) + 1;
  if (end === 0) return undefined;
  const line = text.slice(at, end);
  return /["']/.test(line) ? null : { words: line.match(/[^ \t\r\n]+/g) ?? [], end };
}

function readArray(text: string, start: number): Parsed {
  let end = start;
  const readSize = (pattern: RegExp): number | undefined | null => {
    const lineEnd = text.indexOf('\r\n', end);
    if (lineEnd < 0) return undefined;
    const digits = pattern.exec(text.slice(end, lineEnd))?.[1];
    end = lineEnd + 2;
    return digits === undefined ? null : Number(digits);
  };
  const count = readSize(/^\*(\d{1,9})$/);
  if (typeof count !== 'number') return count;
  const words: string[] = [];
  while (words.length < count) {
    const size = readSize(/^\$(\d{1,9})$/);
    if (typeof size !== 'number') return size;
    if (end + size + 2 > text.length) return undefined;
    words.push(text.slice(end, end + size));
    end += size + 2;
  }
  return { words, end };
}
