/**
 * Sleep sets: skips the steps that commute with the path to a state.
 *
 * Let `a` and `b` be independent and enabled in a state, with `a` first in the order of steps. After `b`, `a` leads to
 * the state that `b` leads to after `a`, which is known by then. So `a` is only counted there, and in the states found
 * from there, until a step depends on it. This holds while states are expanded in the order of their indexes; see
 * docs/decisions/0014.
 *
 * A sleep set is stored as its length in words and a list. For each step of the path, last first, the list has its
 * position in the order of steps, and the columns that are written and accessed from that step on. A step is left out
 * if a later one has the same or a higher position, which subsumes it.
 */
import { load, store } from './host.ts';
import { allocate, release } from './memory.ts';

const partWords = 3;
const maxWords = 24;
/** The hash set in which sleep sets are interned. Most searches have a few thousand. */
let sleepSets = 0;
let tableMask = 1023;
let sleepSetCount = 0;
/** Beyond this many sleep sets, that of a new state is computed from its last step only. */
const maxSleepSets = 65536;
/** The sleep set under construction. */
let draftSet = 0;

/** A cache of triples: a sleep set, a step, and the sleep set after it. */
let extensionCache = 0;
const extensionCacheMask = 1023;
const extensionEntryWords = 3;

/** A bit mask with every column set. */
const allColumns = -1;

export function prepareSleepSets(): void {
  sleepSets = allocate(tableMask + 1);
  extensionCache = allocate((extensionCacheMask + 1) * extensionEntryWords);
  draftSet = allocate(maxWords + 1);
}

/** The sleep set after one more step. */
export function sleepSetAfter(sleepSet: number, step: number): number {
  const hash = Math.imul(sleepSet, 0x9e3779b1) ^ Math.imul(step, 0x85ebca77);
  const at = extensionCache + ((hash ^ (hash >>> 15)) & extensionCacheMask) * extensionEntryWords;
  if (load(at) === sleepSet && load(at + 1) === step) return load(at + 2);
  const after = sleepSetWith(sleepSetCount < maxSleepSets ? sleepSet : 0, step);
  store(at, sleepSet);
  store(at + 1, step);
  store(at + 2, after);
  return after;
}

function sleepSetWith(sleepSet: number, step: number): number {
  // Read the step's header, whose format steps.ts describes.
  const position = load(step + 3);
  const written = load(step + 4);
  const touched = written | load(step + 5);
  // This step commutes with no other step.
  if (touched === allColumns) return 0;
  store(draftSet, 0);
  addPart(position, written, touched);
  const end = sleepSet === 0 ? 0 : sleepSet + load(sleepSet);
  for (let at = sleepSet + 1; at < end; at += partWords)
    if (load(at) > position) addPart(load(at), load(at + 1) | written, load(at + 2) | touched);
  return internSleepSet();
}

function addPart(position: number, written: number, touched: number): void {
  const length = load(draftSet);
  if (length === maxWords) return;
  store(draftSet, length + partWords);
  store(draftSet + length + 1, position);
  store(draftSet + length + 2, written);
  store(draftSet + length + 3, touched);
}

/** Interns the sleep set under construction. */
function internSleepSet(): number {
  let at = sleepSlotOf(draftSet);
  while (load(at) !== 0 && isDraftSet(load(at)) === 0) at = nextSleepSlot(at);
  if (load(at) !== 0) return load(at);
  const sleepSet = allocate(load(draftSet) + 1);
  for (let i = 0; i <= load(draftSet); i++) store(sleepSet + i, load(draftSet + i));
  store(at, sleepSet);
  sleepSetCount++;
  if (sleepSetCount > tableMask >> 1) growSleepTable();
  return sleepSet;
}

function isDraftSet(sleepSet: number): number {
  for (let i = 0; i <= load(draftSet); i++) if (load(sleepSet + i) !== load(draftSet + i)) return 0;
  return 1;
}

function sleepSlotOf(sleepSet: number): number {
  let hash = 0;
  for (let i = load(sleepSet); i > 0; i--) {
    hash = Math.imul(hash ^ load(sleepSet + i), 0x85ebca6b);
    hash ^= hash >>> 15;
  }
  return sleepSets + (hash & tableMask);
}

function nextSleepSlot(at: number): number {
  return at === sleepSets + tableMask ? sleepSets : at + 1;
}

function growSleepTable(): void {
  const before = sleepSets;
  const slotCount = tableMask + 1;
  sleepSets = allocate(slotCount * 2);
  tableMask = slotCount * 2 - 1;
  for (let oldSlot = before; oldSlot < before + slotCount; oldSlot++) {
    if (load(oldSlot) === 0) continue;
    let at = sleepSlotOf(load(oldSlot));
    while (load(at) !== 0) at = nextSleepSlot(at);
    store(at, load(oldSlot));
  }
  release(before, slotCount);
}

/** The last position of a step for which {@link isInSleepSet} can be true. */
export function lastSleepPosition(sleepSet: number): number {
  return sleepSet === 0 ? 0 : load(sleepSet + load(sleepSet) - 2);
}

/**
 * Whether a step is in the sleep set, by its position and the columns that it writes and reads. It then leads to a
 * known state.
 */
export function isInSleepSet(
  sleepSet: number,
  position: number,
  written: number,
  read: number,
): number {
  const end = sleepSet + load(sleepSet);
  for (let at = sleepSet + 1; at < end; at += partWords)
    if (position < load(at) && (written & load(at + 2)) === 0 && (read & load(at + 1)) === 0)
      return 1;
  return 0;
}
