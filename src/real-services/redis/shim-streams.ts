/** The part of the shim for streams: the ids of entries, and the idle times of entries that a consumer has not acknowledged. */
import { epochMs } from '../node/epoch.ts';

/** A command of the shim that follows a client's XREADGROUP, with its arguments. That one may block, so it is no script. */
export const stampCommand = 'stamp-deliveries';

/** The server accepts only delivery times in its past, so for them a run starts in 2001. */
const firstStampMs = 1e12;

/** To the server, an entry that it has stamped with its own clock has been idle for less than this. */
const yearMs = 365 * 86_400_000;

export const streams = `
local function idIndexOf(a)
  local i = 3
  while true do
    local option = lower(a[i])
    if option == 'maxlen' or option == 'minid' then i = i + ((a[i + 1] == '~' or a[i + 1] == '=') and 3 or 2)
    elseif option == 'limit' then i = i + 2
    elseif option == 'nomkstream' or option == 'keepref' or option == 'delref' or option == 'acked' then i = i + 1
    else return i end
  end
end
function handlers.xadd(call, a)
  local i = idIndexOf(a)
  if a[i] ~= '*' then return call(unpack(a)) end
  a[i] = digits(now) .. '-*'
  local reply = real.pcall(unpack(a))
  if not isFailure(reply) then return reply end
  -- As in Redis, the id follows a last one that is ahead of the clock.
  local info = real.pcall('XINFO', 'STREAM', a[2])
  for j = 1, #info, 2 do
    if info[j] == 'last-generated-id' then a[i] = string.match(info[j + 1], '%d+') .. '-*' end
  end
  return call(unpack(a))
end

handlers['xinfo stream'] = function(call, a)
  return #a > 3 and reject('the Redis command XINFO STREAM FULL') or call(unpack(a))
end

local stampNow = now - ${epochMs - firstStampMs}

handlers['${stampCommand}'] = function(_, a)
  local i, group = 2
  while a[i] and lower(a[i]) ~= 'streams' do
    if lower(a[i]) == 'group' then group, i = a[i + 1], i + 2 end
    i = i + 1
  end
  for key = i + 1, i + (#a - i) / 2 do
    for _, entry in ipairs(real.pcall('XPENDING', a[key], group or '', '-', '+', 1e9)) do
      if entry[3] < ${yearMs} then
        real.call('XCLAIM', a[key], group, entry[2], 0, entry[1], 'TIME', digits(stampNow), 'JUSTID')
      end
    end
  end
end
function handlers.xreadgroup(call, a)
  local reply = call(unpack(a))
  handlers['${stampCommand}'](call, a)
  return reply
end

local function fieldOf(list, name)
  for i = 1, #list, 2 do if list[i] == name then return list[i + 1] end end
  return {}
end
local function idleTimes(key, group)
  local times = {}
  for _, each in ipairs(fieldOf(real.pcall('XINFO', 'STREAM', key, 'FULL', 'COUNT', 0), 'groups')) do
    for _, entry in ipairs(fieldOf(each, 'name') == tostring(group) and fieldOf(each, 'pending') or {}) do
      times[entry[1]] = math.max(0, stampNow - entry[3])
    end
  end
  return times
end
local function isDeleted(key, id) return #real.call('XRANGE', key, id, id) == 0 end

function handlers.xpending(call, a)
  local reply = call(unpack(a))
  if #a == 3 or isFailure(reply) then return reply end
  local least, count = 0, #reply
  if lower(a[4]) == 'idle' then
    least, count = tonumber(a[5]), tonumber(a[8])
    reply = call('XPENDING', a[2], a[3], a[6], a[7], 1e9, unpack(a, 9))
  end
  local times, entries = idleTimes(a[2], a[3]), {}
  for _, entry in ipairs(reply) do
    entry[3] = times[entry[1]]
    if entry[3] >= least and #entries < count then entries[#entries + 1] = entry end
  end
  return entries
end

function handlers.xclaim(call, a)
  local least = whole(a[5])
  if not least then return call(unpack(a)) end
  -- No entry has the id 0-0, so the list is never empty.
  local times, claim, i = idleTimes(a[2], a[3]), { 'XCLAIM', a[2], a[3], a[4], 0, '0-0' }, 6
  while string.find(tostring(a[i]), '^%d+%-?%d*$') do
    local id = string.find(a[i], '-', 1, true) and a[i] or a[i] .. '-0'
    if (times[id] or least) >= least or isDeleted(a[2], id) then claim[#claim + 1] = id end
    i = i + 1
  end
  claim[#claim + 1] = 'TIME'
  claim[#claim + 1] = digits(stampNow)
  for j = i, #a do
    local option, amount = lower(a[j]), whole(a[j + 1])
    if amount and (option == 'idle' or option == 'time') then
      a[j], a[j + 1] = 'TIME', digits(stampNow - math.max(0, option == 'idle' and amount or now - amount))
    end
    claim[#claim + 1] = a[j]
  end
  return call(unpack(claim))
end

-- Like the server, this looks at ten entries for each that it may claim.
function handlers.xautoclaim(call, a)
  local least, count, options, i = whole(a[5]), 100, { 'TIME', digits(stampNow) }, 7
  while a[i] do
    if lower(a[i]) == 'count' then count, i = whole(a[i + 1]), i + 1
    elseif lower(a[i]) == 'justid' then options[3] = 'JUSTID'
    else least = nil end
    i = i + 1
  end
  local pending = least and count and count > 0 and real.pcall('XPENDING', a[2], a[3], a[6], '+', digits(10 * count + 1))
  if not pending or isFailure(pending) then return call(unpack(a)) end
  -- This claims nothing. Whether it creates the consumer depends on the version of the server.
  call('XAUTOCLAIM', a[2], a[3], a[4], '${Number.MAX_SAFE_INTEGER}', '+')
  local times, claimed, deleted, next = idleTimes(a[2], a[3]), {}, {}, 1
  while pending[next] and next <= 10 * count and #claimed + #deleted < count do
    local id = pending[next][1]
    if isDeleted(a[2], id) then
      real.call('XACK', a[2], a[3], id)
      deleted[#deleted + 1] = id
    elseif times[id] >= least then
      claimed[#claimed + 1] = call('XCLAIM', a[2], a[3], a[4], 0, id, unpack(options))[1]
    end
    next = next + 1
  end
  return { pending[next] and pending[next][1] or '0-0', claimed, deleted }
end`;
