/**
 * Rows, and the set of them. The layout has for each column its word, shift and mask, and the largest value so far; the
 * one that comes next is written beside it.
 */
import { askAlone } from './ahead.ts';
import { full, load, store, widen } from './host.ts';
import { allot, release } from './memory.ts';

export let columns = 0;
export let words = 1;
let layout = 0;
let next = 0;
const placeWords = 4;
/** The state that is expanded: its index, its row, and the values of its columns. */
export let source = 0;
export let base = 0;
export let now = 0;
/** The row that is made of it. */
export let draft = 0;
let scratch = 0;

/** Addresses of the chunks, each of 2^14 rows; behind them stands for each row the way on which it was first found. */
let chunks = 0;
const chunkBits = 14;
const chunkRows = 16384;
const lastInChunk = 16383;
const mostChunks = 65536;

/**
 * The set of rows. The first bits of a row's hash are the slot where the look for it begins. A slot is one word, or 0 if it is
 * empty: index + 1 in as many bits as tell the slots apart, how many slots the row stands behind its first one, and the next bits
 * of the hash. So the table grows without a look at the rows, except those that stand far behind.
 */
let table = 0;
let slotBits = 12;
let lastSlot = 4095;
const far = 7;
/** The bits of a slot that are bits of the hash. */
let hashMask = 0;
/** Smaller tables grow by more at a time. */
const fewSlots = 524288;
export let size = 0;
/** Of the row that was looked for last. */
export let isNew = 0;
let slotOfLast = 0;
/** Whether this instance only reads. */
export let helps = 0;

export function prepareRows(mostColumns: number): void {
  layout = allot(mostColumns * placeWords);
  next = allot(mostColumns * placeWords);
  base = allot(mostColumns + 1);
  now = allot(mostColumns + 1);
  draft = allot(mostColumns + 1);
  scratch = allot(mostColumns + 1);
  chunks = allot(mostChunks);
  makeTable(slotBits);
}

export function addColumn(): void {
  columns++;
}

export function layoutTable(): number {
  return layout;
}

export function nextLayout(): number {
  return next;
}

export function chunkTable(): number {
  return chunks;
}

export function rowCount(): number {
  return size;
}

export function sourceNow(): number {
  return source;
}

export function rowAt(index: number): number {
  return load(chunks + (index >> chunkBits)) + (index & lastInChunk) * words;
}

function wayAt(index: number): number {
  return load(chunks + (index >> chunkBits)) + chunkRows * words + (index & lastInChunk);
}

/** How a row was first found, or 0: see ways.ts. */
export function wayOf(index: number): number {
  return load(wayAt(index));
}

export function setWay(index: number, way: number): void {
  store(wayAt(index), way);
}

export function read(row: number, column: number): number {
  const place = layout + column * placeWords;
  return (load(row + load(place)) >>> load(place + 1)) & load(place + 2);
}

/** The value of a column of the draft. */
export function get(column: number): number {
  return read(draft, column);
}

/** Sets a column of the draft. */
export function set(column: number, value: number): void {
  const place = layout + column * placeWords;
  if (value > load(place + 3)) raise(place, value);
  const shift = load(place + 1);
  const at = draft + load(place);
  store(at, (load(at) & ~(load(place + 2) << shift)) | (value << shift));
}

/** Notes the largest value of a column, for which there may be no bits yet. */
function raise(place: number, value: number): void {
  // Only one thread changes the layout.
  if (helps !== 0) full();
  if (value > load(place + 2)) askAlone();
  store(place + 3, value);
  if (value > load(place + 2)) widen();
}

/** Speaks of a state that was expanded before. */
export function useSource(index: number): void {
  source = index;
}

export function useDraft(at: number): void {
  draft = at;
}

export function copyRow(from: number, to: number): void {
  for (let i = 0; i < words; i++) store(to + i, load(from + i));
}

/** Makes a row the base, and the draft equal to it. */
export function begin(index: number): void {
  source = index;
  copyRow(rowAt(index), base);
  reset();
}

