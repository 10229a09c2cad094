/** Counts the work of one run whose failure no status shows: requests, statements, commands, connections and programs. */
import type { Successes } from '../../model/system/activity.ts';
import type { Exchange } from '../journal/http-exchanges.ts';

interface Tally {
  count: number;
  failure?: string | undefined;
  /** Whether correct programs cause that error on purpose, as with a unique key or a lock. */
  isRoutine?: boolean;
}

/** The data of the mark of an SQL statement or a Redis command. */
export interface StoreCall {
  readonly statement?: string;
  readonly command?: string;
  readonly keys?: readonly string[];
  readonly result?: string;
  readonly isError?: boolean;
  readonly isWaiting?: boolean;
}

const maxNameLength = 200;
const portName = /^\S+ port \d+$/;

/** Constraints other than NOT NULL and foreign keys, conflicts, locks, timeouts and RAISE; and what Redis clients try first. */
const routineError = /^error (23(?!50[23])|25P02|40|55P03|57014|P0)|\b(NOSCRIPT|BUSYGROUP)\b/;

export class AttemptLog {
  readonly #tallies = new Map<string, Tally>();
  readonly #programs = new Set<string>();
  readonly #expectsErrors: () => boolean;
  #isStarting = true;

  constructor(expectsErrors: () => boolean) {
    this.#expectsErrors = expectsErrors;
  }

  /** While they start, programs probe for tables and wait for each other. A port that never opens stays a failure. */
  endStart(): void {
    this.#isStarting = false;
    for (const [name, tally] of this.#tallies) if (!portName.test(name)) tally.failure = undefined;
  }

  forgetWork(): void {
    for (const name of this.#tallies.keys())
      if (!portName.test(name) && !this.#programs.has(name)) this.#tallies.delete(name);
  }

  recordExchange(node: string, exchange: Exchange, isExpected: boolean): void {
    const { route, procedure, status, reportsError, body } = exchange;
    if (procedure === undefined && status >= 400) return;
    const name = `${node} ${route}${procedure === undefined ? '' : ` (${procedure})`}`;
    if (status < 400 && !reportsError) this.#tally(name).count++;
    else if (!isExpected)
      this.#tally(name).failure ??= `${name} always responds ${status} ${body()}`;
  }

  recordCall(node: string, call: StoreCall): void {
    const { statement, command, keys = [], result = '', isError, isWaiting } = call;
    if (isWaiting) return;
    const text = (statement ?? `${command} ${keys[0]?.split(':')[0] ?? ''}`)
      .replaceAll(/'[^']*'|\b[\da-f-]{16,}|\$?\b\d\w*/g, '?')
      .replaceAll(/\s+/g, ' ')
      .trim()
      .slice(0, maxNameLength);
    const tally = this.#tally(`${node} ${text}`);
    if (!isError) tally.count++;
    else if (!this.#expectsErrors() && tally.failure === undefined) {
      tally.failure = `"${text}" always fails in ${node} with "${result}"`;
      tally.isRoutine = routineError.test(result);
    }
  }

  recordPort(node: string, port: number, isOpen: boolean): void {
    const tally = this.#tally(`${node} port ${port}`);
    if (!isOpen) {
      if (!this.#expectsErrors())
        tally.failure ??= `${node} always refuses connections to port ${port}`;
      return;
    }
    // Programs may have crashed for want of this port. Without clients, no operation ends the start.
    if (tally.count === 0 && tally.failure !== undefined && this.#isStarting)
      for (const name of this.#programs) this.#tally(name).failure = undefined;
    tally.count = 1;
  }

  /** A program succeeds in a run in which it never crashes. */
  recordProgram(node: string, crash?: string): void {
    this.#programs.add(`${node} process`);
    const tally = this.#tally(`${node} process`);
    if (crash !== undefined && !this.#expectsErrors())
      tally.failure ??= `${node} exits without a fault (${crash})`;
  }

  /** A routine error is a failure only if nothing was written at all. */
  activity(hasWritten: boolean): Record<string, Successes> {
    return Object.fromEntries(
      [...this.#tallies].map(([name, { count, failure, isRoutine }]) => [
        name,
        failure === undefined || (isRoutine && hasWritten)
          ? { count: this.#programs.has(name) ? 1 : count }
          : { count, failure },
      ]),
    );
  }

  #tally(name: string): Tally {
    const tally = this.#tallies.get(name) ?? { count: 0 };
    this.#tallies.set(name, tally);
    return tally;
  }
}
