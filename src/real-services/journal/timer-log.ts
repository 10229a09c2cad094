/** The timers of all nodes in one run: which have fired, and which the run should wait for. */
import type { TimerActivity } from '../../model/system/activity.ts';
import type { PendingTimer } from '../node/protocol.ts';

/** A run goes on for two quiet seconds anyway, so it need not wait for a shorter timer. */
const shortestAwaitedMs = 1000;

/** Lengths within about a fifth count as one, since a timer with jitter never has the same length twice. */
const keyOf = (node: string, ms: number): string => `${node} ${Math.round(4 * Math.log2(ms))}`;

/** The time from one start of a node to the next. */
interface Life {
  readonly startedAt: number;
  readonly previousStartedAt: number;
  /** When the first timer of each length was armed. */
  readonly firstArmedAt: Map<string, number>;
}

export class TimerLog {
  readonly #pending = new Map<string, readonly PendingTimer[]>();
  readonly #seen = new Map<
    string,
    { ms: number; hasFired: boolean; node: string; firstArmedAt: number }
  >();
  readonly #lives = new Map<string, Life>();
  readonly #firedAt = new Map<string, number>();
  #terminatedAt = 0;
  /** The lengths of all timers so far, apart from those of faults and idle connections. */
  readonly lengths = new Set<number>();

  /** `timers` are pending after a step of the node. Those before a start died with their process. */
  record(node: string, now: number, isStart: boolean, timers: readonly PendingTimer[]): void {
    let hasStarted = isStart;
    for (const { ms, dueAt, isFault, isRestart } of isStart
      ? []
      : (this.#pending.get(node) ?? [])) {
      if (isFault) this.#terminatedAt = now;
      if (dueAt > now) continue;
      hasStarted ||= isRestart === true;
      const seen = isFault ? undefined : this.#seen.get(keyOf(node, ms));
      if (seen !== undefined) seen.hasFired = true;
      this.#firedAt.set(keyOf(node, ms), now);
    }
    if (hasStarted) {
      const previousStartedAt = this.#lives.get(node)?.startedAt ?? 0;
      this.#lives.set(node, { startedAt: now, previousStartedAt, firstArmedAt: new Map() });
    }
    this.#pending.set(node, timers);
    const inLife = this.#lives.get(node)?.firstArmedAt;
    for (const { ms, dueAt, isFault, isKeepAlive, isCondition } of timers) {
      if (isFault || isCondition) continue;
      if (!isKeepAlive) this.lengths.add(ms);
      const key = keyOf(node, ms);
      if (inLife?.has(key) === false) inLife.set(key, dueAt - ms);
      const seen = this.#seen.get(key);
      if (seen === undefined)
        this.#seen.set(key, { node, ms, hasFired: false, firstArmedAt: dueAt - ms });
      else seen.ms = Math.max(seen.ms, ms);
    }
  }

  /**
   * A run waits for the timers that were armed up to `armedUntil`, and for the first of each later length. The first
   * start after that time makes all lengths new again. Otherwise a poller, or a program that its supervisor keeps
   * restarting, would keep the run going forever.
   */
  awaits(now: number, armedUntil: number, limitMs: number, skipsKeepAlive = false): boolean {
    return [...this.#pending].some(([node, timers]) =>
      timers.some(({ ms, dueAt, isFault, isKeepAlive }) => {
        if (isKeepAlive && skipsKeepAlive) return false;
        // The timers of a node that is down never fire.
        if (ms < shortestAwaitedMs || dueAt < now - shortestAwaitedMs) return false;
        const [key, life] = [keyOf(node, ms), this.#lives.get(node)];
        const firstArmedAt =
          life !== undefined && life.previousStartedAt <= armedUntil
            ? life.firstArmedAt.get(key)
            : this.#seen.get(key)?.firstArmedAt;
        return isFault || (ms <= limitMs && dueAt - ms <= Math.max(armedUntil, firstArmedAt ?? 0));
      }),
    );
  }

  /** The pending timers of whose node and length none has fired since then, and those armed before `armedAt`. */
  unfiredSince(since: number, armedAt: number): { readonly key: string; readonly dueAt: number }[] {
    return [...this.#pending].flatMap(([node, timers]) =>
      timers.flatMap(({ ms, dueAt, isKeepAlive }) => {
        const key = keyOf(node, ms);
        if (isKeepAlive) return [];
        if (dueAt - ms < armedAt - 1) return { key: `${key} ${dueAt}`, dueAt };
        return (this.#firedAt.get(key) ?? since) > since ? [] : { key, dueAt };
      }),
    );
  }

  /** The length of the longest timer of the node that is due, or 0. Virtual time is rounded to microseconds. */
  longestDue(node: string, now: number): number {
    const due = this.#pending.get(node)?.filter(({ dueAt }) => dueAt <= now + 0.001) ?? [];
    return Math.max(0, ...due.map(({ ms, isKeepAlive }) => (isKeepAlive ? 0 : ms)));
  }

  get faultsEndAt(): number {
    let endAt = this.#terminatedAt;
    for (const timers of this.#pending.values())
      for (const { dueAt, isFault } of timers) if (isFault) endAt = Math.max(endAt, dueAt);
    return endAt;
  }

  activity(): Record<string, TimerActivity> {
    const pending = new Set(
      [...this.#pending].flatMap(([node, timers]) => timers.map(({ ms }) => keyOf(node, ms))),
    );
    return Object.fromEntries(
      [...this.#seen].map(([key, { node, ms, hasFired }]) => [
        key,
        { node, ms, hasFired, ...(hasFired && pending.has(key) && { isRepeating: true }) },
      ]),
    );
  }
}
