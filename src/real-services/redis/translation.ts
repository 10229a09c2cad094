/** What the server is sent for a command of a program, and how its reply is changed, so that both are deterministic. */
import { createHash } from 'node:crypto';
import { nameOf, shimmedCommands, timeoutPositions } from './commands.ts';
import {
  array,
  bulk,
  type Command,
  encode,
  error,
  integer,
  isError,
  itemsOf,
  type Reply,
  status,
  textOf,
} from './resp.ts';
import type { Script, Scripts } from './scripts.ts';
import type { Session } from './session.ts';
import { retraction } from './shim.ts';

export interface Translation {
  readonly command: Command;
  readonly adapt?: (reply: Reply) => Reply;
  /** For a command that may block: how long, in virtual time. The server is told to wait forever. */
  readonly timeoutMs?: number;
  readonly script?: Script;
}

export interface Surroundings {
  readonly session: Session;
  readonly sessions: ReadonlyMap<string, Session>;
  readonly scripts: Scripts;
  /** The setting `notify-keyspace-events`, if any session has subscribed. */
  readonly eventFlags: string;
  readonly now: number;
  /** The number of this command since the start. With the time, it decides random choices. */
  readonly count: number;
}

/** The command must have a valid number of arguments. */
export async function translate(command: Command, around: Surroundings): Promise<Translation> {
  const name = nameOf(command);
  const { session, scripts } = around;
  if (shimmedCommands.includes(name)) return throughShim(command, around);
  if (/^eval/.test(name)) return evaluation(command, around);
  if (/^xread/.test(name) || Object.hasOwn(timeoutPositions, name)) return blocking(command);
  switch (name) {
    case 'auth':
      return constant(status('OK'));
    case 'hello':
      return hello(command, session);
    case 'client id':
      return constant(integer(session.number));
    case 'client list':
      return constant(bulk([...around.sessions.values()].map((each) => each.describe()).join('')));
    case 'script load': {
      const script = await scripts.load(command[2] ?? '');
      return 'digest' in script ? { ...constant(bulk(script.digest)), script } : constant(script);
    }
    case 'script exists':
      return constant(
        array(command.slice(2).map((digest) => integer(scripts.find(digest) ? 1 : 0))),
      );
    case 'script flush':
      scripts.flush();
      return constant(status('OK'));
    case 'unsubscribe':
    case 'punsubscribe':
    case 'sunsubscribe':
      // Without arguments, the server would go through a hash table.
      return { command: command.length > 1 ? command : [name, ...session.subscribedBy(name)] };
    default:
      return { command };
  }
}

/** A PING keeps the place of the reply in a transaction. */
const constant = (reply: Reply): Translation => ({ command: ['PING'], adapt: () => reply });

function shimArguments({ session, eventFlags, now, count }: Surroundings): string[] {
  const nowUs = Math.floor(now * 1000);
  const seed = createHash('sha1').update(`${nowUs} ${count}`).digest().readUInt32BE() >>> 1;
  return [session.database, eventFlags, String(nowUs), String(seed)];
}

/** A script would return these as arrays. */
function resp3TypeOf(name: string): string | undefined {
  if (name === 'xinfo stream') return '%';
  return /^(smembers|sinter|sunion|sdiff|spop)$/.test(name) ? '~' : undefined;
}

export async function throughShim(command: Command, around: Surroundings): Promise<Translation> {
  const script = (await around.scripts.compile('return redis.pcall(unpack(ARGV))')) as Script;
  const name = nameOf(command);
  return {
    command: ['EVALSHA', script.shimmedDigest, '0', ...command, ...shimArguments(around)],
    adapt(reply) {
      if (around.session.protocol === 2) return reply;
      if (name === 'info') return { type: '=', value: `txt:${textOf(reply)}` };
      return reply.type === '*' ? { ...reply, type: resp3TypeOf(name) ?? '*' } : reply;
    },
  };
}

async function evaluation(command: Command, around: Surroundings): Promise<Translation> {
  const [name = '', source = '', keyCount = '', ...rest] = command;
  const script = /sha/i.test(name)
    ? around.scripts.find(source)
    : await around.scripts.load(source);
  if (script === undefined) return { command: [name, '0'.repeat(40), keyCount, ...rest] };
  if (!('digest' in script)) return { command };
  // The server must reject too many keys, and not take the arguments of the shim for them.
  const added = Number(keyCount) > rest.length ? [] : shimArguments(around);
  const { digest, shimmedDigest } = script;
  return {
    command: [
      /_ro$/i.test(name) ? 'EVALSHA_RO' : 'EVALSHA',
      shimmedDigest,
      keyCount,
      ...rest,
      ...added,
    ],
    adapt: (reply) =>
      isError(reply) ? error(textOf(reply).replaceAll(shimmedDigest, digest)) : reply,
    script,
  };
}

function blocking(command: Command): Translation {
  const position = timeoutPositions[nameOf(command)];
  const index =
    position === undefined ? blockOptionIn(command) : (position + command.length) % command.length;
  const text = command[index] ?? '';
  const isValid = position === undefined ? /^\d+$/ : /^\+?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$/i;
  if (!isValid.test(text)) return { command, timeoutMs: Infinity };
  const ms = Math.ceil(Number(text) * (position === undefined ? 1 : 1000) - 1e-6);
  return {
    command: command.map((word, at) => (at === index ? '0' : word)),
    timeoutMs: Number(text) === 0 ? Infinity : Math.max(1, ms),
  };
}

/** The index of the value of BLOCK, or -1. The name of a group, consumer or stream may be "block" too. */
function blockOptionIn(command: Command): number {
  for (let index = 1; index < command.length; index++) {
    const word = command[index]?.toLowerCase();
    if (word === 'streams') break;
    if (word === 'block') return index + 1;
    if (word === 'group') index += 2;
  }
  return -1;
}

/** Any user and password are accepted. */
function hello(command: Command, session: Session): Translation {
  const at = command.findIndex((word, index) => index > 1 && /^auth$/i.test(word));
  return {
    command: at < 0 ? command : command.filter((_, index) => index < at || index > at + 2),
    adapt(reply) {
      if (isError(reply)) return reply;
      const value = itemsOf(reply).map((item, index, items) =>
        index % 2 === 1 && textOf(items[index - 1]) === 'id' ? integer(session.number) : item,
      );
      return { ...reply, value };
    },
  };
}

/** A message that matches several patterns of one client would arrive in the order of a hash table. */
export function inPatternOrder(replies: readonly Reply[]): Reply[] {
  const runs: { readonly message: string | undefined; readonly replies: Reply[] }[] = [];
  for (const reply of withoutRetracted(replies)) {
    const items = itemsOf(reply);
    const message = textOf(items[0]) === 'pmessage' ? encode(array(items.slice(2))) : undefined;
    const last = runs.at(-1);
    if (message !== undefined && last?.message === message) last.replies.push(reply);
    else runs.push({ message, replies: [reply] });
  }
  return runs.flatMap((run) => run.replies.sort((a, b) => (encode(a) < encode(b) ? -1 : 1)));
}

function withoutRetracted(replies: readonly Reply[]): Reply[] {
  const subscriptionOf = (reply: Reply) => encode(array(itemsOf(reply).slice(0, -1)));
  const kept: Reply[] = [];
  for (const reply of replies) {
    if (textOf(itemsOf(reply).at(-1)) !== retraction) {
      kept.push(reply);
      continue;
    }
    const at = kept.findLastIndex((other) => subscriptionOf(other) === subscriptionOf(reply));
    if (at >= 0) kept.splice(at, 1);
  }
  return kept;
}
