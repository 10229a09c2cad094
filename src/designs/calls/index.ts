/** The search of a design, on the call level of `patterns/calls`. docs/call-level.md describes it for users. */
import { validateCheckOptions } from '../../checker/check.ts';
import type { CheckOptions, CheckResult, ValidatedOptions } from '../../checker/check-contract.ts';
import type { Search } from '../../checker/own-search.ts';
import type { HasCallReader } from '../../model/calls/reader.ts';
import type { AnySystem } from '../../model/system/system.ts';
import { reportOf, runSearches } from '../../patterns/calls/plan/run.ts';
import { verdictOf, withFindingsBeyondBounds } from '../../patterns/calls/plan/verdict.ts';
import {
  asksForMessages,
  type CallOutcome,
  orchestratorAssumption,
  outcomeOf,
  published,
  withoutCallLevel,
} from '../../patterns/calls/setup.ts';
import type { Design } from '../design.ts';
import { type DesignOrigin, recoverDesign } from '../origin.ts';
import { designReaderOf } from '../trace/trace.ts';
import { crossChecked } from './cross-check.ts';
import { withDurationsStated, withoutDurations } from './durations.ts';
import { endStates, type HasEndStates } from './end-states.ts';
import { checkMessages } from './message-level.ts';
import { prepareCheck } from './prepare.ts';

/** The search that `original`, the message level of the design, carries. */
export function searchOfDesign(
  design: Design,
  original: AnySystem,
): Search & DesignOrigin & HasEndStates & HasCallReader {
  // The properties are copied, so that a later change of the system's own does not pass for the design's.
  return {
    design,
    original: { ...original, properties: original.properties.map((one) => ({ ...one })) },
    run: checkLevels,
    endStates,
    readerOf: designReaderOf,
  };
}

function checkLevels(system: AnySystem, options: CheckOptions): CheckResult {
  const calls = checkCalls(system, options);
  if (calls === undefined) return checkMessages(system, options);
  if ('result' in calls) return calls.result;
  // The message level has no bound on timeouts or durations, so it covers every one.
  const { timeouts: _, ...scope } = withoutDurations(options.scope);
  return withoutCallLevel(checkMessages(system, { ...options, scope }), calls.whyNot);
}

/** Checks a design at the call level alone. Undefined if the system has none, or the options ask for the message level. */
export function checkCalls(system: AnySystem, options: CheckOptions): CallOutcome | undefined {
  const design = asksForMessages(options) ? undefined : recoverDesign(system);
  if (design === undefined || 'whyNot' in design) return design;
  return outcomeOf(() => checkDesign(system, design, validateCheckOptions(options)));
}

const callAssumption =
  'call level: each operation is atomic and durable, and a crashed process restarts';

function checkDesign(system: AnySystem, design: Design, options: ValidatedOptions): CheckResult {
  const { request: goal, coverage, graph, hasWorkflows } = prepareCheck(system, design, options);
  const { model, faults, config } = goal;
  const [{ durations }, { parameters }] = [faults, config.instance];
  const attempts = runSearches(goal);
  const decided = { ...verdictOf(goal, attempts), searches: attempts.map(reportOf) };
  const assumption = hasWorkflows ? orchestratorAssumption : callAssumption;
  const ofComponents = model.services.flatMap(({ id, assumptions = [] }) =>
    Array.from(assumptions, (text) => `${id}: ${text}`).sort(),
  );
  const assumptions = [...(decided.assumptions ?? []), ...ofComponents];
  const callGraph = graph.edges();
  const untimed = published({ ...decided, assumptions, callGraph }, config, true, assumption);
  const result = coverage.annotate(durations ? withDurationsStated(untimed, durations) : untimed);
  if (result.verdict !== 'holds' || options.randomWalks !== true) return result;
  const tested = crossChecked(
    config.instance,
    design.build(parameters),
    result,
    options.onProgress,
  );
  if (tested.verdict !== 'holds') return tested;
  // These searches come last, since coverage and the call graph describe only what is within the bounds.
  const all = runSearches({ ...goal, looksBeyondBounds: true }, attempts);
  return { ...withFindingsBeyondBounds(tested, goal, all), searches: all.map(reportOf) };
}
