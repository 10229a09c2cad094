/**
 * The part of the shim for SCAN, SSCAN, HSCAN and ZSCAN. As in Redis, elements are visited in the
 * order of a hash, and the cursor is a position in that order. So a scan returns every element that
 * is present throughout, whatever else is added or deleted between two pages. COUNT applies before
 * MATCH and TYPE, which can leave a page empty.
 */

/** Up to these default limits, a server keeps a collection as a list, and returns it in one page. */
const listLimits = { hashEntries: 512, sortedSetEntries: 128, bytes: 64 };

export const scans = `
-- The names that a whole scan of the server returns, and their values if it has a stride of 2.
local function scanAll(command, cursorAt, stride)
  local names, values = {}, {}
  command[cursorAt] = '0'
  command[#command + 1] = 'COUNT'
  command[#command + 1] = '1000000'
  repeat
    local page = real.call(unpack(command))
    for i = 1, #page[2], stride do
      local name = page[2][i]
      if not values[name] then names[#names + 1], values[name] = name, page[2][i + stride - 1] end
    end
    command[cursorAt] = page[1]
  until page[1] == '0'
  return names, values
end

-- This server keeps every hash and sorted set as a list, so their encoding says nothing.
local function isList(scan, key, names, values)
  if scan == 'scan' then return false end
  if scan == 'sscan' then return real.call('OBJECT', 'ENCODING', key) ~= 'hashtable' end
  for _, name in ipairs(names) do
    if math.max(#name, #values[name]) > ${listLimits.bytes} then return false end
  end
  return #names <= (scan == 'hscan' and ${listLimits.hashEntries} or ${listLimits.sortedSetEntries})
end

-- The set of names in the page that begins at the cursor, and the next cursor.
local function pageAt(names, cursor, count)
  local positions, ahead, page = {}, {}, {}
  for i, name in ipairs(names) do
    positions[i] = tonumber(string.sub(real.sha1hex(name), 1, 7), 16)
    if positions[i] >= cursor then ahead[#ahead + 1] = positions[i] end
  end
  table.sort(ahead)
  local last = #ahead > count and ahead[count]
  for i, name in ipairs(names) do page[name] = positions[i] >= cursor and positions[i] <= (last or math.huge) end
  return page, last and last + 1 or 0
end

for scan, fullStride in pairs({ scan = 1, sscan = 1, hscan = 2, zscan = 2 }) do
  handlers[scan] = function(call, a)
    local reply = call(unpack(a))
    if isFailure(reply) then return reply end
    local cursorAt = scan == 'scan' and 2 or 3
    local names, values = scanAll({ unpack(a, 1, cursorAt) }, cursorAt, fullStride)
    -- The server does not validate the options for a key that is absent.
    if #names == 0 then return { '0', {} } end
    local cursor, count, stride, i = tonumber(a[cursorAt]) or 0, 10, fullStride, cursorAt + 1
    while a[i] do
      local option = lower(a[i])
      if option == 'count' then count = tonumber(a[i + 1]) end
      if option == 'novalues' or option == 'noscores' then stride, i = 1, i + 1 else i = i + 2 end
    end
    if cursor == 0 and isList(scan, a[2], names, values) then count = #names end
    local page, next = pageAt(names, cursor, count)
    local items = {}
    for _, name in ipairs((scanAll(a, cursorAt, stride))) do
      if page[name] then
        items[#items + 1] = name
        if stride == 2 then items[#items + 1] = values[name] end
      end
    end
    return { digits(next), fullStride == 1 and sorted(items) or items }
  end
end`;
