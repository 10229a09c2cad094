/** The undisturbed run with which the other runs of real services are compared. */
import type { AnySystem } from '../model/system/system.ts';
import type { RunOptions } from './options.ts';
import { simulate } from './run.ts';
import { situationOf } from './run-settings.ts';
import type { Baseline } from './verdicts/judged-execution.ts';

const baselines = new WeakMap<AnySystem, Map<string, Baseline>>();

/** It depends on no other run, so it is the same in every thread. No other run may be under way. */
export function baselineOf(system: AnySystem, options: RunOptions, isTentative = false): Baseline {
  const { named, instance } = situationOf(system, options);
  const undisturbed = {
    ...withoutFaults(options),
    parameters: instance.parameters,
    ...(named && { scenario: named.name }),
  };
  const key = JSON.stringify([
    Object.entries(undisturbed).sort(([a], [b]) => (a < b ? -1 : 1)),
    isTentative,
    system.execution?.regionalSettings(),
  ]);
  const known = baselines.get(system) ?? new Map<string, Baseline>();
  baselines.set(system, known);
  const onBaseline = (baseline: Baseline) => known.set(key, baseline);
  if (!known.has(key)) simulate(system, undisturbed, true, undefined, { isTentative, onBaseline });
  return known.get(key) as Baseline;
}

/** A `heal` ends the faults of the scenario too. */
export function withoutFaults({ listener: _, histograms: __, ...plain }: RunOptions): RunOptions {
  return { ...plain, faults: [{ fault: 'heal' }], trace: false };
}
