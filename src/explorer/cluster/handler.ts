/** Handles the requests of the cluster view. Each handler takes a session and returns the updated session. */
import { validateOptions } from '../../model/data/fields.ts';
import { specificationOf } from '../../model/data/parameters.ts';
import { type AnySystem, type RunFile, UserError } from '../../model/index.ts';
import type { Scenario } from '../../model/situation/scenario.ts';
import type { RuleSwitch } from '../../model/system/system.ts';
import { validateSeed } from '../../simulator/kernel/random.ts';
import { goLive, reproduceLoadedRun, simulatedSteps, timesOf } from '../live.ts';
import { runFileName, toRunFileText } from '../save.ts';
import {
  type ExplorerSession,
  jumpTo,
  openFile,
  openSession,
  type SessionOptions,
} from '../session.ts';
import type { Narrator } from './captions.ts';
import { flightsBetween } from './flights.ts';
import { firstViolation, framesBetween } from './frames.ts';
import { applyAction } from './interventions.ts';
import type { ClusterRequest, ClusterResponse, Setup } from './protocol.ts';
import { parseRequest } from './request-schema.ts';
import { usedLinks } from './used-links.ts';

export interface ClusterOptions extends Pick<SessionOptions, 'parameters' | 'scenario' | 'seed'> {
  /**
   * A recorded run, or the `counterexample` of a checked property. It plays with its own parameters. Default: a new
   * run.
   */
  readonly file?: RunFile;
  /** The time that is shown first. Default 0. */
  readonly atMs?: number;
  /** Playback of a new run pauses once at this time. */
  readonly untilMs?: number;
  /** Shows the last step of `file` first, which for a counterexample is its violation. */
  readonly atEnd?: boolean;
  /** Returns a sentence for a step in place of the default one, or `undefined` to skip the step. */
  readonly narrate?: Narrator;
}

export const clusterOptionNames = {
  file: true,
  parameters: true,
  scenario: true,
  seed: true,
  atMs: true,
  untilMs: true,
  atEnd: true,
  narrate: true,
} as const;

const framesBehind = 10;
const framesAhead = 100;
/** The number of steps simulated beyond the frames, to find when the messages in flight arrive. */
const lookAheadSteps = 200;
/** The maximum length of a run. A longer one would not fit into a shareable link. */
const maxSteps = 10_000;

/** Creates a request handler with its own session, for one cluster view. */
export function clusterHandler(
  system: AnySystem,
  options: ClusterOptions = {},
): (request: ClusterRequest) => ClusterResponse {
  validateOptions('clusterHandler', options, clusterOptionNames);
  const { file, atMs = 0, untilMs, atEnd = false, narrate, ...sessionOptions } = options;
  let session =
    file === undefined ? goLive(openSession(system, sessionOptions)) : openFile(system, file);
  if (file === undefined) {
    const untilUs = Math.max(atMs, untilMs ?? 0) * 1000;
    const { path } = extendPath(session, (_, atUs) => atUs <= untilUs).session;
    const reached = timesOf(path).findLastIndex((atUs) => atUs <= untilUs);
    session = { ...session, path: path.slice(0, reached + 1), isLive: untilMs === undefined };
  } else if (atEnd) session = jumpTo(session, session.path.length - 1);
  let startUs: number | undefined = atMs * 1000;
  return (request) => {
    const isFirst = request.type === 'frames' && (request.step ?? request.atUs) === undefined;
    const result = handleClusterRequest(
      session,
      isFirst && startUs ? { type: 'frames', atUs: startUs } : request,
      narrate,
    );
    startUs = undefined;
    session = result.session;
    return result.response;
  };
}

/** Throws a {@link UserError} for a request that is invalid or not possible. */
export function handleClusterRequest(
  session: ExplorerSession,
  body: unknown,
  narrate?: Narrator,
): { readonly session: ExplorerSession; readonly response: ClusterResponse } {
  const request = parseRequest(body);
  reproduceLoadedRun(session);
  if (request.type === 'frames') {
    const { atUs, step = session.position } = request;
    if (atUs === undefined) return { session, response: respond(session, narrate, step) };
    const { path } = extendPath(session, (_, time) => time <= atUs).session;
    const reached = timesOf(path).findLastIndex((time) => time <= atUs);
    return { session, response: respond(session, narrate, reached, atUs) };
  }
  const next = applyRequest(session, request);
  const response = respond(next, narrate, next.position);
  if (request.type !== 'save') return { session: next, response };
  const file = { name: runFileName(next), text: toRunFileText(next) };
  return { session: next, response: { ...response, file } };
}

