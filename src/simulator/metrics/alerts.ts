/** When the alerts of a run fired, and how long they took to detect its incidents and to resolve. */

/** A period in which a fault was active, a node was down, or a workload added load. */
export interface Incident {
  readonly fromMs: number;
  /** Infinity while it lasts. */
  untilMs: number;
}

export interface Firing {
  /** When the condition began to hold. */
  readonly pendingMs: number;
  readonly firingMs: number;
  /** Null if the alert still fires at the end of the run. */
  readonly resolvedMs: number | null;
  /** When the incident began that explains the firing; null if there is none. */
  readonly incidentMs: number | null;
}

export interface AlertMetrics {
  readonly firings: readonly Firing[];
  /**
   * The mean time from the start of an incident to its first firing. Null if no incident was detected.
   *
   * An incident is a fault, or a loop of a workload that starts after time 0. A firing belongs to the latest one that
   * was active within the rule's window when its condition began to hold, even if another one caused it.
   */
  readonly timeToDetectMs: number | null;
  /** The mean time from the start of an incident to the end of its last firing. Null also if one has not ended. */
  readonly timeToRecoverMs: number | null;
  /** If the alert never fired: the selectors of its rule that matched no series. */
  readonly unmatched?: readonly string[];
}

/** The start of the latest incident that a condition with this window can have seen when it began to hold. */
export function incidentOf(
  incidents: readonly Incident[],
  pendingMs: number,
  windowMs: number,
): number | null {
  const starts = incidents
    .filter(({ fromMs, untilMs }) => fromMs <= pendingMs && pendingMs <= untilMs + windowMs)
    .map(({ fromMs }) => fromMs);
  return starts.length === 0 ? null : starts.reduce((a, b) => Math.max(a, b));
}

export function alertMetrics(firings: readonly Firing[]): AlertMetrics {
  const toDetect = new Map<number, number>();
  const toRecover = new Map<number, number>();
  for (const { incidentMs, firingMs, resolvedMs } of firings) {
    if (incidentMs === null) continue;
    if (!toDetect.has(incidentMs)) toDetect.set(incidentMs, firingMs - incidentMs);
    toRecover.set(incidentMs, (resolvedMs ?? Infinity) - incidentMs);
  }
  return {
    firings: [...firings],
    timeToDetectMs: meanOf([...toDetect.values()]),
    timeToRecoverMs: meanOf([...toRecover.values()]),
  };
}

function meanOf(values: readonly number[]): number | null {
  const mean = values.reduce((sum, value) => sum + value, 0) / values.length;
  return Number.isFinite(mean) ? mean : null;
}
