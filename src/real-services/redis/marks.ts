/** Describes a command and its reply for traces, in the mark `redis`. */
import { isUtf8 } from 'node:buffer';
import type { RedisMark } from '../../reports/story/redis-marks.ts';
import { nameOf } from './commands.ts';
import { type Command, isError, itemsOf, type Reply } from './resp.ts';
import type { Script } from './scripts.ts';

const limits = { length: 200, items: 20 };

/** Bytes as text if they are UTF-8, and otherwise with escapes. */
export function readable(bytes: string): string {
  const buffer = Buffer.from(bytes, 'latin1');
  const text = isUtf8(buffer)
    ? buffer.toString()
    : bytes
        .slice(0, limits.length + 1)
        .replaceAll(/[^ -~]/g, (byte) => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`);
  return text.length > limits.length ? `${text.slice(0, limits.length)}…` : text;
}

export function describeCommand(
  command: Command,
  script: Script | undefined,
): Pick<RedisMark, 'command' | 'arguments' | 'script'> {
  const name = nameOf(command);
  const words = command.slice(name.split(' ').length + (script === undefined ? 0 : 1));
  return {
    command: name.toUpperCase(),
    arguments: words
      .slice(0, limits.items)
      .map(readable)
      .concat(words.length > limits.items ? ['…'] : []),
    ...(script && { script: titleOf(script) }),
  };
}

/** The first line of its opening comment, which libraries have, or else its code. */
function titleOf({ text }: Script): string {
  const comment = /^\s*--(?:\[\[)?\s*(\S.*)/.exec(text)?.[1];
  return readable((comment ?? text).replaceAll(/[ \t\r\n]+/g, ' ').trim());
}

export function describeReply(reply: Reply): Pick<RedisMark, 'result' | 'isError' | 'isEmpty'> {
  const result = textOfReply(reply);
  return {
    result: result.length > limits.length ? `${result.slice(0, limits.length)}…` : result,
    ...(isError(reply) && { isError: true }),
    ...(/^(nil|\[\])$/.test(result) && { isEmpty: true }),
  };
}

function textOfReply(reply: Reply): string {
  const { type, value } = reply;
  if (value === null || type === '_') return 'nil';
  if (typeof value === 'string') return type === '$' ? `'${readable(value)}'` : readable(value);
  const items = itemsOf(reply).slice(0, limits.items).map(textOfReply);
  return `[${items.join(', ')}${value.length > limits.items ? ', …' : ''}]`;
}
