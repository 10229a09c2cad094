/** Spans: the time on one process from a start mark to the next end mark. */
import { mergeFields } from '../../model/data/merge-fields.ts';
import type { Address } from '../../model/machine/effects.ts';
import type { TraceEntry } from '../../model/relation/trace.ts';
import type { Span } from '../../model/system/system.ts';
import { DurationRecorder, type Histograms } from './durations.ts';
import type { SpanMetrics } from './metrics.ts';
import { metricsAddress } from './operation-recorder.ts';

/** One span on one process, in ms; `toMs` is null if it never ended. */
export interface ObservedSpan {
  readonly process: Address;
  readonly fromMs: number;
  readonly toMs: number | null;
}

/** The spans of a trace, ordered by start time. */
export function spansIn(trace: readonly TraceEntry[], span: Span): readonly ObservedSpan[] {
  const spans: { process: Address; fromMs: number; toMs: number | null }[] = [];
  const open = new Map<Address, number>();
  for (const { atUs = 0, effects } of trace)
    for (const effect of effects) {
      if (effect.type !== 'mark') continue;
      const { process, name } = effect;
      const wasOpen = open.has(process);
      if (applyMark(span, open, process, name, atUs) !== undefined) {
        const ended = spans.findLast((candidate) => candidate.process === process);
        if (ended !== undefined) ended.toMs = atUs / 1000;
      } else if (!wasOpen && open.has(process))
        spans.push({ process, fromMs: atUs / 1000, toMs: null });
    }
  return spans;
}

/**
 * Updates the open spans with a mark, and returns the start time if the mark ends one. A second start mark, as from
 * a participant that recovers in the prepared state, continues the open span.
 */
function applyMark(
  { from, to }: Span,
  open: Map<Address, number>,
  process: Address,
  name: string,
  atUs: number,
): number | undefined {
  if (name === from && !open.has(process)) open.set(process, atUs);
  if (name !== to) return undefined;
  const startedAt = open.get(process);
  open.delete(process);
  return startedAt;
}

interface NamedSpan extends Span {
  readonly name: string;
  readonly all: DurationRecorder;
  readonly byProcess: Map<Address, DurationRecorder>;
  /** The start time of each process's open span, in µs. */
  readonly open: Map<Address, number>;
}

/** Records the spans of a run incrementally. */
export class SpanRecorder {
  readonly #spans: readonly NamedSpan[];

  constructor(spans: Readonly<Record<string, Span>>, histograms: Histograms | undefined) {
    this.#spans = Array.from(Object.entries(spans), ([name, { from, to }]) => ({
      name,
      from,
      to,
      all: new DurationRecorder(histograms?.(`span ${name}`)),
      byProcess: new Map(),
      open: new Map(),
    }));
  }

  mark(process: Address, name: string, atUs: number): void {
    for (const span of this.#spans) {
      const startedAt = applyMark(span, span.open, process, name, atUs);
      if (startedAt !== undefined) recordDuration(span, process, atUs - startedAt);
    }
  }

  finish(atUs: number): Record<string, SpanMetrics> {
    const metrics: Record<string, SpanMetrics> = {};
    for (const span of this.#spans) {
      const openCounts = new Map<Address, number>();
      for (const [process, startedAt] of span.open) {
        recordDuration(span, process, atUs - startedAt);
        const address = metricsAddress(process);
        openCounts.set(address, (openCounts.get(address) ?? 0) + 1);
      }
      metrics[span.name] = {
        ...span.all.durations(),
        open: span.open.size,
        byProcess: Object.fromEntries(
          [...span.byProcess].map(([process, durations]) => [
            process,
            mergeFields(durations.durations(), { open: openCounts.get(process) ?? 0 }),
          ]),
        ),
      };
    }
    return metrics;
  }
}

function recordDuration({ all, byProcess }: NamedSpan, process: Address, us: number): void {
  const address = metricsAddress(process);
  let recorder = byProcess.get(address);
  if (recorder === undefined) {
    recorder = new DurationRecorder(undefined);
    byProcess.set(address, recorder);
  }
  all.record(us);
  recorder.record(us);
}
