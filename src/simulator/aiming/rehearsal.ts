/** Simulates the beginning of a run, without its properties, to find when and where the system works. */
import type { Distribution } from '../../model/data/distribution.ts';
import { type NodeId, nodeOfAddress } from '../../model/machine/effects.ts';
import { withoutClockOrRandom } from '../../model/machine/purity.ts';
import type { Decision } from '../../model/relation/decision.ts';
import { viewOf } from '../../model/relation/state-view.ts';
import { withFittedEngine } from '../engines.ts';
import { validateLinks } from '../events/links.ts';
import { Simulation } from '../events/simulation.ts';
import { currentLeaders, declaresLeaders } from '../faults/leader.ts';
import { validateSchedule } from '../faults/schedule.ts';
import { extendHorizon } from '../horizon.ts';
import type { RequestObservation } from '../metrics/requests.ts';
import type { RunListener, RunOptions } from '../options.ts';
import { type PreparedSystem, withOperations } from '../prepared.ts';
import { scenarioOf, settingsOf } from '../run-settings.ts';

/** A message arrives at a node, its forced write completes, or its timer fires. */
export interface WorkEvent {
  readonly type: 'deliver' | 'durable' | 'fire';
  readonly node: NodeId;
  /** The sender of the message; otherwise the node itself. */
  readonly from: NodeId;
  /** The type of the message; otherwise that of the event. */
  readonly name: string;
  readonly atUs: number;
  /** Nothing happens between this time and the event. */
  readonly afterUs: number;
  /** The leaders in that interval. */
  readonly leaders: readonly NodeId[];
}

export interface ArmedTimer {
  readonly node: NodeId;
  readonly name: string;
  readonly length: Distribution;
}

export interface Rehearsal {
  readonly events: readonly WorkEvent[];
  /** The requests of clients that have ended, except those before the first leader. */
  readonly requests: readonly RequestObservation[];
  readonly callers: ReadonlySet<NodeId>;
  /** An entry for each time that a timer was armed. */
  readonly timers: readonly ArmedTimer[];
}

/** How many events are kept: in all, before the first request, and in each pause between requests. */
const maxEvents = { total: 2000, atStart: 200, idle: 30 };

/** Ends after `maxRequests` requests, or when no more are to come. */
export function rehearse(
  declared: PreparedSystem,
  options: RunOptions,
  maxRequests: number,
): Rehearsal {
  const { instance } = declared;
  const events: WorkEvent[] = [];
  const requests: RequestObservation[] = [];
  const callers = new Set<NodeId>();
  const timers: ArmedTimer[] = [];
  const hasLeaders = declaresLeaders(instance);
  let awaitsLeader = hasLeaders;
  let openRequests = 0;
  let idleBudget = maxEvents.atStart;
  const listener: RunListener = {
    effect(effect, node) {
      if (effect.type === 'arm')
        timers.push({ node, name: effect.timer.delay, length: effect.timer.distribution });
      if (effect.type !== 'mark' || effect.name !== 'invoked') return;
      callers.add(node);
      openRequests++;
    },
    request(request) {
      if (request.service !== undefined) return;
      openRequests--;
      idleBudget = maxEvents.idle;
      if (!awaitsLeader && events.length > 0) requests.push(request);
    },
  };
  const observe = (simulation: Simulation, horizonMs: number): void => {
    let [afterUs, atUs, earlier] = [0, 0, simulation.state];
    let leaders: readonly NodeId[] | undefined;
    let isOver = false;
    simulation.execution.observer = (decision, _, before) => {
      if (simulation.now > atUs) {
        afterUs = atUs;
        atUs = simulation.now;
        earlier = before;
        leaders = undefined;
      }
      const work = workOf(decision);
      if (work === undefined || simulation.watch?.isReady(atUs / 1000) === false) return;
      if (openRequests <= 0 && idleBudget-- <= 0) {
        if (idleBudget % maxEvents.idle === -1) isOver = !expectsRequests(simulation);
        return;
      }
      leaders ??= hasLeaders ? currentLeaders(instance, viewOf(instance, earlier)) : [];
      awaitsLeader &&= leaders.length === 0;
      const { type, node, from, name } = work;
      events.push({ type, node, from, name, atUs, afterUs, leaders });
    };
    simulation.run(
      horizonMs,
      () => !isOver && requests.length < maxRequests && events.length < maxEvents.total,
    );
  };
  const given = settingsOf(
    scenarioOf(instance.system, options.scenario, instance.parameters)?.scenario,
    options,
  );
  const settings = options.horizonMs === undefined ? extendHorizon(given) : given;
  const { faults, answerWithinMs, horizonMs } = settings;
  const prepared = withOperations(withFittedEngine(declared, settings, options.seed), settings);
  validateLinks(prepared.instance, settings);
  validateSchedule(prepared.instance, faults);
  const recording = { traceLevel: 'off', answerWithinMs, histograms: undefined, listener } as const;
  try {
    withoutClockOrRandom(() =>
      observe(new Simulation(prepared, settings, faults, options.seed, recording), horizonMs),
    );
  } catch {
    // If the real run gets this far, it reports the error with its seed and time.
  }
  return { events, requests, callers, timers };
}

const expectsRequests = (simulation: Simulation): boolean =>
  simulation.pendingEvents().some(({ kind }) => kind === 'operation' || kind === 'ask');

function workOf(
  decision: Decision,
): Pick<WorkEvent, 'type' | 'node' | 'from' | 'name'> | undefined {
  const { type } = decision;
  if (type === 'deliver') {
    const { from, to, message } = decision;
    return { type, node: nodeOfAddress(to), from: nodeOfAddress(from), name: message.type };
  }
  if (type !== 'durable' && type !== 'fire') return undefined;
  const node = type === 'fire' ? nodeOfAddress(decision.process) : decision.node;
  return { type, node, from: node, name: type };
}
