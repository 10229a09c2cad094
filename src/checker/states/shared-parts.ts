/** Hash-conses the states that the transition properties of a transition system compare; see compared-states.ts. */
import { DataIndex } from './data-index.ts';

/** Creates a function that returns a frozen state in which equal data is one object, shared with all earlier states. */
export function sharedParts(description: string): (state: unknown) => unknown {
  const parts = new DataIndex(description, 'contents');
  const sharedById: object[] = [];
  const share = (part: unknown): unknown => {
    if (!isObject(part)) return part;
    const id = parts.add(part);
    sharedById[id] ??= withSharedFields(part);
    return sharedById[id];
  };
  /** Keeps the object itself if it can, since a predicate may compare it with a constant of its module. */
  const withSharedFields = (part: Fields): object => {
    let copy: Fields | undefined;
    for (const key in part) {
      const field = share(part[key]);
      if (field === part[key]) continue;
      copy ??= (Array.isArray(part) ? part.slice() : { ...part }) as Fields;
      copy[key] = field;
    }
    return Object.freeze(copy ?? part);
  };
  const byState = new WeakMap<object, unknown>();
  return (state) => (isObject(state) ? byState.getOrInsertComputed(state, share) : state);
}

type Fields = Record<string, unknown>;

function isObject(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null;
}
