/** Names a segment after its first Redis command, so that metrics and the points of faults tell commands apart. */
import { nameOf, sessionCommands } from './commands.ts';
import { digestOf } from './scripts.ts';

/** Such as `Redis set lock` or `Redis script 3fa1c2`. The data may be only the start of a command, or none. */
export function labelOfCommand(data: string): string | undefined {
  const [head, first = '', size = 0] =
    /^\*\d+\r\n\$\d+\r\n([a-z_.]+)\r\n(?:\$(\d+)\r\n)?/i.exec(data) ?? [];
  if (head === undefined) return undefined;
  const argument = data.slice(head.length, head.length + Number(size));
  const name = nameOf([first, argument]);
  if (sessionCommands.includes(name)) return 'Redis session';
  if (name.startsWith('eval'))
    return `Redis script ${(name.includes('sha') ? argument : digestOf(argument)).slice(0, 6)}`;
  // The rest of a key often has ids, which would give every command its own name.
  const prefix = name.includes(' ') ? undefined : /^[a-z_-]{1,20}(?=$|[:/.])/i.exec(argument)?.[0];
  return prefix === undefined ? `Redis ${name}` : `Redis ${name} ${prefix}`;
}
