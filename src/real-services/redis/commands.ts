/**
 * The commands that are controlled. The list is closed, because a command of a newer server or of a module could read the
 * real clock.
 */
import type { Command } from './resp.ts';

const names = (text: string): readonly string[] =>
  text
    .trim()
    .split(/\s+/)
    .map((name) => name.replace('|', ' '));

/** Their replies depend only on the data. */
const plainCommands = names(`
  append decr decrby get getdel getrange getset incr incrby incrbyfloat lcs mget mset msetnx setnx setrange strlen substr
  bitcount bitfield bitfield_ro bitop bitpos getbit setbit pfadd pfcount pfmerge
  copy dbsize del exists flushall flushdb move persist rename renamenx touch type unlink
  hdel hexists hget hgetall hincrby hincrbyfloat hkeys hlen hmget hmset hset hsetnx hstrlen hvals hgetdel hpersist
  lindex linsert llen lmove lmpop lpop lpos lpush lpushx lrange lrem lset ltrim rpop rpoplpush rpush rpushx
  sadd scard sdiffstore sintercard sinterstore sismember smismember smove srem sunionstore
  zadd zcard zcount zdiff zdiffstore zincrby zinter zintercard zinterstore zlexcount zmpop zmscore zpopmax zpopmin zrange
  zrangebylex zrangebyscore zrangestore zrank zrem zremrangebylex zremrangebyrank zremrangebyscore zrevrange zrevrangebylex
  zrevrangebyscore zrevrank zscore zunion zunionstore
  geoadd geodist geohash geopos georadius georadius_ro georadiusbymember georadiusbymember_ro geosearch geosearchstore
  xack xdel xlen xrange xrevrange xsetid xtrim xinfo|groups
  xgroup|create xgroup|createconsumer xgroup|delconsumer xgroup|destroy xgroup|setid
  publish spublish pubsub|numpat pubsub|numsub pubsub|shardnumsub echo ping select`);

/** They read the clock, draw random numbers or list a hash table, so they run through the shim. */
export const shimmedCommands = names(`
  set setex psetex getex expire pexpire expireat pexpireat ttl pttl expiretime pexpiretime time info
  keys scan randomkey smembers sinter sunion sdiff sscan spop srandmember sort sort_ro pubsub|channels pubsub|shardchannels
  hexpire hpexpire hexpireat hpexpireat httl hpttl hexpiretime hpexpiretime hgetex hsetex
  hscan zscan xadd xpending xclaim xautoclaim xinfo|stream`);

/** Where each has its timeout in seconds. `XREAD` and `XREADGROUP` have one in ms, after `BLOCK`. */
export const timeoutPositions: Readonly<Record<string, number>> = {
  ...Object.fromEntries(
    names('blpop brpop brpoplpush blmove bzpopmin bzpopmax').map((n) => [n, -1]),
  ),
  blmpop: 1,
  bzmpop: 1,
};

export const subscriptionCommands = names(
  'subscribe psubscribe ssubscribe unsubscribe punsubscribe sunsubscribe',
);

/** What a script may call. In a script, nothing blocks. */
export const dataCommands = [
  ...plainCommands,
  ...shimmedCommands,
  ...Object.keys(timeoutPositions),
  ...names('xread xreadgroup'),
];

/** What client libraries send to set up or end a connection. */
export const sessionCommands = names(`
  auth hello info ping quit reset select client|id client|getname client|setname client|setinfo client|maint_notifications`);

const controlled = new Set([
  ...dataCommands,
  ...subscriptionCommands,
  ...sessionCommands,
  ...names(`multi exec discard watch unwatch eval evalsha eval_ro evalsha_ro script|load script|exists script|flush
    client|list config|get config|set`),
]);

export const commandGroups = names(
  'client config function object memory pubsub script xgroup xinfo',
);

/** The name in lower case, with that of the subcommand: `get`, `script load`. */
export function nameOf([first = '', second]: Command): string {
  const name = first.toLowerCase();
  return commandGroups.includes(name) && second ? `${name} ${second.toLowerCase()}` : name;
}

const readableSettings = /^(notify-keyspace-events|maxmemory|maxmemory-policy|databases|timeout)$/i;

/** What about the command is not simulated, if anything. */
export function unsupportedIn(command: Command): string | undefined {
  const name = nameOf(command);
  const isKnown =
    name === 'config get'
      ? command.length === 3 && readableSettings.test(command[2] ?? '')
      : name === 'config set'
        ? command.length === 4 && /^notify-keyspace-events$/i.test(command[2] ?? '')
        : name === 'client list'
          ? command.length === 2
          : controlled.has(name);
  if (isKnown) return undefined;
  const detail = controlled.has(name) ? command.slice(2) : [];
  return `the Redis command ${[name.toUpperCase(), ...detail].join(' ').slice(0, 60)}`;
}
