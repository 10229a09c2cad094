/** The part of the shim for the expiry of hash fields, which Redis has from 7.4 on. It builds on that for keys. */
export const fieldExpiry = `
-- The server deletes a field whose time is in its own past.
local function storedTime(at) return at <= now and '1' or digits(at + offset) end

for prefix, unitMs in pairs({ h = 1000, hp = 1 }) do
  for suffix, isRelative in pairs({ [''] = true, at = false }) do
    handlers[prefix .. 'expire' .. suffix] = function(call, a)
      local amount = whole(a[3])
      if amount and amount >= 0 then a[1], a[3] = 'HPEXPIREAT', storedTime(deadline(amount, unitMs, isRelative)) end
      return call(unpack(a))
    end
  end
  for name, since in pairs({ ttl = now, expiretime = 0 }) do
    handlers[prefix .. name] = function(call, a)
      local times = call('HPEXPIRETIME', unpack(a, 2))
      for i, at in ipairs(times) do
        if at >= 0 then times[i] = math.ceil((at - offset - since) / unitMs) end
      end
      return times
    end
  end
end

for name, wordsPerField in pairs({ hgetex = 1, hsetex = 2 }) do
  handlers[name] = function(call, a)
    local i = 3
    while i < #a do
      local option, amount = lower(a[i]), whole(a[i + 1]) or -1
      if option == 'fields' then i = i + 1 + wordsPerField * math.max(0, amount)
      elseif units[option] and amount >= 0 then
        a[i], a[i + 1] = 'PXAT', storedTime(deadline(amount, units[option], #option == 2))
      end
      i = i + 1
    end
    return call(unpack(a))
  end
end`;
