/** Summaries of many runs, and the differences of two systems on the same seeds. */
import type { AnySystem } from '../model/system/system.ts';
import { situationOf } from '../simulator/run-settings.ts';
import { blockOf, momentsByName, type Named, recordsOf } from './blocks.ts';
import { type Estimate, estimateOf } from './estimate.ts';
import { figureOf } from './figures.ts';
import type { ManyOptions, Slice } from './slices.ts';
import { type ManyConfig, type ManyRuns, Total } from './total.ts';

/** Merges slices into a summary. The result depends neither on their order nor on how the runs were divided. */
export function summaryOf(
  system: AnySystem,
  options: ManyOptions,
  slices: readonly Slice[],
): ManyRuns {
  const { question, properties } = manyConfigOf(system, options);
  const total = new Total(question, properties);
  total.add(blockOf(slices, properties));
  return total.summary();
}

/**
 * Extracts the batch configuration and the property names as plain data, so that a {@link Total} can be built without
 * the system.
 */
export function manyConfigOf(
  system: AnySystem,
  options: ManyOptions,
): { readonly question: ManyConfig; readonly properties: readonly Named[] } {
  const { named, instance } = situationOf(system, options);
  return {
    question: {
      system: system.name,
      scenario: named?.name,
      parameters: instance.parameters,
      seed: options.seed,
      preset: options.preset,
      faults: [...(named?.scenario.faults ?? []), ...(options.faults ?? [])],
      asked: options.runs,
    },
    properties: instance.properties.map(({ name }) => ({ name })),
  };
}

/**
 * The paired differences between two systems on the same seeds (`candidate` minus `baseline`), with 95 % confidence
 * intervals. Runs with the same seed get the same latencies, which reduces the variance (common random numbers).
 * Metrics that only one system has are omitted.
 */
export function differencesOf(
  baseline: readonly Slice[],
  candidate: readonly Slice[],
): Readonly<Record<string, Estimate>> {
  const candidateRuns = new Map(recordsOf(candidate).map((record) => [record.index, record]));
  const candidateMetrics = new Set(
    recordsOf(candidate).flatMap(({ figures }) => Object.keys(figures)),
  );
  const pairs = recordsOf(baseline).flatMap((record) => {
    const partner = candidateRuns.get(record.index);
    return partner === undefined ? [] : [{ figures: record.figures, partner: partner.figures }];
  });
  const moments = momentsByName(pairs, ({ figures, partner }, name) => {
    if (!candidateMetrics.has(name)) return null;
    const [before, after] = [figureOf(figures, name), figureOf(partner, name)];
    return before === null || after === null ? null : after - before;
  });
  return Object.fromEntries(
    Object.entries(moments).map(([name, metricMoments]) => [name, estimateOf(metricMoments)]),
  );
}
