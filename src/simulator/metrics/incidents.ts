/** Records the requests of a run, and joins the incidents of its operations. The terminal, JSON, many runs and the dashboard share them. */
import { impairment } from './recovery.ts';
import { type Entry, entryOf, type Incident, isImpaired, RequestSeries } from './request-series.ts';
import { noResponse, type RequestResult } from './requests.ts';

export type { Incident };

/** The name of an operation can have an id in it. Further ones count as one. */
const maxOperations = 100;

/** Each operation has its own series, since a healthy endpoint does not show that another has recovered. */
export class IncidentRecorder {
  readonly #series = new Map<string, Entry[]>();

  add(
    operation: string,
    startedUs: number,
    { outcome, code }: RequestResult,
    isLate: boolean,
  ): void {
    if (outcome === 'cancelled') return;
    const answered = isLate ? 'late' : outcome === 'degraded' ? outcome : 'good';
    const failed = code === noResponse.code ? 'unanswered' : 'failing';
    const kind = outcome === 'failed' ? failed : answered;
    const name = this.#series.size < maxOperations || this.#series.has(operation) ? operation : '';
    if (!this.#series.has(name)) this.#series.set(name, []);
    this.#series.get(name)?.push(entryOf(startedUs, kind));
  }

  /** In the order of time. From `pendingSinceMs` on, only the fast requests have ended, so they cannot show a recovery. */
  incidents(pendingSinceMs = Infinity, loadEndMs = 0): readonly Incident[] {
    const parts = [...this.#series]
      .filter(([, entries]) => entries.some(isImpaired))
      .flatMap(([name, entries]) =>
        new RequestSeries(entries, pendingSinceMs, loadEndMs).incidents(
          this.#series.size > 1 ? name : undefined,
        ),
      );
    const incidents: Incident[] = [];
    for (const part of parts.sort((a, b) => a.fromMs - b.fromMs)) {
      const last = incidents.at(-1);
      if (last === undefined || part.fromMs > (last.recoveredMs ?? Infinity)) incidents.push(part);
      else incidents[incidents.length - 1] = joined(last, part);
    }
    return incidents;
  }
}

/** The largest incident, and the first and last that are no stray errors, so that a recovery is never the last word on a failing service. */
export function notableIncidents(incidents: readonly Incident[]): readonly Incident[] {
  const inOrder = incidents.toSorted((a, b) => a.fromMs - b.fromMs);
  const [largest] = inOrder.toSorted((a, b) => b.impaired - a.impaired);
  const serious = inOrder.filter(
    (one) => one.impaired > impairment.strayErrors || one.recoveredMs === null,
  );
  return inOrder.filter((incident) => [largest, serious[0], serious.at(-1)].includes(incident));
}

/** The part with the worse end decides: no recovery, then an undecided one, then the later one. */
function joined(first: Incident, second: Incident): Incident {
  const endMs = ({ recoveredMs, evidence }: Incident) =>
    recoveredMs ?? (evidence?.isUndecided ? Number.MAX_VALUE : Infinity);
  const { recoveredMs, evidence } = endMs(first) > endMs(second) ? first : second;
  return {
    fromMs: first.fromMs,
    toMs: Math.max(first.toMs, second.toMs),
    kind: (second.impaired > first.impaired ? second : first).kind,
    impaired: first.impaired + second.impaired,
    recoveredMs,
    ...(evidence && { evidence }),
  };
}