function applyRequest(
  session: ExplorerSession,
  request: Exclude<ClusterRequest, { readonly type: 'frames' }>,
): ExplorerSession {
  if (request.type === 'configure') {
    const { system, named, module, bounds, given, settings } = session;
    const seed = validateSeed(request.seed);
    const { parameters, scenario } = request;
    const options = {
      named,
      module,
      scope: bounds,
      parameters,
      scenario: scenario ?? undefined,
    };
    return goLive({ ...openSession(system, options), given, settings: { ...settings, seed } });
  }
  const { step } = request;
  const reached =
    step < session.path.length ? session : extendPath(session, (last) => last < step).session;
  const current =
    reached === session && step === session.position ? session : jumpTo(reached, step);
  if (request.type === 'seek' && request.from !== undefined) {
    const violation = firstViolation(current);
    if (violation > request.from) return jumpTo(current, violation);
  }
  if (request.type === 'act') return applyAction(goLive(current), request.atUs, request.action);
  return request.type === 'continue' ? goLive(current) : current;
}

/** Extends the session's path with simulated steps for as long as `shouldContinue` returns true for the last step. */
function extendPath(
  session: ExplorerSession,
  shouldContinue: (step: number, atUs: number) => boolean,
): { readonly session: ExplorerSession; readonly end?: NonNullable<ClusterResponse['end']> } {
  if (!session.isLive)
    return {
      session,
      end: { canContinue: true, words: 'Play lets the simulator continue from here.' },
    };
  const path = [...session.path];
  const ended = (message: string) => ({
    session: { ...session, path },
    end: { canContinue: false, words: message },
  });
  const steps = simulatedSteps({ ...session, position: path.length - 1 });
  try {
    while (shouldContinue(path.length - 1, path.at(-1)?.entry?.atUs ?? 0)) {
      if (path.length > maxSteps)
        return ended(`The limit of ${maxSteps.toLocaleString('en')} steps is reached.`);
      const { done, value } = steps.next();
      if (done) return ended('No more events are pending.');
      path.push(value);
    }
  } catch (error) {
    return ended(`The next step fails: ${error instanceof Error ? error.message : String(error)}`);
  }
  return { session: { ...session, path } };
}

function respond(
  current: ExplorerSession,
  narrate: Narrator | undefined,
  step: number,
  atUs?: number,
): ClusterResponse {
  const { session, end } = extendPath(
    current,
    (last) => last < step + framesAhead + lookAheadSteps,
  );
  jumpTo(session, step);
  const times = timesOf(session.path);
  const first = Math.max(0, step - framesBehind);
  const last = Math.min(session.path.length - 1, step + framesAhead);
  const lastVisitedStep = current.path.length - 1;
  return {
    setup: { ...setupOf(session), isNarrated: narrate !== undefined },
    step,
    atUs: Math.min(atUs ?? times[step] ?? 0, times[step + 1] ?? times[step] ?? 0),
    frames: framesBetween(session, times, first, last, narrate),
    messages: flightsBetween(session, times, first, last),
    links: usedLinks(session),
    last: { step: lastVisitedStep, atUs: times[lastVisitedStep] ?? 0 },
    ...(end !== undefined && last === session.path.length - 1 ? { end } : {}),
  };
}

function setupOf({
  system,
  instance,
  scenario,
  settings,
}: ExplorerSession): Omit<Setup, 'isNarrated'> {
  const disabled = String(instance.parameters.disable ?? '').split(',');
  return {
    system: system.name,
    scenario: scenario ?? null,
    seed: settings.seed,
    scenarios: Object.entries<Scenario>(system.scenarios ?? {}).map(([name, { description }]) => ({
      name,
      description,
    })),
    parameters: Object.keys(system.parameters ?? {}).map((name) => {
      const specification = specificationOf(system.parameters[name]);
      return { ...specification, name, value: instance.parameters[name] ?? specification.default };
    }),
    rules: Object.entries<RuleSwitch>(system.rules ?? {}).map(([name, { description }]) => ({
      name,
      description,
      isEnabled: !disabled.includes(name),
    })),
  };
}
