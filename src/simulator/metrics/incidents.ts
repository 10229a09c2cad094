/** Records the requests of a run, and joins the incidents of its operations. The terminal, JSON, many runs and the dashboard share them. */
import { type Entry, entryOf, isImpaired, stallsIn } from './request-entries.ts';
import { type Incident, RequestSeries } from './request-series.ts';
import { noResponse, type RequestResult } from './requests.ts';

export type { Incident };

/** The name of an operation can have an id in it. Further ones count as one. */
const maxOperations = 100;

/** Each operation has its own series, since a healthy endpoint does not show that another has recovered. */
export class IncidentRecorder {
  readonly #series = new Map<string, Entry[]>();
  readonly #impairedEndsMs = new Map<Entry, number>();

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
    const name = this.#series.size < maxOperations || this.#series.has(operation) ? operation : '';
    const entry = entryOf(startedUs, kind);
    if (!this.#series.has(name)) this.#series.set(name, []);
    this.#series.get(name)?.push(entry);
    if (isImpaired(entry)) this.#impairedEndsMs.set(entry, endedUs / 1000);
  }

  /** In the order of time. From `pendingSinceMs` on, only the fast requests have ended, so they cannot show a recovery. */
  incidents(pendingSinceMs = Infinity, loadEndMs = 0): readonly Incident[] {
    if (this.#impairedEndsMs.size === 0) return [];
    const loads = [...this.#series.values()];
    // A closed loop can have one operation to itself, or mix several.
    if (loads.length > 1) loads.push(loads.flat());
    const stalls = new Set(
      loads.flatMap((load) => stallsIn(load, this.#impairedEndsMs, loadEndMs)),
    );
    const operations = [...this.#series]
      .filter(([, entries]) => entries.some(isImpaired))
      .map(([name, entries]) => ({
        name: this.#series.size > 1 ? name : undefined,
        series: new RequestSeries(entries, stalls, pendingSinceMs),
      }));
    const find = (withStrayErrors: boolean) =>
      operations.flatMap(({ name, series }) => series.incidents(name, withStrayErrors));
    // Beside an outage, stray errors would pass for its start or its end.
    const serious = find(false);
    const parts = serious.length > 0 ? serious : find(true);
    const incidents: Incident[] = [];
    for (const part of parts.sort((a, b) => a.fromMs - b.fromMs)) {
      const last = incidents.at(-1);
      if (last === undefined || part.fromMs > (last.recoveredMs ?? last.toMs)) incidents.push(part);
      else incidents[incidents.length - 1] = joined(last, part);
    }
    return incidents;
  }
}

/** The incident without a recovery, or else with an undecided one, or else with the latest. */
export function leastRecovered(incidents: readonly Incident[]): Incident | undefined {
  const rank = ({ recoveredMs, evidence }: Incident) =>
    recoveredMs !== null ? 0 : evidence?.isUndecided ? 1 : 2;
  return incidents.toSorted((a, b) => rank(b) - rank(a) || b.toMs - a.toMs)[0];
}

/** The first, the last, the largest and the least recovered, in the order of time. */
export function notableIncidents(incidents: readonly Incident[]): readonly Incident[] {
  const inOrder = incidents.toSorted((a, b) => a.fromMs - b.fromMs);
  const [largest] = inOrder.toSorted((a, b) => b.impaired - a.impaired);
  const notable = [inOrder[0], inOrder.at(-1), largest, leastRecovered(incidents)];
  return inOrder.filter((incident) => notable.includes(incident));
}

function joined(first: Incident, second: Incident): Incident {
  const { recoveredMs, evidence } = leastRecovered([first, second]) as Incident;
  const toMs = Math.max(first.toMs, second.toMs);
  // The next request of a rare operation can come long after the recovery.
  const nextMs = [first, second].flatMap((one) => one.recoveredMs ?? []).filter((ms) => ms >= toMs);
  return {
    fromMs: first.fromMs,
    toMs,
    kind: (second.impaired > first.impaired ? second : first).kind,
    impaired: first.impaired + second.impaired,
    recoveredMs: recoveredMs === null ? null : Math.min(...nextMs),
    ...(evidence && { evidence }),
  };
}
