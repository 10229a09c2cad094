/**
 * Prepares the two states that a transition property compares. Whether an object in the later state is identical or
 * only equal to one in the earlier state depends on the path, which a search does not store. So equal data in both
 * states is interned as one object.
 */
import { HashConsTable } from '../data/hash-consing.ts';
import { isMarkedReadOnly } from '../data/user-functions.ts';
import type { Property } from './property.ts';

/** Creates a function that replaces the objects in a state by their interned versions from `table`. */
type ViewFactory<V> = (table: HashConsTable) => (state: V) => V;

/**
 * Wraps a transition property so that `===` compares contents. The cache is cleared after `maxInterned` objects, which
 * bounds the memory of a long run.
 */
export function withStructuralEquality<V>(
  property: Property<V>,
  createView: ViewFactory<V>,
  maxInterned = 20_000,
): Property<V> {
  if (property.kind !== 'transition' || isMarkedReadOnly(property.allows)) return property;
  const { allows } = property;
  let table = new HashConsTable();
  let toView = createView(table);
  return {
    ...property,
    allows(before, after) {
      if (table.size > maxInterned) {
        table = new HashConsTable();
        toView = createView(table);
      }
      return allows(toView(before), toView(after));
    },
  };
}

/** Interns the states of a transition system, which are plain data. */
export function internedDataView<S>(table: HashConsTable): (state: S) => S {
  return (state) => table.of(state);
}
