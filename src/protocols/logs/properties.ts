/**
 * The properties that every protocol of a replicated log has (agreement per index, prefix, validity, integrity),
 * over what its processes mark: `proposed` with `{ command }` when a command may begin to be replicated, and
 * `applied` with `{ index, command }` when a process applies it to its state machine; a process whose state
 * machine takes over that of another up to an index marks `installed` with `{ index }`. Indices count from 1.
 * Commands are plain data and stay opaque; what a protocol appends by itself (a no-op) has the command null,
 * which needs no proposal. A state machine that a crash forgets is built anew from the first index on.
 */

import { heldEverywhere, type Lists, longest, sharedPlaces } from '../../model/data/once.ts';
import { canonical } from '../../model/data/plain-data.ts';
import { placeIn } from '../../model/data/sorted.ts';
import type { Address } from '../../model/machine/effects.ts';
import { invariant } from '../../model/system/property.ts';
import type { ObservedMark, Observer } from '../../model/system/system.ts';
import type { View } from '../../model/system/view.ts';

/** What the observer knows; commands are kept as their canonical text. */
export interface ObservedLog {
  /** Every command that was ever proposed, sorted. */
  readonly proposed: readonly string[];
  /** What each process has applied, by position; some positions hold a word that is no canonical text. */
  readonly applied: Readonly<Record<Address, readonly string[]>>;
}

/** Below an index that was applied, where nothing was. */
const missing = 'missing';
/** Taken over with the state machine of another process. */
const installed = 'installed';
/** Applied twice, with different commands. */
const changed = 'changed';

/** Folds the marks of a replicated log; a protocol that observes more hands them on from its own observer. */
export const replicatedLogObserver: Observer<ObservedLog> = {
  initial: { proposed: [], applied: {} },
  on: observeLog,
};

/** What the observer makes of a mark, in an observation that may hold more. */
export function observeLog<O extends ObservedLog>(
  observed: O,
  { name, process, data }: ObservedMark,
): O {
  switch (name) {
    case 'proposed': {
      const command = canonical((data as { readonly command: unknown }).command);
      const { proposed } = observed;
      if (isAmong(proposed, command)) return observed;
      const place = placeIn(proposed, (one) => one < command);
      return { ...observed, proposed: proposed.toSpliced(place, 0, command) };
    }
    case 'applied': {
      const { index, command } = data as { readonly index: number; readonly command: unknown };
      return withApplied(observed, process, index, canonical(command));
    }
    case 'installed': {
      const { index } = data as { readonly index: number };
      const before = observed.applied[process] ?? [];
      if (before.length >= index) return observed;
      return withLog(observed, process, padded(before, index, installed));
    }
    default:
      return observed;
  }
}

const padded = (log: readonly string[], length: number, word: string): readonly string[] => [
  ...log,
  ...Array.from({ length: Math.max(0, length - log.length) }, () => word),
];

function withLog<O extends ObservedLog>(observed: O, process: Address, log: readonly string[]): O {
  return { ...observed, applied: { ...observed.applied, [process]: log } };
}

function withApplied<O extends ObservedLog>(
  observed: O,
  process: Address,
  index: number,
  command: string,
): O {
  const log = padded(observed.applied[process] ?? [], index, missing);
  const before = log[index - 1];
  if (before === command || before === changed) return observed;
  const now = before === missing || before === installed ? command : changed;
  return withLog(observed, process, log.with(index - 1, now));
}

/** The view, as far as these properties look: any system whose observer keeps {@link ObservedLog}. */
export type ReplicatedLogView = Pick<View<Record<never, never>, ObservedLog>, 'observed'>;

/** Whether a text is in a sorted list. */
function isAmong(sorted: readonly string[], text: string): boolean {
  return sorted[placeIn(sorted, (one) => one < text)] === text;
}

const logs = ({ observed: { applied } }: ReplicatedLogView): readonly (readonly string[])[] =>
  Object.values(applied);
const someApplied = (view: ReplicatedLogView): boolean => logs(view).length > 0;
const isCommand = (text: string): boolean =>
  text !== missing && text !== installed && text !== changed;

/** Whether a rule holds at every place of the logs. */
const inAllLogs = (holdsAt: (logs: readonly (readonly string[])[], place: number) => boolean) =>
  heldEverywhere<Lists<string>>(longest, sharedPlaces, (applied, place) =>
    holdsAt(Object.values(applied), place),
  );

const agree = inAllLogs((all, place) => {
  const commands = all.flatMap((log) => log[place] ?? []).filter(isCommand);
  return commands.every((text) => text === commands[0]);
});

/** Agreement per index: state machine safety in the words of Raft. */
export const logAgreement = invariant<ReplicatedLogView>(
  'log agreement',
  ({ observed }) => agree(observed.applied),
  {
    description: 'No two processes apply different commands at one index.',
    premise: (view) => logs(view).length > 1,
  },
);

const haveNoGaps = inAllLogs((all, place) => all.every((log) => log[place] !== missing));

/** Prefix: a process applies an index only after all below it. */
export const logPrefix = invariant<ReplicatedLogView>(
  'log prefix',
  ({ observed }) => haveNoGaps(observed.applied),
  {
    description: 'A process applies an index only when it has applied, or installed, all below.',
    premise: someApplied,
  },
);

const areProposed = heldEverywhere<ObservedLog>(
  ({ applied }) => longest(applied),
  (before, after) =>
    isWithin(before.proposed, after.proposed) ? sharedPlaces(before.applied, after.applied) : 0,
  ({ proposed, applied }, place) =>
    Object.values(applied).every((log) => {
      const text = log[place] ?? 'null';
      return text === 'null' || isAmong(proposed, text) || !isCommand(text);
    }),
);

/** Whether a sorted list has all texts of another one. */
function isWithin(some: readonly string[], all: readonly string[]): boolean {
  if (some === all) return true;
  let found = 0;
  for (const text of all) if (text === some[found]) found++;
  return found === some.length;
}

/** Validity: every applied command has been proposed, except no-ops. */
export const logValidity = invariant<ReplicatedLogView>(
  'log validity',
  ({ observed }) => areProposed(observed),
  { description: 'Only commands that were proposed are applied.', premise: someApplied },
);

const keepAll = inAllLogs((all, place) => all.every((log) => log[place] !== changed));

/** Integrity: what a process has applied at an index it never replaces, not even over a crash. */
export const logIntegrity = invariant<ReplicatedLogView>(
  'log integrity',
  ({ observed }) => keepAll(observed.applied),
  {
    description: 'No process ever applies two different commands at one index, crashes included.',
    premise: someApplied,
  },
);
