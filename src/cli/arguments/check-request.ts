/** A check request as plain data, so that it can be sent to a worker thread, and its result. */

import {
  checkInStages,
  checkSmaller,
  type StagedResult,
  type StageResult,
} from '../../checker/stages/staged-check.ts';
import {
  type CheckOptions,
  type CheckResult,
  check,
  exportPromela,
  type Order,
  type Progress,
  type PromelaModel,
  type Store,
  type Timing,
} from '../../index.ts';
import { openSavedCheck } from './saved-check.ts';
import { stagesOf } from './stages.ts';
import { asUserError, type NamedSystem, namedSystem } from './system-argument.ts';

export interface CheckRequest {
  /** For a workflow file: the compensation of each task. */
  readonly undo: Readonly<Record<string, string>> | undefined;
  /** A built-in name, or a path relative to `cwd`. */
  readonly typed: string;
  readonly cwd: string;
  readonly parameters: Readonly<Record<string, unknown>>;
  /** Overrides: the client operations, the start state, and the properties to check. */
  readonly overrides: Pick<
    CheckOptions,
    'operations' | 'workload' | 'after' | 'properties' | 'safetyOnly'
  >;
  readonly timing: Timing | undefined;
  readonly scope: Readonly<Record<string, unknown>>;
  readonly maxStates: number | undefined;
  readonly maxSeconds: number | undefined;
  readonly counterexamples: number | undefined;
  readonly store: Store;
  readonly order: Order;
  /** Whether symmetry reduction is on. */
  readonly symmetry: boolean;
  readonly exactKeyOrder?: boolean;
  /** Whether the user gave no search option. Only then may the check run in stages of increasing bounds. */
  readonly isDefault?: boolean;
  /** The number of threads for a long search. Default: one per core, up to a limit. */
  readonly workers: number | undefined;
  /** The checkpoint file: an unfinished check is saved to it and resumed from it. */
  readonly save: string | undefined;
  /** Whether Spin will check the same model. If so, the search visits every state and exports the model. */
  readonly isToBeConfirmed: boolean;
}

/** The reason why a check ended before every state was visited, other than a violation. */
type StopReason = 'interrupt' | 'seconds' | 'memory';

/** The result for another default configuration of the system. */
export interface ConfigurationResult {
  /** The parameters that differ from the first configuration. */
  readonly parameters: CheckResult['parameters'];
  readonly verdict: CheckResult['verdict'];
  readonly distinct: number;
}

export interface CheckResponse extends Partial<StagedResult> {
  readonly result: CheckResult;
  readonly seconds: number;
  readonly stop: StopReason | undefined;
  /** Whether a checkpoint was saved, so that the check can be resumed. */
  readonly isSaved?: boolean;
  /** The Promela model for Spin, if one was requested and every state was visited. */
  readonly model?: PromelaModel;
  readonly alsoChecked?: readonly ConfigurationResult[];
}

/** Called regularly during the search; true ends the check. */
type StopCallback = (progress: Progress) => boolean;

interface CheckContext {
  readonly named?: NamedSystem;
  readonly threads?: number;
  readonly onStage?: (stage: StageResult) => void;
}

/** Runs the check in this thread, with helper threads. Loads the system by name unless the caller passes it. */
export async function executeCheck(
  request: CheckRequest,
  shouldStop: StopCallback,
  { named: loaded, threads = 1, onStage = () => {} }: CheckContext = {},
): Promise<CheckResponse> {
  const { typed, cwd, parameters, timing, scope, maxStates, maxSeconds, counterexamples } = request;
  const { store, order, symmetry, exactKeyOrder = false } = request;
  const subject = loaded ?? (await namedSystem(typed, cwd, request.undo));
  const saved =
    request.save === undefined ? undefined : await openSavedCheck(request.save, request, subject);
  const startedAt = performance.now();
  const seconds = (): number => Math.round(performance.now() - startedAt) / 1000;
  let stop: StopReason | undefined;
  const options = {
    ...request.overrides,
    parameters,
    scope,
    ...(timing === undefined ? {} : { timing }),
    ...(maxStates === undefined ? {} : { maxStates }),
    pulse: (progress: Progress) => {
      if (shouldStop(progress)) stop = 'interrupt';
      else if (maxSeconds !== undefined && seconds() >= maxSeconds) stop = 'seconds';
      return stop === undefined;
    },
  };
  const stagedOptions = { pulse: options.pulse, threads, onStage };
  const { system } = subject;
  try {
    const stages = request.isDefault === true ? await stagesOf(subject) : undefined;
    if (stages !== undefined && system.kind === 'system')
      return { ...checkInStages(system, stages, stagedOptions), seconds: seconds(), stop };
    // The state count is compared with Spin's, so the search must visit every state.
    const unreduced = request.isToBeConfirmed ? { reduce: false, stopAtViolation: false } : {};
    const checked = check(subject.system, {
      ...options,
      ...unreduced,
      store,
      order,
      symmetry,
      exactKeyOrder,
      randomWalks: true,
      stopAtGrowth: maxStates === undefined && maxSeconds === undefined && saved === undefined,
      threads,
      ...(counterexamples === undefined ? {} : { counterexamples }),
      ...(saved === undefined ? {} : { keeping: saved.keeping }),
    });
    // A system without properties must not give exit code 0.
    const result: CheckResult =
      checked.properties.length === 0 ? { ...checked, verdict: 'unknown' } : checked;
    const isTooLarge = result.verdict === 'unknown' && !result.complete && stop === undefined;
    if (request.isDefault === true && isTooLarge && system.kind === 'system')
      return { ...checkSmaller(system, result, stagedOptions), seconds: seconds(), stop };
    const response = { result, seconds: seconds(), stop, isSaved: saved?.finish(result) === true };
    if (!request.isToBeConfirmed || !result.complete) return response;
    // On a lossless network, the check may have raised the limit on equal messages above the requested one.
    const scopeOverride = result.scope && { scope: { ...scope, copies: result.scope.copies } };
    const model = exportPromela(subject.system, {
      ...options,
      ...scopeOverride,
      exactKeyOrder: result.keyOrder === 'exact',
    });
    return model === undefined ? response : { ...response, model };
  } catch (error) {
    throw asUserError(subject, error);
  }
}
