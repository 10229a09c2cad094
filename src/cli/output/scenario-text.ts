/** The scenario in the heading of a result. Its name alone would misdescribe a run with further faults. */

import type { AnySystem, Schedule } from '../../index.ts';
import { scenarioOf } from '../../simulator/run-settings.ts';

interface Setup {
  readonly scenario?: string | undefined;
  /** The faults of the scenario, and the added ones. */
  readonly faults?: Schedule | undefined;
  readonly preset?: string | undefined;
  readonly parameters?: object | undefined;
}

/** Stored results are printed without their system, so it is unknown which faults are the scenario's own. */
export function scenarioNote(
  { scenario, faults = [], preset = 'none', parameters }: Setup,
  system?: AnySystem,
): string {
  if (scenario === undefined) return '';
  const isDeclared = system?.scenarios?.[scenario] !== undefined;
  const own = (isDeclared && scenarioOf(system, scenario, parameters)?.scenario.faults) || [];
  if (preset === 'none' && faults.length <= own.length) return `, scenario ${scenario}`;
  return system === undefined && preset === 'none'
    ? `, with faults, based on scenario ${scenario}`
    : `, faults added to scenario ${scenario}`;
}
