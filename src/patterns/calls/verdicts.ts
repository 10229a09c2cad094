/**
 * Turns searches of the call level into the result of a check. The call level has more executions than the real system,
 * so its `holds` carries over, while a counterexample or a witness counts only once it has been replayed.
 */
import {
  type CheckedProperty,
  type CheckResult,
  summarizeSearch,
} from '../../checker/check-contract.ts';
import { type CheckConfig, isSafety } from '../../checker/config.ts';
import { toRunFile } from '../../checker/counterexample.ts';
import type { Growth } from '../../checker/growth.ts';
import type { Witness } from '../../checker/search/paths.ts';
import type { VerdictWithWitness } from '../../checker/search/verdicts.ts';
import type { Property } from '../../model/system/property.ts';
import { describeStep, describeWaits } from './describe.ts';
import { historyPrefix, isApproximate, type PathStep } from './engines/explicit/space.ts';
import { searchAtAnySize } from './engines/symbolic/search.ts';
import { needsCycles } from './engines/zones/deadlines.ts';
import { stallOf } from './engines/zones/stalls.ts';
import { replayPath } from './replay/replay.ts';
import type { CallSearch, SearchedCalls } from './search.ts';
import { fairnessDescription } from './semantics/fairness.ts';

export interface CallCheck extends CallSearch {
  readonly config: CheckConfig;
  /** The limit on equal messages in flight during a replay. */
  readonly copies: number;
}

export type CallResult = Omit<CheckResult, 'calls' | 'skipped' | 'notAsked'> & {
  readonly timeouts: number;
  readonly mayWaitForever: boolean;
  readonly largest?: SearchedCalls['largest'];
};

export function decide(check: CallCheck, properties: readonly Property<unknown>[]): CallResult {
  const verdicts = new Map<string, CheckedProperty>();
  for (let undecided = properties; ; ) {
    const searched = searchAtAnySize(check, undecided);
    const confirmed = searched.result.verdicts.map((verdict) => confirm(check, searched, verdict));
    for (const verdict of confirmed) verdicts.set(verdict.name, verdict);
    const spurious = confirmed.filter(
      ({ kind, reason }) => reason === 'not replayed' && isSafety(kind),
    );
    const isViolated = confirmed.some(({ verdict }) => verdict === 'violated');
    undecided = undecided.filter(({ name }) => !spurious.some((other) => other.name === name));
    // A counterexample that does not replay may have ended the search before the other properties were decided.
    const isCutShort =
      !searched.result.complete && spurious.some(({ kind }) => kind !== 'reachable');
    if (isCutShort && !isViolated && undecided.length > 0) continue;
    return resultOf(
      check,
      searched,
      properties.map(({ name }) => verdicts.get(name) as CheckedProperty),
    );
  }
}

function confirm(
  check: CallCheck,
  searched: SearchedCalls,
  found: VerdictWithWitness<PathStep>,
): CheckedProperty {
  const { witness: path, others = [], livelocks: _, ...verdict } = found;
  if (path === undefined) return verdict;
  const witness = withoutIdling(path);
  // A cycle may be fair only through an idle step with a cached response, which the replay would not test.
  const mayNeedCache = !isSafety(verdict.kind) && (check.model.cachedResponses?.() ?? 0) > 0;
  const isDoubtful = mayNeedCache || witness.path.some(isApproximate);
  const exact = isDoubtful ? exactWitness(check, searched, verdict.name) : undefined;
  let shown = exact ?? (mayNeedCache ? undefined : replayed(check, verdict.name, witness));
  if (searched.symbolic && !isDoubtful)
    shown ??= exactWitness(withoutSets(check), searched, verdict.name);
  if (shown === undefined)
    return {
      ...verdict,
      verdict: 'unknown',
      reason: 'not replayed',
      calls: callsOf(check, witness),
    };
  const isList = check.options.counterexamples > 1 && verdict.verdict === 'violated';
  const more = others.flatMap((other) => replayed(check, verdict.name, other) ?? []);
  const counterexamples = [shown, ...more].map(({ counterexample }) => counterexample);
  // A step that over-approximates can be real too, so a longer path without one is not known to be the shortest.
  const { length, ...replay } = shown;
  const isDetour = length > witness.path.length;
  const foundWithin = { timeouts: searched.timeouts, crashes: check.faults.crashes };
  return {
    ...verdict,
    ...replay,
    ...(isDetour && verdict.verdict === 'violated' && { foundWithin }),
    ...(isList && { counterexamples }),
  };
}

/** Sets give any path, so the shortest one may replay where theirs does not. */
const withoutSets = (check: CallCheck): CallCheck => ({ ...check, maxWork: 0 });

