/** In a long run, a predicate of a design is evaluated again only when a service or process that it read has changed. */
import { type Abstraction, abstractionOf } from '../../model/system/abstraction.ts';
import { runCache } from '../../model/system/run-caches.ts';
import type { View } from '../../model/system/view.ts';
import { preferringProxies } from '../sharing/fallback.ts';
import type { AnyDesignView } from '../view.ts';

/** A field of a design's view. Its value can have large records, and is equal in two states if its version is. */
export interface ViewField {
  readonly name: string;
  versionIn(view: View): unknown;
  readonly valueIn?: (view: View) => unknown;
}

type Predicate = (...views: View[]) => boolean;

/** `lifted` is a result of `throughAbstraction`. */
export function cachedInRuns(
  lifted: object,
  fieldsIn: (view: View) => readonly ViewField[],
): object {
  const abstraction = abstractionOf(lifted) as Abstraction<View>;
  const plain = lifted as Predicate;
  const create = () => cached(plain, abstraction.predicate, fieldsIn);
  const predicate =
    plain.length === 1
      ? (view: View) => (runCache(create) ?? plain)(view)
      : (before: View, after: View) => (runCache(create) ?? plain)(before, after);
  return Object.assign(predicate, plain);
}

function cached(
  plain: Predicate,
  predicate: (...views: AnyDesignView[]) => boolean,
  fieldsIn: (view: View) => readonly ViewField[],
): Predicate {
  let states: View[] = [];
  let getters: PropertyDescriptorMap[] | undefined;
  let reads: { field: ViewField; side: number; version: unknown; value: unknown }[] = [];
  let last: { result: boolean } | undefined;

  function read(field: ViewField, side: number): unknown {
    for (const one of reads) if (one.field === field && one.side === side) return one.value;
    const version = field.versionIn(states[side] as View);
    const value = field.valueIn ? field.valueIn(states[side] as View) : version;
    reads.push({ field, side, version, value });
    return value;
  }

  const gettersOf = (state: View, side: number): PropertyDescriptorMap =>
    Object.fromEntries(
      fieldsIn(state).map((field) => [
        field.name,
        { enumerable: true, get: () => read(field, side) },
      ]),
    );

  function withProxies(): boolean {
    getters ??= states.map(gettersOf);
    // Each view is a new object, since a predicate can memoise by it.
    const views = getters.map((fields) => Object.defineProperties({}, fields));
    reads = [];
    last = { result: predicate(...views) };
    return last.result;
  }

  function withPlainData(): boolean {
    last = undefined;
    return plain(...states);
  }

  return (...current) => {
    states = current;
    if (
      last &&
      reads.every(({ field, side, version }) => field.versionIn(current[side] as View) === version)
    )
      return last.result;
    return preferringProxies(withProxies, withProxies, withPlainData);
  };
}
