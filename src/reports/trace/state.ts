/** The state along a trace, as its first value and the changes of each step. */
import { canonical } from '../../model/data/plain-data.ts';
import { describeValue } from '../../patterns/calls/describe.ts';
import { childPath, isContainer } from '../explanation/values.ts';
import type { CallTrace, Change } from './call-trace.ts';

type Path = Change['path'];

/** The state of each service, and the memory of each node, after this many steps. */
export function stateAfter({ initial, steps }: CallTrace, count: number): CallTrace['initial'] {
  return steps
    .slice(0, count)
    .flatMap(({ changes }) => changes)
    .reduce<unknown>((state, change) => changed(state, change.path, change), initial) as never;
}

function changed(value: unknown, [key, ...rest]: Path, change: Change): unknown {
  if (key === undefined) return change.after;
  const inner = changed((value as Record<string, unknown>)[key], rest, change);
  if (Array.isArray(value)) {
    const isAdded = rest.length === 0 && change.before === undefined;
    return value.toSpliced(key as number, isAdded ? 0 : 1, ...(inner === undefined ? [] : [inner]));
  }
  const { [key]: _, ...others } = value as Record<string, unknown>;
  return inner === undefined ? others : { ...(value as object), [key]: inner };
}

/** The innermost values that differ. */
export function changesBetween(path: Path, before: unknown, after: unknown): Change[] {
  if (before === after) return [];
  if (Array.isArray(before) && Array.isArray(after)) return listChanges(path, before, after);
  if (!isContainer(before) || !isContainer(after) || Array.isArray(before) || Array.isArray(after))
    return [
      { path, ...(before !== undefined && { before }), ...(after !== undefined && { after }) },
    ];
  const own = (object: typeof before, key: string) =>
    Object.hasOwn(object, key) ? object[key] : undefined;
  return Object.keys({ ...before, ...after }).flatMap((key) =>
    changesBetween([...path, key], own(before, key), own(after, key)),
  );
}

/** Equal items are matched, so that a row that is inserted into a table does not seem to change all later ones. */
function listChanges(path: Path, before: readonly unknown[], after: readonly unknown[]): Change[] {
  const [old, next] = [before, after].map((list) => list.map((item) => canonical(item))) as [
    string[],
    string[],
  ];
  const [oldItems, nextItems] = [new Set(old), new Set(next)];
  const changes: Change[] = [];
  for (let from = 0, to = 0; from < old.length || to < next.length; ) {
    const [item, nextItem, at] = [old[from], next[to], [...path, to]];
    const isKept = item !== undefined && nextItems.has(item);
    const isKnown = nextItem !== undefined && oldItems.has(nextItem);
    if (item === nextItem) [from, to] = [from + 1, to + 1];
    else if (nextItem === undefined || (item !== undefined && !isKept && isKnown))
      changes.push({ path: at, before: before[from++] });
    else if (item === undefined || (isKept && !isKnown))
      changes.push({ path: at, after: after[to++] });
    else changes.push(...changesBetween(at, before[from++], after[to++]));
  }
  return changes;
}

export const pathText = ([root, ...keys]: Path): string =>
  keys.reduce<string>((name, key) => childPath(name, String(key)), String(root));

/** `seats.free: 1 -> 0`, `bank.paid.a = 5`, `db.orders gains { id: "a" }`. */
export function changeText({ path, before, after }: Change): string {
  if (before !== undefined && after !== undefined)
    return `${pathText(path)}: ${describeValue(before)} -> ${describeValue(after)}`;
  if (typeof path.at(-1) === 'number')
    return `${pathText(path.slice(0, -1))} ${after === undefined ? `loses ${describeValue(before)}` : `gains ${describeValue(after)}`}`;
  return `${pathText(path)} ${after === undefined ? 'is removed' : `= ${describeValue(after)}`}`;
}
