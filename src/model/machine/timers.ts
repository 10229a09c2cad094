/**
 * The armed timers of a process, as in XState's scheduler. Each delayed `raise` arms a new timer, even if a timer
 * with the same event or id is armed. `cancel(id)` cancels the latest timer with that id, and does nothing if a
 * timer with that id has fired since.
 */
import type { EventObject } from 'xstate';
import type { Distribution } from '../data/distribution.ts';

/** An armed timer of one process. */
export interface Timer {
  /**
   * Unique among the armed timers of the process: the id given to `raise`, else the event, as `EXPIRED` or
   * `EXPIRED {"job":7}`. A second timer with the same name is `EXPIRED#2`.
   */
  readonly id: string;
  /** The name of the delay, as written in the machine. */
  readonly delay: string;
  readonly distribution: Distribution;
  /** The event that the machine receives when the timer fires. */
  readonly event: EventObject;
  /** The id given to `raise`. A timer without one cannot be cancelled. */
  readonly raisedAs?: string;
  /** Set if the timer can no longer be cancelled: a later timer has the same id, or one with that id has fired. */
  readonly isOutOfReach?: true;
}

/** A timer from a delayed `raise`, before it is assigned an id. */
export interface RaisedTimer extends Pick<Timer, 'event' | 'delay' | 'distribution'> {
  readonly raisedAs?: string | undefined;
}

/** Adds a timer to a list that is sorted by id; returns the new list and the timer. */
export function addTimer(
  timers: readonly Timer[],
  { event, raisedAs, delay, distribution }: RaisedTimer,
): { readonly timers: readonly Timer[]; readonly timer: Timer } {
  const name = raisedAs ?? eventName(event);
  let id = name;
  if (timers.some((timer) => timer.id === name)) {
    const usedIds = new Set(timers.map((timer) => timer.id));
    for (let next = 2; usedIds.has(id); next++) id = `${name}#${next}`;
  }
  const timer: Timer =
    raisedAs === undefined
      ? { id, event, delay, distribution }
      : { id, event, raisedAs, delay, distribution };
  const existing = markUncancellable(timers, raisedAs);
  let index = existing.length;
  while (index > 0 && (existing[index - 1] as Timer).id > id) index--;
  return { timers: existing.toSpliced(index, 0, timer), timer };
}

/**
 * The default name of a timer: its event as a string, with the fields. Names must not depend on the order in which
 * timers were armed, or a check would count the same state several times.
 */
export function eventName({ type, ...fields }: EventObject): string {
  return Object.keys(fields).length === 0 ? type : `${type} ${fieldsText(fields)}`;
}

/**
 * Serialises the fields as JSON with sorted keys. It does not reject values that are not plain data; the comparison of
 * states does that.
 */
function fieldsText(fields: unknown): string {
  return JSON.stringify(fields, (_, value: unknown) =>
    typeof value === 'object' && value !== null && !Array.isArray(value)
      ? Object.fromEntries(
          Object.entries(value).sort(([leftKey], [rightKey]) => (leftKey < rightKey ? -1 : 1)),
        )
      : value,
  );
}

const fieldsInName = / (\{.*\})/s;

/** The name without the fields of the event: `EXPIRED` for `EXPIRED {"job":7}`. */
export function shortName(id: string): string {
  return id.includes('{') ? id.replace(fieldsInName, '') : id;
}

/** Rewrites the event fields that are embedded in a timer's id, by applying `change` to them. */
export function nameWithFields(
  id: string,
  change: (type: string, fields: unknown) => unknown,
): string {
  return id.replace(fieldsInName, (_, fields: string) => {
    const [type] = id.split(' {', 1) as [string];
    return ` ${fieldsText(change(type, JSON.parse(fields)))}`;
  });
}

/** The armed timer with that id, or the only one with that short name. */
export function findTimer(timers: readonly Timer[], name: string): Timer | undefined {
  const exact = timers.find(({ id }) => id === name);
  if (exact !== undefined) return exact;
  const [firstMatch, secondMatch] = timers.filter(({ id }) => shortName(id) === name);
  return secondMatch === undefined ? firstMatch : undefined;
}

/** The timer that `cancel(id)` cancels, if any. */
export function timerToCancel(timers: readonly Timer[], id: string): Timer | undefined {
  return timers.find((timer) => timer.raisedAs === id && timer.isOutOfReach !== true);
}

/** The timers that remain after one has fired. */
export function removeFiredTimer(timers: readonly Timer[], fired: Timer): readonly Timer[] {
  return markUncancellable(
    timers.filter(({ id }) => id !== fired.id),
    fired.raisedAs,
  );
}

function markUncancellable(timers: readonly Timer[], id: string | undefined): readonly Timer[] {
  if (id === undefined || timerToCancel(timers, id) === undefined) return timers;
  return timers.map((timer) => (timer.raisedAs === id ? { ...timer, isOutOfReach: true } : timer));
}

/**
 * Returns the string that, together with the delay and event, identifies a timer in a state's key. It consists of the
 * short name, plus the id used by `cancel` if the name and the event do not imply that id.
 */
export function timerIdentity({ id, event, raisedAs, isOutOfReach }: Timer): string {
  const name = shortName(id);
  if (isOutOfReach === true) return `${name}~${raisedAs}`;
  if (raisedAs === undefined || raisedAs.startsWith('xstate.after.')) return name;
  // A timer without a cancel id is named after its event type, so a cancel id equal to that type must be spelt out to
  // distinguish the two.
  return raisedAs === name && raisedAs !== event.type ? name : `${name}=${raisedAs}`;
}
