/** The hooks that instrument a design in Node's loader thread. */
import type { InitializeHook, LoadHook } from 'node:module';
import { instrumentLoaded } from './instrument-file.ts';

let loading: Int32Array;

export const initialize: InitializeHook<Int32Array> = (data) => {
  loading = data;
};

export const load: LoadHook = async (url, context, next) => {
  const loaded = await next(url, context);
  return Atomics.load(loading, 0) === 0 ? loaded : instrumentLoaded(url, loaded);
};
