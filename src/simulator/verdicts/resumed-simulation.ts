/** An unrecorded simulation that goes on from the last state of a run or a walk. */
import { Digest } from '../../model/data/digest.ts';
import type { Schedule } from '../../model/situation/faults.ts';
import type { Instance } from '../../model/system/instance.ts';
import type { State } from '../../model/system/state.ts';
import { Simulation } from '../events/simulation.ts';
import { createStreams } from '../kernel/random.ts';
import { Timeline } from '../kernel/timeline.ts';
import { prepareSystem, withInstance } from '../prepared.ts';
import { resumeEffects } from '../resume.ts';
import { scenarioOf, settingsOf } from '../run-settings.ts';

export interface LastState {
  /** It has the operations of the run. */
  readonly instance: Instance;
  readonly state: State;
  readonly atUs: number;
}

/** All timers start again with their full delay. */
export function resumedSimulation(
  { instance, state, atUs }: LastState,
  seed: number,
  faults: Schedule = [],
): Simulation {
  const prepared = withInstance(prepareSystem(instance.system, instance.parameters), instance);
  // The timeouts of a system fit the latencies of its first scenario.
  const { scenario } = scenarioOf(instance.system, undefined, instance.parameters) ?? {};
  const timeline = new Timeline();
  timeline.now = atUs;
  return new Simulation(
    resumeEffects(prepared, { state, atUs, elapsedUs: () => 0 }, createStreams(seed, new Digest())),
    { ...settingsOf(scenario, { seed, operations: [] }), endsAtRest: false },
    faults,
    seed,
    { traceLevel: 'off', answerWithinMs: 1, histograms: undefined, listener: undefined },
    timeline,
  );
}