/** Makes a row the base, with the values of its columns. */
export function unpack(index: number): void {
  begin(index);
  for (let column = 0; column < columns; column++) store(now + column, read(base, column));
}

/** Makes the draft equal to the base. */
export function reset(): void {
  copyRow(base, draft);
}

export function hashOf(row: number): number {
  let hash = 0x9e3779b9 | 0;
  for (let i = 0; i < words; i++) {
    hash = Math.imul(hash ^ load(row + i), 0x85ebca6b);
    hash ^= hash >>> 15;
  }
  hash = Math.imul(hash, 0xc2b2ae35);
  return hash ^ (hash >>> 16);
}

/** Adds the draft. Returns its index, or -1 - index when it was there already. */
export function add(): number {
  const index = found(hashOf(draft));
  return isNew === 0 ? -1 - index : index;
}

/** Where the look for a row of that hash begins. */
function slotOf(hash: number): number {
  return table + ((hash >>> (32 - slotBits)) | 0);
}

function slotBehind(at: number): number {
  return at === table + lastSlot ? table : at + 1;
}

/** Calls the place of a row that will be looked for. */
export function callSlot(hash: number): void {
  load(slotOf(hash));
}

/** Calls the row that the look begins with. */
export function callRow(hash: number): void {
  const entry = load(slotOf(hash));
  if (entry !== 0 && hasHash(entry, hash) !== 0) load(rowAt(indexIn(entry)));
}

/** The index of the draft, which has that hash and is added if it is new. */
export function found(hash: number): number {
  if (isFull() !== 0) growTable();
  let at = slotOf(hash);
  for (let entry = load(at); entry !== 0; entry = load(at)) {
    if (hasHash(entry, hash) !== 0 && isDraft(rowAt(indexIn(entry))) !== 0) {
      isNew = 0;
      return indexIn(entry);
    }
    at = slotBehind(at);
  }
  const index = size;
  const chunk = chunks + (index >> chunkBits);
  if (load(chunk) === 0) store(chunk, allot(chunkSize(words)));
  copyRow(draft, rowAt(index));
  fillSlot(at, index, hash);
  size++;
  isNew = 1;
  slotOfLast = at;
  return index;
}

/** Where the words of the next rows go that others write, up to the end of a chunk. */
export function roomForRows(): number {
  const chunk = chunks + (size >> chunkBits);
  if (load(chunk) === 0) store(chunk, allot(chunkSize(words)));
  return rowAt(size);
}

/** Adds that many rows, which are written there and are new. */
export function takeRows(count: number): void {
  const end = size + count;
  while (size < end) {
    if (isFull() !== 0) growTable();
    enter(size, hashOf(rowAt(size)));
    size++;
  }
}

/** At most five eighths full, so that a look ends soon. */
function isFull(): number {
  return size - (lastSlot >> 1) > lastSlot >> 3 ? 1 : 0;
}

function indexIn(entry: number): number {
  return (entry & lastSlot) - 1;
}

/** Whether what is known of the hash in a slot is the same. */
function hasHash(entry: number, hash: number): number {
  return ((entry ^ (hash << slotBits)) & hashMask) === 0 ? 1 : 0;
}

function fillSlot(at: number, index: number, hash: number): void {
  const behind = (at - slotOf(hash)) & lastSlot;
  const place = (behind < far ? behind : far) << slotBits;
  store(at, ((hash << slotBits) & hashMask) | place | (index + 1));
}

export function isDraft(row: number): number {
  for (let i = 0; i < words; i++) if (load(row + i) !== load(draft + i)) return 0;
  return 1;
}

/** Takes back the draft, which was added last. */
export function removeLast(): void {
  // No other row was put behind it, so that its slot may be free again.
  store(slotOfLast, 0);
  size--;
}

function growTable(): void {
  const before = table;
  const bits = slotBits;
  const last = lastSlot;
  const mask = hashMask;
  makeTable(last < fewSlots ? bits + 2 : bits + 1);
  for (let place = 0; place <= last; place++) {
    const entry = load(before + place);
    if (entry === 0) continue;
    const index = (entry & last) - 1;
    const behind = (entry >>> bits) & far;
    if (behind === far) enter(index, hashOf(rowAt(index)));
    else enter(index, (((place - behind) & last) << (32 - bits)) | ((entry & mask) >>> bits));
  }
  release(before, last + 1);
}