/** The shortest path may rely on an over-approximation although a longer one does not. */
function exactWitness(
  check: CallCheck,
  searched: SearchedCalls,
  name: string,
): (ReturnType<typeof replayed> & { readonly symbolic?: true }) | undefined {
  const { timeouts } = searched;
  const property = check.model.properties.filter((candidate) => candidate.name === name);
  // Fewer steps make more goals impossible, so only the other kinds of properties gain from this search.
  if (property[0]?.kind === 'alwaysPossible') return undefined;
  const exact = searchAtAnySize(
    { ...check, faults: { ...check.faults, timeouts } },
    property,
    true,
  );
  const witness = exact.result.verdicts[0]?.witness;
  const shown = witness && replayed(check, name, withoutIdling(witness));
  if (witness && shown === undefined && exact.symbolic)
    return exactWitness(withoutSets(check), searched, name);
  return shown && { ...shown, ...(exact.symbolic && { symbolic: exact.symbolic }) };
}

/** Leaves out the steps of a cycle that are there only for fairness, such as those of a worker that finds no work. */
function withoutIdling(witness: Witness<PathStep>): Witness<PathStep> {
  const { path, loopsFrom = path.length } = witness;
  return { ...witness, path: path.filter(({ isIdle }, at) => at < loopsFrom || !isIdle) };
}

function replayed(check: CallCheck, name: string, witness: Witness<PathStep>) {
  const { config, model, copies } = check;
  const { instance } = config;
  const scope = { ...config.scope, copies };
  const own = model.properties.find((candidate) => candidate.name === name) as Property;
  // The replay evaluates only a property that a finite execution decides.
  const property = isSafety(own.kind)
    ? (instance.properties.find((candidate) => candidate.name === name) as Property)
    : own;
  const replay = replayPath({ instance, scope, model }, property, witness.path, witness.loopsFrom);
  if (replay === undefined) return undefined;
  // Keys and logs grow at the message level, so only a lasso that stands still is a lasso there too.
  const standsStill = witness.loopsFrom === witness.path.length;
  const hasCycle = witness.loopsFrom !== undefined && !standsStill;
  const { times, repeatsFrom } = replay;
  const settings = {
    scope,
    reduced: false,
    tickMs: undefined,
    before: [],
    times,
    ...(hasCycle && { repeatsFrom }),
  };
  const path = { path: [replay.decisions], from: 0, ...(standsStill && { loopsFrom: 1 }) };
  const counterexample = toRunFile(instance, name, settings, path);
  // A replay that has left the path has no length in calls.
  return replay.isFaithful
    ? { counterexample, length: witness.path.length, calls: callsOf(check, witness) }
    : { counterexample, length: Infinity };
}

function callsOf(
  { model, faults }: CallCheck,
  { path, loopsFrom }: Witness<PathStep>,
): NonNullable<CheckedProperty['calls']> {
  const steps = path.map(
    (step) => describeStep(step) + (step.isRepeated ? ', and so on while time passes' : ''),
  );
  const timesMs = path.flatMap(({ atMs }) => atMs ?? []);
  // A cycle takes the sleeps of idle workers in any order, and by fairness it does not depend on a timer that is early.
  const stall = faults.durations ? undefined : stallOf(model, path.slice(0, loopsFrom));
  const times = { ...(timesMs.length > 0 && { timesMs }), ...(stall && { stall }) };
  if (loopsFrom === undefined) return { steps, ...times };
  return {
    steps: [...steps, ...describeWaits(model.callers, path, loopsFrom)],
    loopsFrom,
    ...times,
  };
}

function resultOf(
  { config, options }: CallCheck,
  { result, timeouts, growth, largest, mayWaitForever, assumptions, symbolic }: SearchedCalls,
  properties: readonly CheckedProperty[],
): CallResult {
  const { instance, timing, scope, applicable } = config;
  const hasLiveness = applicable.some(
    (property) => needsCycles(property) && properties.some(({ name }) => name === property.name),
  );
  return {
    system: instance.system.name,
    parameters: instance.parameters,
    timing,
    scope,
    ...summarizeSearch({ ...result, verdicts: properties }),
    ...(properties.length === 0 && { verdict: 'unknown' }),
    merged: false,
    reduced: false,
    order: options.order,
    properties,
    timeouts,
    mayWaitForever,
    largest,
    assumptions,
    ...(symbolic && { symbolic }),
    ...(options.safetyOnly === true && { safetyOnly: true }),
    ...(growth !== undefined && describeGrowth(growth)),
    ...(hasLiveness && { fairness: fairnessDescription }),
  };
}

function describeGrowth(growth: Growth): Pick<CheckResult, 'growth' | 'remarks'> {
  const [, caller] = growth.value.split(historyPrefix);
  if (caller === undefined) return { growth };
  const message = `${caller} has taken ${growth.to} steps, and a loop inside one body never returns to a known state. Wait with block() instead of polling, limit the loop, or make its body a worker.`;
  return { remarks: [{ kind: 'call-level', processes: [], message }] };
}
