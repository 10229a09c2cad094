/** Summaries of many runs, and the differences of two systems on the same seeds. */
import type { AnySystem } from '../model/system/system.ts';
import { situationOf } from '../simulator/run-settings.ts';
import { blockOf, momentsByName, type Named, recordsOf } from './blocks.ts';
import { type Estimate, estimateOf } from './estimate.ts';
import { figureOf } from './figures.ts';
import type { ManyOptions, Slice } from './slices.ts';
import { type ManyConfig, type ManyRuns, Total } from './total.ts';

/** Merges slices, in any order and however the runs were divided. */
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

/** The configuration that the options specify, for a {@link Total} that does not need the system itself. */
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
 * The paired differences between two systems on the same seeds (`other` minus `one`), with 95 % confidence intervals.
 * Runs with the same seed get the same latencies, which reduces the variance (common random numbers). Metrics that only
 * one system has are omitted.
 */
export function differencesOf(
  one: readonly Slice[],
  other: readonly Slice[],
): Readonly<Record<string, Estimate>> {
  const others = new Map(recordsOf(other).map((record) => [record.index, record]));
  const otherMetrics = new Set(recordsOf(other).flatMap(({ figures }) => Object.keys(figures)));
  const pairs = recordsOf(one).flatMap((record) => {
    const partner = others.get(record.index);
    return partner === undefined ? [] : [{ figures: record.figures, partner: partner.figures }];
  });
  const moments = momentsByName(pairs, ({ figures, partner }, name) => {
    if (!otherMetrics.has(name)) return null;
    const [before, after] = [figureOf(figures, name), figureOf(partner, name)];
    return before === null || after === null ? null : after - before;
  });
  return Object.fromEntries(
    Object.entries(moments).map(([name, metricMoments]) => [name, estimateOf(metricMoments)]),
  );
}
