/** What a Redis node reports for traces, and how a command reads there. */

/** A command, in the mark `redis`. One that blocks is reported again when it ends. Long values are cut. */
export interface RedisMark {
  readonly client: string;
  readonly session: number;
  /** In upper case, with its subcommand: `SET`, `XGROUP CREATE`. */
  readonly command: string;
  /** The words after the name. Those of a script start with the number of its keys. */
  readonly arguments: readonly string[];
  /** The opening comment or the code of a script. */
  readonly script?: string;
  /** The keys among the arguments. */
  readonly keys: readonly string[];
  /** The keys that were written. Those of a transaction are reported with its EXEC. */
  readonly changed: readonly string[];
  readonly result: string;
  readonly isError?: boolean;
  readonly isEmpty?: boolean;
  readonly isWaiting?: boolean;
  /** A part of the handshake of a client library. */
  readonly isSetUp?: boolean;
}

/** The mark `expired`: a key has reached its expiry, `ms` after it got it. */
export interface ExpiryMark {
  /** Present if only these fields of a hash expire. */
  readonly fields?: readonly string[];
  readonly key: string;
  readonly ms: number;
}

/** As in `redis-cli`. A script is named by its comment, and followed by its keys and arguments. */
export function commandText(mark: RedisMark): string {
  const quoted = (word: string): string => (/^[^\s']+$/.test(word) ? word : `'${word}'`);
  const { command, script } = mark;
  const words = mark.arguments.slice(script === undefined ? 0 : 1).map(quoted);
  return [script === undefined ? command : `${command} "${script}"`, ...words].join(' ');
}

/** A script of a library would fill pages. */
const maxWireLength = 200;

/** The words of commands or replies as they were sent, without the lengths and types of the protocol. */
export function wireText(text: string): string {
  const words = text
    .replaceAll(/(?<=^|\r\n)(?:_|[$*]-1)\r\n/g, 'nil\r\n')
    .replaceAll(/(?<=^|\r\n)[*~]0\r\n/g, '[]\r\n')
    .replaceAll(/(?<=^|\r\n)(?:(\$\d+\r\n)([^\r]*)|[*%~>]\d+\r\n|[-+:,])/g, '$2');
  return words.length > maxWireLength ? `${words.slice(0, maxWireLength)}…` : words;
}
