/**
 * Connects a session to the simulator, which can continue any path. A path that the simulator has produced, or can
 * reproduce from the seed of its file, continues exactly. Any other path is resumed from its last state.
 */
import { canonical } from '../model/data/plain-data.ts';
import { type Decision, instantiate, type State } from '../model/index.ts';
import { type WorkloadOptions, withWorkload } from '../model/situation/workload.ts';
import { toArray } from '../model/system/long-links.ts';
import {
  type ArmedTimer,
  InteractiveSimulation,
  type Intervention,
} from '../simulator/interactive.ts';
import type { ResumePoint } from '../simulator/resume.ts';
import { type RunSettings, scenarioOf, settingsOf } from '../simulator/run-settings.ts';
import { currentVisit, type ExplorerSession, type Visit, visit } from './session.ts';

/** Links a visited state to its position in a simulation. */
interface Anchor {
  readonly simulation: InteractiveSimulation;
  /** The number of simulation steps up to the visit. */
  readonly steps: number;
  readonly timers: readonly ArmedTimer[];
  readonly seed: number | string;
  next?: Visit | undefined;
}

const anchors = new WeakMap<Visit, Anchor>();

/** The duration shown for a step without a simulated time, such as a counterexample step. */
const untimedStepUs = 10_000;

/** The virtual time of each state on the path, in microseconds. */
export function timesOf(path: readonly Visit[]): readonly number[] {
  let now = 0;
  return path.map(({ entry }) => {
    if (entry !== undefined) now = Math.max(now, entry.atUs ?? now + untimedStepUs);
    return now;
  });
}

/** The timers that are pending in the state; empty unless the simulator produced the state. */
export function timersAt(state: Visit): readonly ArmedTimer[] {
  return anchors.get(state)?.timers ?? [];
}

/**
 * Hands the session over to the simulator. This lifts the checker's limit on identical messages in flight, which the
 * simulator does not have.
 */
export function goLive(session: ExplorerSession): ExplorerSession {
  if (session.copies === undefined) return session.isLive ? session : { ...session, isLive: true };
  const live = { ...session, copies: undefined, isLive: true };
  const path = session.path.slice(0, 1);
  for (const [step, recorded] of session.path.entries()) {
    if (recorded.entry === undefined) continue;
    const before = path.at(-1) as Visit;
    try {
      const next = visit(live, before, recorded.entry.decision, recorded.entry.atUs);
      const isSame =
        before === session.path[step - 1] &&
        countInFlight(next.state) === countInFlight(recorded.state);
      path.push(isSame ? recorded : next);
    } catch (error) {
      // On a FIFO link, an additional copy of a message can disable a later decision.
      if (step <= session.position) throw error;
      break;
    }
  }
  return { ...live, path: path.at(-1) === session.path.at(-1) ? session.path : path };
}

const countInFlight = ({ flight }: State): number =>
  flight.flat().reduce((sum, link) => sum + toArray(link).length, 0);

/** The states that the simulator produces after the current one. The session must be live. */
export function* simulatedSteps(session: ExplorerSession): Generator<Visit> {
  let current = currentVisit(session);
  let anchor = anchorOf(session);
  for (;;) {
    anchor.next ??= nextVisit(session, current, anchor);
    if (anchor.next === undefined) return;
    current = anchor.next;
    anchor = anchors.get(current) as Anchor;
    yield current;
  }
}

/** The session after an intervention at the current step. The steps after it are dropped. The session must be live. */
export function intervene(
  session: ExplorerSession,
  atUs: number,
  intervention: Intervention,
): ExplorerSession {
  const { path, position } = session;
  const anchor = anchorOf(session);
  const earliest = timesOf(path)[position] ?? 0;
  const latest = anchor.simulation.step(anchor.steps)?.atUs ?? atUs;
  const interventionUs = Math.max(earliest, Math.min(latest, Math.round(atUs)));
  const simulation = anchor.simulation.fork(anchor.steps, interventionUs, intervention);
  const next = nextVisit(session, currentVisit(session), { ...anchor, simulation });
  if (next === undefined) return session;
  return { ...session, path: [...path.slice(0, position + 1), next], position: position + 1 };
}

function nextVisit(session: ExplorerSession, from: Visit, anchor: Anchor): Visit | undefined {
  const { simulation, steps, seed } = anchor;
  const step = simulation.step(steps);
  if (step === undefined) return undefined;
  const next = visit(session, from, step.decision, step.atUs);
  anchors.set(next, { simulation, steps: steps + 1, timers: step.timers, seed });
  return next;
}

