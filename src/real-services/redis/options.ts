/**
 * The options that are controlled. As with commands, the list is closed: a newer server can give an
 * old command an option that reads the real clock, such as CLAIM of XREADGROUP.
 */
import { dataCommands } from './commands.ts';
import type { Connection } from './connection.ts';
import { itemsOf, type Reply, textOf } from './resp.ts';

/** By a pattern for the names of commands. */
const controlledOptions: Readonly<Record<string, string>> = {
  'set|getex': 'nx xx get ex px exat pxat keepttl persist ifeq ifne ifdeq ifdne',
  'p?expire(at)?': 'nx xx gt lt',
  'hp?(expire(at|time)?|ttl)|hpersist|hgetdel': 'nx xx gt lt fields',
  'h[gs]etex': 'fnx fxx ex px exat pxat keepttl persist fields',
  '[hsz]?scan': 'match count type novalues noscores',
  'sort(_ro)?': 'by limit get asc desc alpha store',
  'copy|flush.*': 'db replace async sync',
  'bit.*': 'byte bit get set incrby overflow wrap sat fail and or xor not diff diff1 andor one',
  lcs: 'len idx minmatchlen withmatchlen',
  'b?lm(ove|pop)|linsert|lpos': 'left right count before after rank maxlen',
  sintercard: 'limit',
  'b?z.*': `nx xx gt lt ch incr min max count weights aggregate sum limit byscore bylex rev
    withscore withscores`,
  'geo.*': `nx xx ch m km ft mi withcoord withdist withhash count any asc desc store storedist
    frommember fromlonlat byradius bybox bypolygon`,
  'xadd|xtrim': 'nomkstream * maxlen minid = ~ limit keepref delref acked',
  'xread(group)?|x(rev)?range': 'group count block noack streams',
  'x(auto)?claim|xpending': 'count idle time retrycount force justid lastid',
  'xgroup .*|xsetid|xinfo stream': '$ mkstream entriesread entriesadded maxdeletedid full count',
};

/** By the name of a command, in lower case. The list is empty if the server lacks the command. */
export type OptionsByCommand = ReadonlyMap<string, readonly string[]>;

/** The options that this server has and that are not controlled. It rejects unknown ones itself. */
export async function uncontrolledOptions(control: Connection): Promise<OptionsByCommand> {
  const names = dataCommands.map((name) => name.replace(' ', '|'));
  const uncontrolled = new Map<string, readonly string[]>(dataCommands.map((name) => [name, []]));
  for (const [key, docs] of fieldsOf(await control.call('COMMAND', 'DOCS', ...names))) {
    const name = key.replace('|', ' ');
    const controlled = Object.entries(controlledOptions).flatMap(([pattern, options]) =>
      new RegExp(`^(${pattern})$`).test(name) ? options.split(/\s+/) : [],
    );
    const others = optionsIn(docs).filter((option) => !controlled.includes(option));
    if (others.length > 0) uncontrolled.set(name, others);
    else uncontrolled.delete(name);
  }
  return uncontrolled;
}

function optionsIn(docs: Reply | undefined): string[] {
  const fields = fieldsOf(docs);
  const own = fields.has('token') ? [textOf(fields.get('token')).toLowerCase()] : [];
  return [...own, ...itemsOf(fields.get('arguments')).flatMap(optionsIn)];
}

function fieldsOf(reply: Reply | undefined): Map<string, Reply | undefined> {
  const items = itemsOf(reply);
  return new Map(
    items.flatMap((item, at) => (at % 2 === 0 ? [[textOf(item), items[at + 1]]] : [])),
  );
}

/** A command of the shim that only validates the options of the command in its arguments. */
export const validateCommand = 'validate-options';

/** The part of the shim that rejects these options. A name or a value can be spelled like one. */
export const optionsShim = (uncontrolled: OptionsByCommand): string => `
local uncontrolled = { ${[...uncontrolled].map(([name, all]) => `['${name}'] = ' ${all.join(' ')} '`)} }
local function validateOptions(name, a)
  if uncontrolled[name] == '  ' then
    reject('the Redis command ' .. string.upper(name) .. ', which the installed server lacks (put a newer one on the PATH)')
  end
  local i = ({ set = 4, xread = 2, xreadgroup = 2 })[name] or 3
  while i <= (name == 'xadd' and idIndexOf(a) or #a) do
    local word = lower(a[i])
    if string.find(uncontrolled[name], ' ' .. word .. ' ', 1, true) then
      reject('the option ' .. string.upper(word) .. ' of the Redis command ' .. string.upper(name))
    end
    if word == 'streams' then return end
    i = i + (word == 'group' and 3 or 1)
  end
end
handlers['${validateCommand}'] = function(_, a) validateOptions(a[2], { unpack(a, 3) }) end`;
