/** The runs of real services look ahead at a pace that one run without faults has calibrated. */
import type { AnySystem } from '../model/system/system.ts';
import type { LookAheadRequest } from '../simulator/look-ahead/ordinary-run.ts';
import { calibratedPace } from '../simulator/look-ahead/outlook.ts';
import { defaultPace, type Pace } from '../simulator/look-ahead/pace.ts';
import type { RunOptions } from '../simulator/options.ts';
import { simulate } from '../simulator/run.ts';
import { situationOf } from '../simulator/run-settings.ts';

const paces = new WeakMap<AnySystem, Map<string, Pace>>();

/** Undefined for a model. The pace depends on no other run, so it is the same in every thread. */
export function lookAheadOf(system: AnySystem, options: RunOptions): LookAheadRequest | undefined {
  if (system.execution === undefined) return undefined;
  const { named, instance } = situationOf(system, options);
  const situation = { parameters: instance.parameters, ...(named && { scenario: named.name }) };
  const key = JSON.stringify(situation);
  const known = paces.get(system) ?? new Map<string, Pace>();
  paces.set(system, known);
  if (!known.has(key)) {
    known.set(key, defaultPace);
    simulate(system, { ...situation, seed: 1, faults: [{ fault: 'heal' }] }, true, undefined, {
      pace: defaultPace,
      onOutlook: (outlook) => known.set(key, calibratedPace(outlook)),
    });
  }
  return { pace: known.get(key) as Pace };
}