function anchorOf(session: ExplorerSession): Anchor {
  reproduceLoadedRun(session);
  const { instance, position, startIndex, settings, system, scenario } = session;
  const { seed } = settings;
  const cached = anchors.get(currentVisit(session));
  if (cached?.seed === seed) return cached;
  const definition =
    scenario === undefined
      ? undefined
      : scenarioOf(system, scenario, instance.parameters)?.scenario;
  const simulation =
    position === 0 && startIndex === 0
      ? new InteractiveSimulation({
          instance,
          settings: runSettings(session, session.requests, definition?.faults),
          seed,
        })
      : new InteractiveSimulation({
          instance,
          settings: runSettings(session, {}),
          seed,
          from: resumePoint(session),
        });
  const anchor = { simulation, steps: 0, timers: simulation.initialTimers, seed };
  anchors.set(currentVisit(session), anchor);
  return anchor;
}

function runSettings(
  { system, scenario, settings, instance }: ExplorerSession,
  { operations, workload }: WorkloadOptions,
  faults: RunSettings['faults'] = [],
): RunSettings {
  const delays = settingsOf(scenarioOf(system, scenario, instance.parameters)?.scenario, {
    seed: settings.seed,
  });
  return { ...delays, operations, workload, faults };
}

function resumePoint(session: ExplorerSession): ResumePoint {
  const path = session.path.slice(0, session.position + 1);
  const atUs = timesOf(path).at(-1) ?? 0;
  const armedUs = new Map<string, number | undefined>();
  for (const { entry } of path) {
    const time = entry === undefined && path[1]?.entry?.atUs !== undefined ? 0 : entry?.atUs;
    for (const effect of entry?.effects ?? session.start)
      if (effect.type === 'arm') armedUs.set(`${effect.process} ${effect.timer.id}`, time);
  }
  return {
    state: currentVisit(session).state,
    atUs,
    elapsedUs: (process, timer) => atUs - (armedUs.get(`${process} ${timer}`) ?? atUs),
  };
}

const reproducedRuns = new WeakSet<object>();
/** The maximum number of interventions to replay, since each one re-simulates the run from the start. */
const maxInterventions = 50;

/**
 * Re-simulates the loaded run from its seed for as long as the steps match, and links those states to the simulation. A
 * fault or request that the seed does not produce is treated as a user intervention.
 */
export function reproduceLoadedRun(session: ExplorerSession): void {
  const { loaded, system, scenario } = session;
  if (loaded === undefined || reproducedRuns.has(loaded)) return;
  reproducedRuns.add(loaded);
  const { seed, origin, faults, parameters, copies } = loaded.file.header;
  if (seed === undefined || copies !== undefined || loaded.path.length < 2) return;
  const definition =
    scenario === undefined ? undefined : scenarioOf(system, scenario, parameters)?.scenario;
  // The operations in a file saved by the explorer include the user's manual requests, so re-simulate with the
  // scenario's workload instead.
  const requests = origin === 'explorer' ? (definition ?? {}) : session.requests;
  try {
    const instance = withWorkload(instantiate(system, parameters), requests);
    const settings = runSettings(session, requests, faults ?? definition?.faults);
    anchorPath(loaded.path, new InteractiveSimulation({ instance, settings, seed }), seed);
  } catch {
    // The system no longer accepts the settings of the file. The rest of the path is resumed from its states.
  }
}

function anchorPath(
  path: readonly Visit[],
  initialSimulation: InteractiveSimulation,
  seed: Anchor['seed'],
): void {
  let simulation = initialSimulation;
  let anchor: Anchor = { simulation, steps: 0, timers: simulation.initialTimers, seed };
  let interventions = 0;
  for (const [steps, next] of path.slice(1).entries()) {
    const { atUs = -1, decision } = next.entry as NonNullable<Visit['entry']>;
    const matches = (): boolean => {
      const step = simulation.step(steps);
      return step?.atUs === atUs && canonical(step.decision) === canonical(decision);
    };
    if (!matches()) {
      const isEarlier = atUs >= 0 && atUs <= (simulation.step(steps)?.atUs ?? atUs);
      if (!isEarlier || !isIntervention(decision) || ++interventions > maxInterventions) return;
      simulation = simulation.fork(steps, atUs, decision);
      if (!matches()) return;
    } else anchor.next = next;
    if (steps === 0) anchors.set(path[0] as Visit, anchor);
    anchor = { simulation, steps: steps + 1, timers: simulation.step(steps)?.timers ?? [], seed };
    anchors.set(next, anchor);
  }
}

const isIntervention = (decision: Decision): decision is Decision & Intervention =>
  ['crash', 'restart', 'cut', 'mend', 'drop', 'invoke'].includes(decision.type);
