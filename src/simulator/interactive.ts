/**
 * A simulation that a person drives: it advances on demand and accepts faults and requests at any step. Without
 * interventions it makes the same decisions as `run`.
 */
import type { EventObject } from 'xstate';
import { Digest } from '../model/data/digest.ts';
import type { Address } from '../model/machine/effects.ts';
import type {
  Crash,
  Cut,
  Decision,
  Drop,
  Heal,
  Invoke,
  Restart,
} from '../model/relation/decision.ts';
import { nextOperation } from '../model/relation/node-step.ts';
import { declaredOperations, withWorkload } from '../model/situation/workload.ts';
import type { Instance } from '../model/system/instance.ts';
import { Simulation } from './events/simulation.ts';
import { validateSchedule } from './faults/schedule.ts';
import { PausableTimeline } from './kernel/pausable-timeline.ts';
import { createStreams, type Seed } from './kernel/random.ts';
import { prepare } from './prepared.ts';
import { type ResumePoint, resumeEffects } from './resume.ts';
import type { RunSettings } from './run-settings.ts';

/** A user's intervention. For a restart, the simulator draws the log tail that survives. */
export type Intervention = Crash | Omit<Restart, 'tail'> | Cut | Heal | Drop | Invoke;

export interface ArmedTimer {
  readonly process: Address;
  readonly name: string;
  readonly armedUs: number;
  readonly dueUs: number;
}

export interface SimulatedStep {
  readonly atUs: number;
  readonly decision: Decision;
  /** The timers that are armed after the step. */
  readonly timers: readonly ArmedTimer[];
}

export interface InteractiveOptions {
  /** The instance with the operations or the workload of the run. */
  readonly instance: Instance;
  readonly settings: RunSettings;
  readonly seed: Seed;
  /** Default: the initial state. */
  readonly from?: ResumePoint;
}

interface TimedIntervention {
  readonly afterSteps: number;
  readonly atUs: number;
  readonly intervention: Intervention;
}

/** A simulation that is computed on demand. Computed steps never change: an intervention forks a new simulation. */
export class InteractiveSimulation {
  readonly initialTimers: readonly ArmedTimer[];
  readonly #options: InteractiveOptions;
  readonly #interventions: readonly TimedIntervention[];
  readonly #timeline = new PausableTimeline();
  readonly #simulation: Simulation;
  readonly #steps: SimulatedStep[] = [];
  /** The error that a machine threw, if any. The simulation is unusable afterwards. */
  #failure: { readonly error: unknown } | undefined;

