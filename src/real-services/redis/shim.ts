/**
 * The Lua code that stands between a script and the server. It gives commands the virtual time and the seed, and sorts what
 * the server lists in the order of a hash table, which differs in each process. A command of a client that needs this runs
 * as a script too, so there is one implementation.
 */

import { epochMs } from '../node/epoch.ts';
import { commandGroups, dataCommands } from './commands.ts';
import { type OptionsByCommand, optionsShim } from './options.ts';
import { fieldExpiry } from './shim-fields.ts';
import { scans } from './shim-scans.ts';
import { streams } from './shim-streams.ts';

/**
 * An expiry is stored this much later than its virtual time, so that the server never reaches it. The programs' clock
 * cannot be moved instead: BullMQ's scores lose their precision after 2039.
 */
export const expiryOffsetMs = 4e12;

/** Starts the error of a script that has used what is not simulated. */
export const unsupportedPrefix = 'NOTSIMULATED ';

/** A message that withdraws the one before it on its channel. Neither reaches a program. */
export const retraction = 'counterpoint:retract-notification';

const expiry = `
local function deadline(amount, unitMs, isRelative) return amount * unitMs + (isRelative and now or 0) end
local units = { ex = 1000, px = 1, exat = 1000, pxat = 1 }

-- Turns EX, PX and EXAT into PXAT. The server rejects what is left as it is.
local function withExpiry(first) return function(call, a)
  local at
  for i = first, #a - 1 do
    local option, amount = lower(a[i]), whole(a[i + 1])
    if units[option] and amount and amount > 0 and not at then
      at = deadline(amount, units[option], #option == 2)
      a[i], a[i + 1] = 'PXAT', digits(at + offset)
    end
  end
  local reply = call(unpack(a))
  if at and at < now and real.pcall('PEXPIRETIME', a[2]) == at + offset then real.call('DEL', a[2]) end
  return reply
end end
handlers.set, handlers.getex = withExpiry(4), withExpiry(3)

for prefix, unitMs in pairs({ [''] = 1000, p = 1 }) do
  handlers[prefix .. 'setex'] = function(call, a)
    local amount = whole(a[3])
    if #a ~= 4 or not amount or amount <= 0 then return call(unpack(a)) end
    return call('SET', a[2], a[4], 'PXAT', digits(deadline(amount, unitMs, true) + offset))
  end
  for suffix, isRelative in pairs({ [''] = true, at = false }) do
    handlers[prefix .. 'expire' .. suffix] = function(call, a)
      if whole(a[3]) then
        local at = deadline(whole(a[3]), unitMs, isRelative)
        a[1], a[3] = 'PEXPIREAT', at <= now and '1' or digits(at + offset)
      end
      return call(unpack(a))
    end
  end
  for name, since in pairs({ ttl = now, expiretime = 0 }) do
    handlers[prefix .. name] = function(call, a)
      local at = call('PEXPIRETIME', unpack(a, 2))
      if type(at) ~= 'number' or at < 0 then return at end
      return math.floor((at - offset - since) / unitMs + 0.5)
    end
  end
end

function handlers.time() return { digits(math.floor(now / 1000)), digits(nowUs % 1e6) } end`;

