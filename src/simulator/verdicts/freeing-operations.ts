/**
 * A run has only some of the operations that the user allows, so it may wait for one that was left out, such as the
 * release of a lock. Random trials from its last state look for operations that free it.
 */
import seedrandom from 'seedrandom';
import { pick } from '../../model/data/random-choice.ts';
import { withoutClockOrRandom } from '../../model/machine/purity.ts';
import { openImmediateChoices } from '../../model/relation/choices.ts';
import type { Invoke } from '../../model/relation/decision.ts';
import { viewOf } from '../../model/relation/state-view.ts';
import type { AnySystem } from '../../model/system/system.ts';
import type { Simulation } from '../events/simulation.ts';
import { classifyFinalState, isSettled } from './outcome.ts';
import { type AllowedOperations, remainingOperations } from './remaining-operations.ts';
import { type LastState, resumedSimulation } from './resumed-simulation.ts';

const limits = {
  /** The events and operations of all trials. */
  steps: 10_000,
  /** To list and start operations costs more than an event. */
  stepsPerOperation: 10,
  /** The trials besides one for each operation that can start. */
  trials: 48,
  operationsPerTrial: 100,
  /** The events after each operation, unless the system comes to rest sooner. The trials take these in turn. */
  pauses: [32, 256, 4, 1],
  /** The events after the last operation. */
  lastPause: 1000,
  /** A reason to wait can be momentary, so it must be given again after this many events. */
  excusedEvents: 100,
};

/** Designs and real services must finish the work of a request without a further one. */
export const mayAwaitOperations = ({ meter, execution }: AnySystem): boolean =>
  meter === undefined && execution === undefined;

export interface Freeing {
  /** The last of a sequence that frees the run; missing if no trial has found one. */
  readonly operation?: Invoke;
  /** Set if the clients that have begun their operations cannot free the run by themselves. */
  readonly needsNewClient?: true;
  readonly steps: number;
}

/**
 * A client that has begun will go on, as the holder of a lock releases it. Whether a run may wait for a new client is a
 * matter of intent: it is right for a barrier, and a bug in a batcher without a timer.
 */
export function findFreeingOperation(stuck: LastState, allowed: AllowedOperations): Freeing {
  const byAny = tryOperations(stuck, allowed);
  if (byAny.operation === undefined) return byAny;
  const byBegun = tryOperations(stuck, { ...allowed, onlyBegun: true });
  const steps = byAny.steps + byBegun.steps;
  return byBegun.operation ? { ...byBegun, steps } : { ...byAny, needsNewClient: true, steps };
}

export const describeNewClient = ({ operation, process }: Invoke): string =>
  `only a new client would end the wait, as by the operation ${operation.type} of ${process}. If the system may wait for that, let its \`blocked\` say so`;

function tryOperations(stuck: LastState, allowed: AllowedOperations): Freeing {
  const { instance, startable } = remainingOperations(stuck.instance, stuck.state, allowed);
  const first = startable(stuck.state, stuck.atUs, []);
  let steps = 0;

  /** Lets the system run, and tells whether it has settled on the way. */
  const settlesWithin = (simulation: Simulation, events: number): boolean => {
    for (let count = 0; ; count++, steps++) {
      const { state } = simulation;
      if (openImmediateChoices(instance, state).length === 0) {
        if (isSettled(instance.system, viewOf(instance, state))) return true;
        if (count >= events) return false;
      }
      if (!simulation.advance()) return false;
    }
  };

  /** Other reasons not to be stuck may take a pass over whole logs, so they are asked for only at the end of a trial. */
  const isExcused = (simulation: Simulation): boolean => {
    const isStuck = () =>
      classifyFinalState(instance, viewOf(instance, simulation.state)).outcome === 'stuck';
    return !isStuck() && (settlesWithin(simulation, limits.excusedEvents) || !isStuck());
  };

  const trial = (seed: number): Invoke | undefined => {
    const random = seedrandom.alea(`freeing operations ${seed}`);
    const simulation = resumedSimulation({ ...stuck, instance }, seed);
    const pause = limits.pauses[seed % limits.pauses.length] as number;
    // New requests could fill a queue as fast as it drains, so half of the trials keep to one type while they can.
    const keepsType = random() < 0.5;
    const started: Invoke[] = [];
    let next = first[seed] ?? pick(first, random);
    const { type } = next.operation;
    for (;;) {
      steps += limits.stepsPerOperation;
      simulation.execution.act(instance.placeOf(next.process).node, next);
      started.push(next);
      if (settlesWithin(simulation, pause)) return next;
      const isSpent = started.length >= limits.operationsPerTrial || steps >= limits.steps;
      const isLast = isSpent || startable(simulation.state, simulation.now, started).length === 0;
      if (isLast && settlesWithin(simulation, limits.lastPause)) return next;
      const all = startable(simulation.state, simulation.now, started);
      if (isSpent || all.length === 0) return isExcused(simulation) ? next : undefined;
      const alike = all.filter(({ operation }) => keepsType && operation.type === type);
      next = pick(alike.length > 0 ? alike : all, random);
    }
  };

  const trials = first.length === 0 ? 0 : first.length + limits.trials;
  return withoutClockOrRandom(() => {
    for (let seed = 0; seed < trials && steps < limits.steps; seed++)
      try {
        const operation = trial(seed);
        if (operation === undefined) continue;
        // A trial has new timers and latencies. If those alone free the run, it has not waited for an operation.
        const control = resumedSimulation({ ...stuck, instance }, seed);
        const isFreedAnyway =
          settlesWithin(control, steps + limits.lastPause) || isExcused(control);
        return isFreedAnyway ? { steps } : { operation, steps };
      } catch {
        // Operations that end in an exception free nothing.
      }
    return { steps };
  });
}
