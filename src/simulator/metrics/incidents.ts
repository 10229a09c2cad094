/** Records the requests of a run, and finds their incidents. The terminal, JSON, many runs and the dashboard share them. */

import { groupOperations, type Series } from './operation-groups.ts';
import { type Entry, entryOf, isImpaired, stallsIn } from './request-entries.ts';
import { type Incident, RequestSeries } from './request-series.ts';
import { noResponse, type RequestResult } from './requests.ts';
import { incidentsWithLateness } from './steady-lateness.ts';

export type { Incident };

/** The name of an operation can have an id in it. Further ones count as one. */
const maxOperations = 100;

export class IncidentRecorder {
  readonly #series = new Map<string, Entry[]>();
  readonly #impairedEndsMs = new Map<Entry, number>();
  /** The closed loops that send each operation. `undefined` stands for any other source. */
  readonly #loops = new Map<string, Set<string | undefined>>();
  /** The closed loops with an operation that was overdue. */
  readonly #waitingLoops = new Set<string | undefined>();

  arrived(operation: string, closedLoop: string | undefined): void {
    const name = this.#seriesOf(operation);
    this.#loops.set(name, (this.#loops.get(name) ?? new Set()).add(closedLoop));
  }

  add(
    operation: string,
    startedUs: number,
    endedUs: number,
    { outcome, code }: RequestResult,
    isLate: boolean,
  ): void {
    if (outcome === 'cancelled') return;
    const answered = isLate ? 'late' : outcome === 'degraded' ? outcome : 'good';
    const failed = code === noResponse.code ? 'unanswered' : 'failing';
    const kind = outcome === 'failed' ? failed : answered;
    const name = this.#seriesOf(operation);
    const entry = entryOf(startedUs, kind);
    if (!this.#series.has(name)) this.#series.set(name, []);
    this.#series.get(name)?.push(entry);
    if (isImpaired(entry)) this.#impairedEndsMs.set(entry, endedUs / 1000);
    if (isLate || kind === 'unanswered')
      for (const loop of this.#loopsOf(name)) if (loop !== undefined) this.#waitingLoops.add(loop);
  }

  #seriesOf(operation: string): string {
    return this.#series.size < maxOperations || this.#series.has(operation) ? operation : '';
  }

  /** In the order of time. From `pendingSinceMs` on, only the fast requests have ended, so they cannot show a recovery. */
  incidents(pendingSinceMs = Infinity, loadEndMs = 0): readonly Incident[] {
    if (this.#impairedEndsMs.size === 0) return [];
    return this.#byLoop()
      .flatMap(groupOperations)
      .filter(({ entries }) => entries.some(isImpaired))
      .flatMap(({ operations, entries }) => {
        const stalls = stallsIn(entries, this.#impairedEndsMs, loadEndMs);
        const usersWait = operations
          .flatMap((name) => this.#loopsOf(name))
          .every((loop) => this.#waitingLoops.has(loop));
        const waitEndsMs = usersWait ? this.#impairedEndsMs : new Map();
        return incidentsWithLateness(
          entries,
          this.#impairedEndsMs,
          (own) => new RequestSeries(own, stalls, waitEndsMs, pendingSinceMs),
          operations.length < this.#series.size ? operations : undefined,
        );
      })
      .sort((a, b) => a.fromMs - b.fromMs);
  }

  #loopsOf(operation: string): readonly (string | undefined)[] {
    return [...(this.#loops.get(operation) ?? [undefined])];
  }

  /** A closed loop sends nothing while its users wait, so the operations of other loops would pass for its recovery. */
  #byLoop(): readonly Series[] {
    const keyOf = (operation: string) =>
      this.#loopsOf(operation)
        .filter((loop) => this.#waitingLoops.has(loop))
        .sort()
        .join();
    const keys = new Set([...this.#series.keys()].map(keyOf));
    return [...keys].map((key) => [...this.#series].filter(([name]) => keyOf(name) === key));
  }
}

/** The incident without a recovery, or else with an undecided one, or else with the latest. */
export function leastRecovered(incidents: readonly Incident[]): Incident | undefined {
  const rank = ({ recoveredMs, evidence }: Incident) =>
    recoveredMs !== null ? 0 : evidence?.isUndecided ? 1 : 2;
  return incidents.toSorted(
    (a, b) => rank(b) - rank(a) || (b.recoveredMs ?? b.toMs) - (a.recoveredMs ?? a.toMs),
  )[0];
}

/** The first, the last, the largest and the least recovered, in the order of time. */
export function notableIncidents(incidents: readonly Incident[]): readonly Incident[] {
  const inOrder = incidents.toSorted((a, b) => a.fromMs - b.fromMs);
  const [largest] = inOrder.toSorted((a, b) => b.impaired - a.impaired);
  const notable = [inOrder[0], inOrder.at(-1), largest, leastRecovered(incidents)];
  return inOrder.filter((incident) => notable.includes(incident));
}
