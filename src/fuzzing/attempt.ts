/** Makes one generated run and judges it. A run gets enough time to recover; exceptions are violations. */
import type { Instance } from '../model/system/instance.ts';
import type { AnySystem } from '../model/system/system.ts';
import type { Run } from '../simulator/options.ts';
import { recoveryMs } from '../simulator/quiet-time.ts';
import { run } from '../simulator/run.ts';
import type { GeneratedRun } from './scenarios.ts';

/** Violations that are not properties of the system. */
export const stuck = 'stuck';
export const thrown = 'error';

export interface Attempt {
  /** The run, with the horizon that it needed. */
  readonly generated: GeneratedRun;
  readonly done: Run;
  /** The properties that it violates, `stuck`, or `error` for a run in which something was thrown. */
  readonly broken: readonly string[];
  /** The message of an exception. The run then ends immediately before it. */
  readonly error?: string;
}

/**
 * Makes the run. If it still waits at its horizon, it is run again with a later one, so that a run is called stuck
 * only after a long quiet time. Exceptions at the start of the system are thrown.
 */
export function attempt(
  system: AnySystem,
  instance: Instance,
  generated: GeneratedRun,
  trace = false,
): Attempt {
  const made = (one: GeneratedRun): Attempt => {
    const done = run(system, { ...one, trace });
    return { generated: one, done, broken: brokenBy(done) };
  };
  try {
    const first = made(generated);
    const { outcome, verdict, properties, virtualMs } = first.done;
    const mayWait = system.settled !== undefined || verdict === 'unknown';
    const isOpen = outcome === 'stuck' || (outcome === 'unknown' && mayWait);
    if (!isOpen || properties.some(({ verdict }) => verdict === 'violated')) return first;
    const later = made({ ...generated, horizonMs: virtualMs + recoveryMs(instance) });
    // The shorter run shows the same violation.
    return outcome === 'stuck' && later.broken.includes(stuck) ? first : later;
  } catch (error) {
    const sentence = error instanceof Error ? error.message : String(error);
    const until = beforeError(system, generated, error);
    return { ...made(until), broken: [thrown], error: sentence };
  }
}

function brokenBy({ properties, outcome, verdict }: Run): readonly string[] {
  const violated = properties.filter((one) => one.verdict === 'violated').map(({ name }) => name);
  if (violated.length > 0 || verdict !== 'violated' || outcome !== 'stuck') return violated;
  return [stuck];
}

/** The same run with the latest horizon, in whole microseconds, that ends before the exception. */
function beforeError(system: AnySystem, generated: GeneratedRun, error: unknown): GeneratedRun {
  const until = (us: number): GeneratedRun => ({ ...generated, horizonMs: us / 1000 });
  const throws = (us: number): boolean => {
    try {
      run(system, until(us));
      return false;
    } catch {
      return true;
    }
  };
  let sound = 1;
  // A mistake in the system itself is reported as such.
  if (throws(sound)) throw error;
  let late = 1000;
  while (!throws(late)) {
    sound = late;
    late *= 2;
    if (late > 1e12) throw error;
  }
  while (late - sound > 1) {
    const middle = Math.floor((sound + late) / 2);
    if (throws(middle)) late = middle;
    else sound = middle;
  }
  return until(sound);
}
