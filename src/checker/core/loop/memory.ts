/** A bump allocator. It reuses one freed block, and merges an adjacent one into it. */
import { full, grow, grown, pages, store } from './host.ts';

let heapTop = 16;
let freeBlock = 0;
let freeBlockEnd = 0;
/** The base-2 logarithm of the number of words in a memory page. */
const pageBits = 14;
const pageWords = 16384;
const minGrowthPages = 64;

/** Allocates that many zeroed words. */
export function allocate(count: number): number {
  if (freeBlockEnd - freeBlock >= count) {
    const address = freeBlock;
    freeBlock += count;
    for (let at = address; at < freeBlock; at++) store(at, 0);
    return address;
  }
  const begin = heapTop;
  const missing = ((begin + count + pageWords) >> pageBits) - pages();
  if (missing > 0) {
    // JavaScript engines collect garbage whenever a large memory grows, so it grows by doubling.
    const extraPages = pages() < minGrowthPages ? 0 : pages();
    if (grow(missing + extraPages) < 0 && grow(missing) < 0) full();
    grown();
  }
  heapTop = begin + count;
  return begin;
}

/** The first address that has never been used. */
export function unusedFrom(): number {
  return heapTop;
}

export function release(begin: number, count: number): void {
  if (begin === freeBlockEnd) freeBlockEnd += count;
  else if (count > freeBlockEnd - freeBlock) {
    freeBlock = begin;
    freeBlockEnd = begin + count;
  }
}
