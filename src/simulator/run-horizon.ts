/** Chooses how long one run lasts, and tells afterwards whether that has cut its scenario. */

import type { HorizonPlan, Scenario } from '../model/situation/scenario.ts';
import type { Cut } from '../model/system/caveats.ts';
import type { AnySystem } from '../model/system/system.ts';
import {
  eventLimitText,
  loadLimitMs,
  planHorizon,
  plannedAfter,
  runThroughScenario,
} from './default-horizon.ts';
import type { Simulation, StateListener } from './events/simulation.ts';
import { extendHorizon } from './horizon.ts';
import type { Continuation, Outcome, RunOptions } from './options.ts';
import { hasEndlessLoop, runPastTimers, runToHorizons } from './run-length.ts';
import { type RunProgress, withProgress } from './run-progress.ts';
import type { RunSettings } from './run-settings.ts';

export class RunHorizon {
  readonly settings: RunSettings;
  /** Whether neither a given horizon nor a loop without an end fixes the length. */
  readonly mayLastLonger: boolean;
  reachedMs: number;
  readonly #plan: HorizonPlan | undefined;
  #isAtLimit = false;
  #isDrained = false;
  #hasOpenRequests = false;
  #omittedLoad: string | undefined;

  constructor(
    system: AnySystem,
    scenario: Scenario | undefined,
    options: RunOptions,
    requested: RunSettings,
    coversScenario: boolean,
  ) {
    const isGiven = options.horizonMs !== undefined;
    const plan = coversScenario && !isGiven ? planHorizon(system, scenario, options) : undefined;
    if (plan === undefined) this.settings = isGiven ? requested : extendHorizon(requested);
    else
      this.settings = {
        ...requested,
        horizonMs: plan.firstMs,
        loadUntilMs: loadLimitMs(plan, requested),
      };
    this.mayLastLonger =
      !isGiven && scenario?.horizonMs === undefined && !hasEndlessLoop(requested);
    this.reachedMs = this.settings.horizonMs;
    this.#plan = plan;
  }

  run(
    simulation: Simulation,
    evaluate: StateListener,
    next?: (simulation: Simulation) => number | undefined,
    onProgress?: (progress: RunProgress) => void,
  ): void {
    const { horizonMs, loadUntilMs } = this.settings;
    const plan = this.#plan;
    const onState = onProgress
      ? withProgress(evaluate, simulation, this.settings, plan, onProgress)
      : evaluate;
    if (simulation.watch !== undefined && this.mayLastLonger) {
      const loadEndMs = Math.max(horizonMs, plan?.loadEndMs ?? 0);
      this.reachedMs = runPastTimers(simulation, simulation.watch, loadEndMs, onState);
    } else if (plan !== undefined) {
      const end = runThroughScenario(simulation, this.settings, plan, onState);
      this.reachedMs = end.horizonMs;
      this.#isAtLimit = end.isAtLimit;
    } else if (next !== undefined)
      this.reachedMs = runToHorizons(simulation, horizonMs, next, onState);
    else simulation.run(horizonMs, onState);
    const { isDrained, driver } = simulation;
    this.#isDrained = isDrained;
    this.#hasOpenRequests = driver !== undefined && simulation.openWork().requests > 0;
    // A run without further events has seen all the load that it allows.
    if (!isDrained) this.#omittedLoad = driver?.endLoops(this.reachedMs);
    else if (loadUntilMs !== Infinity)
      this.#omittedLoad = driver?.endLoops(loadUntilMs ?? horizonMs);
  }

  cut(outcome: Outcome, continuation: Continuation | undefined): Cut | undefined {
    const endsLater = outcome === 'recovered' && continuation?.end === 'finished';
    // A run that has waited for all arrivals lacks only those of users who still wait, and may get their response.
    const hasWholeLoad =
      this.settings.loadUntilMs === Infinity &&
      !this.#isAtLimit &&
      (!this.#hasOpenRequests || outcome === 'blocked' || outcome === 'stuck');
    const { settings, reachedMs: atMs } = this;
    const lacksResponses = endsLater && this.#hasOpenRequests && !hasEndlessLoop(settings);
    const before =
      (hasWholeLoad ? undefined : this.#omittedLoad) ??
      (this.#isDrained ? undefined : plannedAfter(settings, atMs)) ??
      (lacksResponses ? 'the last response' : undefined);
    if (this.#isAtLimit)
      return {
        atMs,
        before: `${before ?? 'its work was done'}, ${eventLimitText}`,
        isRequested: false,
      };
    return before === undefined
      ? undefined
      : { atMs, before, isRequested: !this.#plan?.coversLoad };
  }
}
