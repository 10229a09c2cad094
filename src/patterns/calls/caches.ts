/**
 * The responses that a cached fallback may hold. Calls share a cache, so it may return any response that an equal call
 * gets anywhere in the search. Those are known only afterwards, so a search is repeated until it adds none.
 */
import type { CallModel } from './model.ts';
import { Unsupported } from './semantics/routes.ts';

const maxSearches = 10;

/** What is memoised for a model is valid only until its caches grow, so each size gets a copy of the model. */
const copies = new WeakMap<CallModel, { readonly size: number; readonly model: CallModel }>();

export function withFullCaches<T>(model: CallModel, search: (model: CallModel) => T): T {
  const sizeOf = () => model.cachedResponses?.() ?? 0;
  for (let count = 0; count < maxSearches; count++) {
    const size = sizeOf();
    if (size > 0 && copies.get(model)?.size !== size)
      copies.set(model, { size, model: { ...model } });
    const result = search(copies.get(model)?.model ?? model);
    if (sizeOf() === size) return result;
  }
  throw new Unsupported('a cached fallback gets ever new responses');
}
