/** The runs of real services look ahead at a pace that one run without faults has calibrated. */
import type { AnySystem } from '../model/system/system.ts';
import type { LookAheadRequest } from '../simulator/look-ahead/ordinary-run.ts';
import { calibratedPace } from '../simulator/look-ahead/outlook.ts';
import { defaultPace, type Pace } from '../simulator/look-ahead/pace.ts';
import type { RunOptions } from '../simulator/options.ts';
import { simulate } from '../simulator/run.ts';
import { situationOf } from '../simulator/run-settings.ts';
import { withParameters } from './given-operations.ts';
import type { OperationOptions } from './operations.ts';

interface Calibration {
  readonly pace: Pace;
  /** When that run had new work after its recorded part. */
  readonly lateWorkMs: readonly number[];
}

const calibrations = new WeakMap<AnySystem, Map<string, Calibration>>();

export interface LookAheadOptions {
  readonly isTentative?: boolean;
  /** The caller's options. Their operations may start a clean-up that the declared ones do not. */
  readonly given?: OperationOptions;
}

/** Undefined for a model. The pace depends on no other run, so it is the same in every thread. */
export function lookAheadOf(
  system: AnySystem,
  options: RunOptions,
  { isTentative = false, given }: LookAheadOptions,
): LookAheadRequest | undefined {
  if (system.execution === undefined) return undefined;
  const operations =
    given && options.operations && withParameters(system, given, options.parameters).operations;
  return { pace: { ...calibrationOf(system, options, operations).pace, isTentative } };
}

/** The run has the declared operations, or else `operations`; those of `options` may be a generated few. */
export function calibrationOf(
  system: AnySystem,
  options: RunOptions,
  operations?: RunOptions['operations'],
): Calibration {
  const { named, instance } = situationOf(system, options);
  const situation = {
    parameters: instance.parameters,
    ...(named && { scenario: named.name }),
    ...(operations && { operations }),
  };
  const key = JSON.stringify(situation);
  const known = calibrations.get(system) ?? new Map<string, Calibration>();
  calibrations.set(system, known);
  if (!known.has(key)) {
    known.set(key, { pace: defaultPace, lateWorkMs: [] });
    simulate(system, { ...situation, seed: 1, faults: [{ fault: 'heal' }] }, true, undefined, {
      pace: { ...defaultPace, measuresBackground: true },
      onOutlook: (outlook) =>
        known.set(key, { pace: calibratedPace(outlook), lateWorkMs: outlook.lateWorkMs }),
    });
  }
  return known.get(key) as Calibration;
}
