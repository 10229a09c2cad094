/** An incident as a monitor sees it: the traffic of seeded runs with the incident and without it. */
import type { Scenario } from '../../model/situation/scenario.ts';
import type { AnySystem } from '../../model/system/system.ts';
import { type TrafficEvent, trafficListener } from '../../monitoring/scrape/traffic.ts';
import { run } from '../../simulator/index.ts';
import { situationOf } from '../../simulator/run-settings.ts';

/** A system in one scenario. */
export interface Setup {
  readonly system: AnySystem;
  readonly scenario: Scenario;
  readonly parameters: Readonly<Record<string, unknown>>;
}

export interface Incident {
  /** Undefined if the incident has no scenario that a monitor could act in. */
  readonly setup: Setup | undefined;
  readonly nodes: readonly string[];
  readonly horizonMs: number;
  readonly isOwnSystem: boolean;
  /** When the healthy run has its usual load, which the history repeats. Undefined: the history is idle. */
  readonly steady: { readonly fromMs: number; readonly untilMs: number } | undefined;
  run(seed: string): IncidentRun;
}

export interface IncidentRun {
  readonly events: readonly TrafficEvent[];
  /** The same run without the incident. */
  readonly healthy: readonly TrafficEvent[];
  readonly startMs: number;
  /** Infinity: the incident lasts until the end of the run. */
  readonly endMs: number;
}

/** The arguments of `run` for exactly this scenario, whatever others the system has. */
export function runArguments({ system, scenario, parameters }: Setup, seed: string) {
  const bare: AnySystem = { ...system, scenarios: { incident: scenario } };
  return [bare, { seed, parameters, horizonMs: horizonOf(scenario) }] as const;
}

export const horizonOf = ({ horizonMs = 10_000 }: Scenario): number => horizonMs;

export const nodesOf = (setup: Setup): readonly string[] =>
  situationOf(...runArguments(setup, '1')).instance.nodes.map(({ id }) => id);

export function simulate(setup: Setup, seed: string) {
  const events: TrafficEvent[] = [];
  const [system, options] = runArguments(setup, seed);
  const listener = trafficListener((event) => events.push(event));
  const { unreached } = run(system, { ...options, listener });
  return { events, unreached };
}