  constructor(options: InteractiveOptions, interventions: readonly TimedIntervention[] = []) {
    const { settings, seed, from } = options;
    this.#options = options;
    this.#interventions = interventions;
    const initial = prepare(withCopiedOperations(options.instance));
    this.#timeline.now = from?.atUs ?? 0;
    this.#simulation = new Simulation(
      from === undefined
        ? initial
        : resumeEffects(initial, from, createStreams(seed, new Digest())),
      { ...settings, endsAtRest: false },
      validateSchedule(initial.instance, settings.faults),
      seed,
      {
        traceLevel: 'decisions',
        answerWithinMs: settings.answerWithinMs,
        histograms: undefined,
        listener: undefined,
      },
      this.#timeline,
    );
    this.initialTimers = this.#timers();
    this.#record();
    for (const intervention of interventions) this.#intervene(intervention);
  }

  /** The step with that index; undefined if the run ends before it. Rethrows any error of a machine. */
  step(index: number): SimulatedStep | undefined {
    if (index < this.#steps.length) return this.#steps[index];
    if (this.#failure !== undefined) throw this.#failure.error;
    try {
      this.#runTo(index + 1);
    } catch (error) {
      this.#failure = { error };
      throw error;
    }
    return this.#steps[index];
  }

  /**
   * Forks the simulation: the same run up to step `afterSteps`, followed by the intervention. `atUs` must not be later
   * than the next step.
   */
  fork(afterSteps: number, atUs: number, intervention: Intervention): InteractiveSimulation {
    const earlier = this.#interventions.filter((previous) => previous.afterSteps < afterSteps);
    const added = { afterSteps, atUs, intervention };
    return new InteractiveSimulation(this.#options, [...earlier, added]);
  }

  #runTo(steps: number): void {
    const simulation = this.#simulation;
    // A monitor is evaluated forever, so the run ends once nothing else has been pending for as long as an alert can lag.
    let [restsSinceUs, count] = [simulation.now, this.#record()];
    while (count < steps && simulation.advance()) {
      const before = count;
      count = this.#record();
      if (count > before || !this.#isAtRest()) restsSinceUs = simulation.now;
      else if (simulation.now - restsSinceUs > simulation.alertLag) return;
    }
  }

  #isAtRest(): boolean {
    return (
      this.#timeline.limitUs === Number.POSITIVE_INFINITY &&
      !this.#timeline.hasLookahead &&
      this.#simulation.pendingEvents().every(({ kind }) => kind === 'evaluation')
    );
  }

  #intervene({ afterSteps, atUs, intervention }: TimedIntervention): void {
    const timeline = this.#timeline;
    this.#runTo(afterSteps);
    // First handle the events that are due before the intervention and add no step to the trace, such as the start of a
    // slowdown.
    timeline.limitUs = atUs;
    this.#runTo(Number.POSITIVE_INFINITY);
    timeline.limitUs = Number.POSITIVE_INFINITY;
    timeline.now = Math.max(atUs, timeline.now);
    this.#apply(intervention);
    this.#record();
  }

  #apply(intervention: Intervention): void {
    const { execution, faults } = this.#simulation;
    switch (intervention.type) {
      case 'crash':
        execution.crash({ fault: 'crash', node: intervention.node });
        return;
      case 'restart':
        this.#timeline.cancelRestart(intervention.node);
        execution.restart(intervention.node);
        return;
      case 'invoke':
        this.#invoke(intervention);
        return;
      case 'cut':
        // As a partition of its own, the cut outlasts one of the scenario on the same links.
        faults.begin(
          { fault: { fault: 'partition', links: intervention.links } },
          intervention.links,
        );
        break;
      case 'mend':
        for (const occurrence of faults.all())
          if (occurrence.fault.fault === 'partition')
            faults.endOn(
              occurrence,
              (from, to) =>
                intervention.links?.some((link) => link[0] === from && link[1] === to) ?? true,
            );
        break;
      case 'drop':
        this.#timeline.cancelArrival(intervention);
    }
    execution.apply(intervention);
  }

  #invoke(decision: Invoke): void {
    const { execution, instance } = this.#simulation;
    const { node } = instance.placeOf(decision.process);
    const { definition } = execution.scheduleOf(node);
    const position = definition.processes.findIndex(({ address }) => address === decision.process);
    const { process, demand } = definition.processes[position] ?? {};
    // A request that the user added is appended to the process's operations only now, so that the simulator does not
    // start it earlier.
    if (demand === undefined && !nextOperation(definition, execution.node(node), position))
      (process?.operations as EventObject[] | undefined)?.push(decision.operation);
    execution.act(node, decision);
  }

  /** Copies new decisions from the trace, and returns the number of steps. */
  #record(): number {
    const { trace } = this.#simulation;
    const timers = trace.length > this.#steps.length ? this.#timers() : [];
    for (const { atUs = 0, decision } of trace.slice(this.#steps.length))
      this.#steps.push({ atUs, decision, timers });
    return this.#steps.length;
  }

  #timers(): readonly ArmedTimer[] {
    const armed: ArmedTimer[] = [];
    for (const schedule of this.#simulation.execution.schedules)
      for (const timers of schedule.timers.values())
        for (const { process, timer, at, armedAt, deadline } of timers.values())
          armed.push({ process, name: timer.delay, armedUs: at - (deadline - armedAt), dueUs: at });
    return armed;
  }
}

/** Returns the instance with its operation lists copied, because requests that the user adds are appended to them. */
function withCopiedOperations(instance: Instance): Instance {
  const operations = [...declaredOperations(instance)].flatMap(([process, list]) =>
    list.map((operation) => ({ process, operation })),
  );
  const isGenerated = instance.nodes.some(({ processes }) =>
    processes.some(({ demand }) => demand),
  );
  return isGenerated ? instance : withWorkload(instance, { operations });
}