/** An empty table. */
function makeTable(bits: number): void {
  slotBits = bits;
  lastSlot = (1 << bits) - 1;
  hashMask = ~far << bits;
  table = allot(lastSlot + 1);
}

function enter(index: number, hash: number): void {
  let at = slotOf(hash);
  while (load(at) !== 0) at = slotBehind(at);
  fillSlot(at, index, hash);
}

/**
 * A system with hundreds of nodes changes its layout thousands of times, and the allocator cannot reuse a chunk once a part of
 * it is taken. So chunks of wide rows have rounded sizes, and the last one that was retired is kept for the next layout.
 */
const wideRow = 16;
let retired = 0;
let retiredSize = 0;

function chunkSize(rowWords: number): number {
  return chunkRows * (rowWords < wideRow ? rowWords + 1 : (rowWords | 15) + 1);
}

/** A chunk in which that many rows are zero. */
function chunkFor(rows: number, rowWords: number): number {
  if (retiredSize !== chunkSize(rowWords)) return allot(chunkSize(rowWords));
  retiredSize = 0;
  for (let i = 0; i < rows * rowWords; i++) store(retired + i, 0);
  return retired;
}

function retire(chunk: number): void {
  if (words < wideRow) {
    release(chunk, chunkSize(words));
    return;
  }
  if (retiredSize !== 0) release(retired, retiredSize);
  retired = chunk;
  retiredSize = chunkSize(words);
}

/** Moves all rows to the next layout, with that many words a row. */
export function relayout(wider: number): void {
  move(base, 1, wider);
  for (let i = 0; i < wider; i++) store(base + i, load(scratch + i));
  move(draft, 1, wider);
  for (let i = 0; i < wider; i++) store(draft + i, load(scratch + i));
  const row = scratch;
  // A chunk may be there without a row, where the last one was taken back.
  for (let chunk = 0; load(chunks + chunk) !== 0; chunk++) {
    const before = load(chunks + chunk);
    const rows = size - chunk * chunkRows;
    const used = rows < chunkRows ? rows : chunkRows;
    scratch = chunkFor(used, wider);
    move(before, used, wider);
    store(chunks + chunk, scratch);
    for (let i = 0; i < chunkRows; i++)
      store(scratch + chunkRows * wider + i, load(before + chunkRows * words + i));
    retire(before);
  }
  scratch = row;
  words = wider;
  for (let at = 0; at < columns * placeWords; at++) store(layout + at, load(next + at));
  release(table, lastSlot + 1);
  makeTable(slotBits);
  for (let index = 0; index < size; index++) enter(index, hashOf(rowAt(index)));
}

/** Writes rows in the next layout to the scratch, column by column. */
function move(from: number, rows: number, wider: number): void {
  // The scratch of one row is used again.
  if (rows === 1) for (let i = 0; i < wider; i++) store(scratch + i, 0);
  for (let column = 0; column < columns; column++) {
    const place = layout + column * placeWords;
    const mask = load(place + 2);
    if (mask === 0) continue;
    const shift = load(place + 1);
    const wide = load(next + column * placeWords + 1);
    let source = from + load(place);
    let target = scratch + load(next + column * placeWords);
    const end = target + rows * wider;
    while (target < end) {
      store(target, load(target) | (((load(source) >>> shift) & mask) << wide));
      source += words;
      target += wider;
    }
  }
}

/** Writes down what an instance must know that reads these rows. */
export function describeRows(at: number): void {
  store(at, columns);
  store(at + 1, words);
  store(at + 2, layout);
  store(at + 3, chunks);
}

/** Makes this an instance that reads the rows of another, with that memory for a base and its columns. */
export function joinRows(at: number, own: number): void {
  helps = 1;
  base = own;
  columns = load(at);
  words = load(at + 1);
  layout = load(at + 2);
  chunks = load(at + 3);
  now = base + columns + 1;
}
