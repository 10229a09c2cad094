/** A cell of a benchmark: a number with its interval, or the reason why there is none. */
import { isSafety } from '../../checker/config.ts';
import type { Run } from '../../simulator/options.ts';
import type { QuantileEstimate } from '../../statistics/order-statistics.ts';

export type Figure = (QuantileEstimate | { readonly reason: string }) & { readonly note?: string };

/** A figure with the run that shows it. */
export type Shown = Figure & { readonly run?: Run | undefined };

export const hasValue = (figure: Figure | undefined): figure is Figure & QuantileEstimate =>
  figure !== undefined && 'value' in figure;

/** Liveness is left out, since these runs are cut off, and their faults are never repaired. */
export const violatedIn = (run: Run | undefined): string | undefined =>
  run?.properties.find(({ kind, verdict }) => verdict === 'violated' && isSafety(kind))?.name;
