/**
 * The durable data of a service, with the result of each idempotency key. A long run stores a key for each request, so
 * many results are kept in sorted chunks that successive stores share. `results` is then built only if something reads
 * it, such as the encoding of a state; its value, and the digest of the store, are those of the plain record.
 */

import type { Result } from '../model/data/call-data.ts';
import { Digest, hashRecordWith } from '../model/data/digest.ts';
import { partitionPoint } from '../model/data/sorted.ts';
import { isArrayIndex } from './data.ts';

/** The durable data of a service: immutable plain data with sorted keys. */
export interface Store {
  readonly state: unknown;
  /** The stored result for each idempotency key. */
  readonly results: Readonly<Record<string, Result>>;
}

interface Entry {
  readonly key: string;
  readonly result: Result;
  /** What the entry adds to a digest, once it has been hashed. */
  words?: readonly number[];
}

/** Never empty. */
interface Chunk {
  readonly entries: readonly Entry[];
  words?: Int32Array;
}

/** A store with fewer results is a plain object. */
const minChunked = 32;
const maxChunkLength = 64;

const chunksOf = new WeakMap<Store, readonly Chunk[]>();

export function resultOf(store: Store, key: string): Result | undefined {
  const chunks = chunksOf.get(store);
  if (chunks === undefined)
    return Object.hasOwn(store.results, key) ? store.results[key] : undefined;
  const { entries, at } = placeOf(chunks, key);
  return entries[at]?.key === key ? entries[at].result : undefined;
}

export const keysOf = (store: Store): readonly string[] =>
  chunksOf.get(store)?.flatMap(({ entries }) => entries.map(({ key }) => key)) ??
  Object.keys(store.results);

/** The same results with another state. */
export function withState(store: Store, state: unknown): Store {
  if (state === store.state) return store;
  const chunks = chunksOf.get(store);
  return chunks === undefined ? { state, results: store.results } : chunkedStore(state, chunks);
}

/** The store with this state, and with the result of a key that it does not have yet. */
export function withResult(store: Store, state: unknown, key: string, result: Result): Store {
  const chunks = chunksOf.get(store);
  if (chunks !== undefined) {
    const { index, entries, at } = placeOf(chunks, key);
    const longer = chunked(entries.toSpliced(at, 0, { key, result }));
    return chunkedStore(state, chunks.toSpliced(index, 1, ...longer));
  }
  const entries = Object.entries({ ...store.results, [key]: result });
  entries.sort(([a], [b]) => (precedes(a, b) ? -1 : 1));
  return entries.length < minChunked
    ? { state, results: Object.fromEntries(entries) }
    : chunkedStore(state, chunked(entries.map(([key, result]) => ({ key, result }))));
}

/** The store without a key that it has. */
export function withoutResult(store: Store, key: string): Store {
  const chunks = chunksOf.get(store);
  if (chunks === undefined) {
    const { [key]: _, ...results } = store.results;
    return { state: store.state, results };
  }
  const { index, entries, at } = placeOf(chunks, key);
  const shorter = chunked(entries.toSpliced(at, 1));
  return chunkedStore(store.state, chunks.toSpliced(index, 1, ...shorter));
}

/** The order of the keys of a sorted object: JavaScript puts array indexes first, by their values. */
function precedes(a: string, b: string): boolean {
  if (isArrayIndex(a)) return !isArrayIndex(b) || Number(a) < Number(b);
  return !isArrayIndex(b) && a < b;
}

/** Where the key is, or would be inserted. */
function placeOf(chunks: readonly Chunk[], key: string) {
  const isBefore = (entry: Entry) => precedes(entry.key, key);
  const passed = partitionPoint(chunks, ({ entries }) => isBefore(entries.at(-1) as Entry));
  const index = Math.max(0, Math.min(passed, chunks.length - 1));
  const entries = chunks[index]?.entries ?? [];
  return { index, entries, at: partitionPoint(entries, isBefore) };
}

function chunked(entries: readonly Entry[]): Chunk[] {
  if (entries.length <= maxChunkLength) return entries.length === 0 ? [] : [{ entries }];
  const middle = entries.length >> 1;
  return [...chunked(entries.slice(0, middle)), ...chunked(entries.slice(middle))];
}

function chunkedStore(state: unknown, chunks: readonly Chunk[]): Store {
  const store = Object.defineProperty({ state }, 'results', lazyResults) as Store;
  chunksOf.set(store, chunks);
  hashRecordWith(store, hashStore);
  return store;
}

const builtResults = new WeakMap<readonly Chunk[], Store['results']>();

const lazyResults: PropertyDescriptor = {
  enumerable: true,
  get(this: Store) {
    const chunks = chunksOf.get(this) as readonly Chunk[];
    const results =
      builtResults.get(chunks) ??
      Object.freeze(
        Object.fromEntries(
          chunks.flatMap(({ entries }) => entries.map(({ key, result }) => [key, result])),
        ),
      );
    builtResults.set(chunks, results);
    return results;
  },
};

/** The same as `digest.data(store)`. */
function hashStore(digest: Digest, store: Store): void {
  digest.data({ state: store.state, results: {} });
  for (const chunk of chunksOf.get(store) ?? []) {
    chunk.words ??= wordsOf(chunk.entries);
    digest.words(chunk.words);
  }
}

function wordsOf(entries: readonly Entry[]): Int32Array {
  let length = 0;
  for (const entry of entries) {
    entry.words ??= Digest.wordsOf((digest) => {
      digest.text(entry.key);
      digest.data(entry.result);
    });
    length += entry.words.length;
  }
  const words = new Int32Array(length);
  let at = 0;
  for (const { words: own = [] } of entries)
    for (let index = 0; index < own.length; index++) words[at++] = own[index] as number;
  return words;
}