const order = `
-- Redis lists a small set of integers in numeric order.
local function sorted(list)
  if isFailure(list) then return list end
  local isNumeric = true
  for _, item in ipairs(list) do isNumeric = isNumeric and whole(item) end
  table.sort(list, function(a, b)
    if isNumeric and tonumber(a) ~= tonumber(b) then return tonumber(a) < tonumber(b) end
    return a < b
  end)
  return list
end
for _, name in ipairs({ 'keys', 'smembers', 'sinter', 'sunion', 'sdiff', 'pubsub channels', 'pubsub shardchannels' }) do
  handlers[name] = function(call, a) return sorted(call(unpack(a))) end
end

-- The server would choose other members, so SREM removes them, and its notifications are replaced.
local function pop(key, members)
  if #members == real.call('SCARD', key) then return real.call('SPOP', key, #members) end
  local function notify(event, message)
    if not string.find(eventFlags, '[sA]') then return end
    if string.find(eventFlags, 'K') then real.call('PUBLISH', '__keyspace@' .. database .. '__:' .. key, message or event) end
    if string.find(eventFlags, 'E') then real.call('PUBLISH', '__keyevent@' .. database .. '__:' .. event, message or key) end
  end
  for _, member in ipairs(members) do
    real.call('SREM', key, member)
    notify('srem', '${retraction}')
  end
  notify('spop')
end
function handlers.select(call, a)
  local reply = call(unpack(a))
  if not isFailure(reply) then database = a[2] end
  return reply
end

local function draw(list, count)
  local drawn = {}
  while #drawn < math.abs(count) and #list > 0 do
    local index = math.random(#list)
    drawn[#drawn + 1] = list[index]
    if count > 0 then list[index] = list[#list]; list[#list] = nil end
  end
  return drawn
end
function handlers.randomkey() return draw(sorted(real.call('KEYS', '*')), 1)[1] or false end
for name, removes in pairs({ spop = true, srandmember = false }) do
  handlers[name] = function(call, a)
    local count = whole(a[3] or 1)
    if #a > 3 or not count or (removes and count < 0) then return call(unpack(a)) end
    local members = sorted(call('SMEMBERS', a[2]))
    if isFailure(members) then return members end
    local drawn = draw(members, count)
    if removes and #drawn > 0 then pop(a[2], drawn) end
    return a[3] and drawn or drawn[1] or false
  end
end

local constantInfo = ' redis_version valkey_version server_name redis_mode server_mode loading async_loading role'
  .. ' connected_slaves maxmemory maxmemory_policy cluster_enabled '
function handlers.info(call, a)
  local lines = {}
  for line, field in string.gmatch(call(unpack(a)), '(([^:\\r\\n]+)[^\\r\\n]*)') do
    if string.find(field, '^#') or string.find(constantInfo, ' ' .. field .. ' ', 1, true) then lines[#lines + 1] = line end
  end
  return table.concat(lines, '\\r\\n') .. '\\r\\n'
end`;

/** The last arguments of a script are those of `shimArguments`. */
const shimOf = (uncontrolled: OptionsByCommand): string => `
local real, handlers, rejected = redis, {}
math.randomseed(tonumber(table.remove(ARGV)))
local nowUs = ${epochMs * 1000} + tonumber(table.remove(ARGV))
local eventFlags = table.remove(ARGV)
local database = table.remove(ARGV)
local now, offset = math.floor(nowUs / 1000), ${expiryOffsetMs}

local function lower(word) return string.lower(tostring(word)) end
local function digits(number) return string.format('%.0f', number) end
local function isFailure(reply) return type(reply) == 'table' and reply.err ~= nil end
local function whole(word)
  if type(word) == 'number' then return word % 1 == 0 and word or nil end
  return type(word) == 'string' and (word == '0' or string.find(word, '^-?[1-9]%d*$')) and tonumber(word) or nil
end
local function reject(facility)
  rejected = rejected or { err = '${unsupportedPrefix}' .. facility .. ';' }
  error(rejected)
end
${expiry}
${fieldExpiry}
${order}
${scans}
${streams}
${optionsShim(uncontrolled)}

local function dispatch(call, ...)
  local first, second = ...
  local name = lower(first)
  if string.find(',${commandGroups.join()},', ',' .. name .. ',', 1, true) then name = name .. ' ' .. lower(second) end
  if uncontrolled[name] then validateOptions(name, { ... }) end
  if handlers[name] then return handlers[name](call, { ... }) end
  if string.find(',${dataCommands.join()},', ',' .. name .. ',', 1, true) then return call(...) end
  reject('the Redis command ' .. string.upper(name) .. ' in a script')
end
local api = setmetatable({
  call = function(...) return dispatch(real.call, ...) end,
  pcall = function(...) return dispatch(real.pcall, ...) end,
  setresp = function(version) if version ~= 2 then reject('redis.setresp in a Redis script') end end,
}, { __index = real })
local function escape() reject('load, loadstring, getfenv or os.clock in a Redis script') end
-- A script cannot catch a rejection.
local function unlessRejected(...) if rejected then error(rejected) end return ... end
local function guarded(call) return function(...) return unlessRejected(call(...)) end end
local globals = setmetatable(
  { redis = api, server = api, pcall = guarded(pcall), xpcall = guarded(xpcall) }, { __index = _G })
local result = script(api, api, globals, globals.pcall, globals.xpcall, escape, escape, escape, { clock = escape })
return rejected or result`;

/** The script with the shim. It keeps its line numbers, and the line of its flags stays first. */
export function shimmed(script: string, uncontrolled: OptionsByCommand): string {
  const flags = /^#!.*\n/.exec(script)?.[0] ?? '';
  const head =
    'local function script(redis, server, _G, pcall, xpcall, load, loadstring, getfenv, os, ...)';
  return `${flags}${head} ${script.slice(flags.length)}\nend${shimOf(uncontrolled)}`;
}
