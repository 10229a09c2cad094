/** Short runs that show what a system does not declare. Their seed is fixed, so all threads learn the same. */
import { constant } from '../../model/data/distribution.ts';
import { isUserError } from '../../model/data/errors.ts';
import { withoutClockOrRandom } from '../../model/machine/purity.ts';
import type { Schedule } from '../../model/situation/faults.ts';
import { type Rehearsal, rehearse } from '../aiming/rehearsal.ts';
import { Simulation } from '../events/simulation.ts';
import { type PreparedSystem, withInstance } from '../prepared.ts';
import { scenarioOf, settingsOf } from '../run-settings.ts';
import { highQuantileMs } from './declared-timers.ts';

const limits = { requests: 10, horizonMs: 60_000, events: 3000, slowEvents: 200 };

const recording = {
  traceLevel: 'off',
  answerWithinMs: 1,
  histograms: undefined,
  listener: undefined,
} as const;

/** The beginning of the first scenario without its faults, or of the declared operations if it needs other parameters. */
export function runWithoutFaults(prepared: PreparedSystem): Rehearsal {
  const { instance } = prepared;
  const { scenario } = scenarioOf(instance.system, undefined, instance.parameters) ?? {};
  const runOf = (settings: typeof scenario): Rehearsal => {
    const trial = { ...settings, description: 'no faults', faults: [] };
    const system = { ...instance.system, scenarios: { trial } };
    const options = { seed: 1, horizonMs: limits.horizonMs };
    return rehearse(withInstance(prepared, { ...instance, system }), options, limits.requests);
  };
  try {
    return runOf(scenario);
  } catch (error) {
    if (!isUserError(error)) throw error;
    return runOf(undefined);
  }
}

/** The first length of each timer in a run whose messages miss every deadline up to `latencyMs`. */
export function timersWhenSlow(prepared: PreparedSystem, latencyMs: number): readonly number[] {
  const horizonMs = 20 * latencyMs;
  const settings = settingsOf(undefined, { seed: 1, horizonMs, latency: constant(latencyMs) });
  const lengthsMs = new Map<string, number>();
  let events = 0;
  try {
    withoutClockOrRandom(() => {
      const simulation = new Simulation(prepared, settings, [], 1, recording);
      simulation.execution.observer = (_, { effects }) => {
        for (const effect of effects) {
          if (effect.type !== 'arm' || lengthsMs.has(effect.timer.event.type)) continue;
          lengthsMs.set(effect.timer.event.type, highQuantileMs(effect.timer.distribution));
        }
      };
      simulation.run(horizonMs, () => ++events < limits.slowEvents);
    });
  } catch {
    // The system need not survive such latencies.
  }
  return [...lengthsMs.values()];
}

/** The cost of waiting: the rate of heartbeats, or of retries while all messages are lost. It is 0 if both die down. */
export function idleEventsPerMs(prepared: PreparedSystem, horizonMs: number): number {
  const settings = settingsOf(undefined, { seed: 1, horizonMs });
  const rateUnder = (faults: Schedule): number => {
    const simulation = new Simulation(prepared, settings, faults, 1, recording);
    let events = 0;
    try {
      simulation.run(horizonMs, () => ++events < limits.events);
    } catch {
      // A real run reports the error, with its seed and time.
    }
    return events < limits.events ? 0 : events / (simulation.now / 1000);
  };
  return withoutClockOrRandom(() =>
    Math.max(rateUnder([]), rateUnder([{ fault: 'loss', probability: 1, atMs: 0 }])),
  );
}
