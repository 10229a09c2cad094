/** Tells whether a counterexample is an execution of the declared network, or exists only because the check drops copies. */
import type { RoutedEnvelope } from '../../model/node/node.ts';
import type { Decision } from '../../model/relation/decision.ts';
import { droppedCopies } from '../../model/relation/dropped-copies.ts';
import { ImpossibleDecision } from '../../model/relation/node-step.ts';
import { apply, initialState, isCut } from '../../model/relation/relation.ts';
import type { RunFile } from '../../model/relation/trace.ts';
import { isQueue, laneOf, mayBeLost, sameEnvelope } from '../../model/system/network.ts';
import { nodeAt, type State } from '../../model/system/state.ts';
import type { CheckConfig } from '../config.ts';
import { toRunFile } from '../counterexample.ts';
import { withBudget } from '../search/budget.ts';
import { replayWithin } from '../within-check.ts';

interface Drop {
  /** The index of the decision that has sent the message. */
  readonly at: number;
  readonly envelope: RoutedEnvelope;
  /** The state after that decision. */
  readonly state: State;
}

export const decisionsOf = ({ decisions }: RunFile) => decisions.map(({ decision }) => decision);

/** The copies that the limit drops on this path, although the network could not have lost them. */
export const spuriousDrops = (config: CheckConfig, file: RunFile): readonly Drop[] =>
  [...dropsOn(config, decisionsOf(file), file.header)].filter(
    ({ state, envelope }) => !mayLose(config, state, envelope),
  );

function* dropsOn(
  { instance }: CheckConfig,
  decisions: readonly Decision[],
  { start = 0, copies = Infinity },
): Generator<Drop> {
  let { state } = initialState(instance, { start, copies });
  for (const [at, decision] of decisions.entries()) {
    const step = apply(instance, state, decision, { copies });
    for (const envelope of droppedCopies(instance, state, step))
      yield { at, envelope, state: step.state };
    ({ state } = step);
  }
}

function mayLose(
  { instance: { network }, scope }: CheckConfig,
  state: State,
  envelope: RoutedEnvelope,
): boolean {
  if (scope.loss && mayBeLost(network, envelope)) return true;
  const { source, target } = envelope;
  if (nodeAt(state, target).up && !isCut(state, source, target)) return false;
  if (!isQueue(network) || network.loses === 'any') return true;
  // An outage takes the head of a queue, which is the same as taking its end only if all messages are equal.
  const queue = state.flight[laneOf(network, envelope)]?.[target] ?? [];
  return queue.every((other) => sameEnvelope(other, envelope));
}

/**
 * The counterexample to a safety property, with a limit that drops nothing that the network must deliver. Undefined if
 * it then violates the property no more. A limit of the user is part of the question, and stays.
 */
export function realCounterexample(config: CheckConfig, file: RunFile): RunFile | undefined {
  if (config.declaresCopies || spuriousDrops(config, file).length === 0) return file;
  const { start = 0, property = '', operations, workload } = file.header;
  const applicable = config.applicable.filter(({ name }) => name === property);
  const replayed = replayWithoutLimit({ ...config, applicable }, decisionsOf(file), start);
  if (replayed?.violated === undefined) return undefined;
  const { decisions } = replayed;
  let { copies } = config.scope;
  while (!dropsOn(config, decisions, { start, copies }).next().done) copies++;
  const scope = { ...config.scope, copies };
  const settings = { scope, operations, workload, reduced: false, tickMs: undefined, before: [] };
  return toRunFile(config.instance, property, settings, { path: [decisions], from: start });
}

/**
 * Whether the lasso drops only messages that its cycle resends faster than they are taken. Without a limit it goes
 * round all the same, while they pile up, so no limit suffices.
 */
export function dropsOnlyEndlessResends(config: CheckConfig, file: RunFile): boolean {
  const { start = 0, loopsFrom = Infinity } = file.header;
  const drops = spuriousDrops(config, file);
  const inCycle = drops.filter(({ at }) => at >= loopsFrom);
  const isRepeated = (drop: Drop) =>
    inCycle.some(({ envelope }) => sameEnvelope(envelope, drop.envelope));
  if (!drops.every(isRepeated)) return false;
  const once = decisionsOf(file);
  const twice = [...once, ...once.slice(loopsFrom)];
  const replayed = replayWithoutLimit({ ...config, applicable: [] }, twice, start);
  return replayed?.decisions.length === twice.length;
}

function replayWithoutLimit(config: CheckConfig, decisions: readonly Decision[], start: number) {
  const unlimited = { ...config, scope: { ...config.scope, copies: Infinity } };
  try {
    const replayed = withBudget(undefined, () => replayWithin(unlimited, decisions, start));
    return replayed === undefined || 'exceeds' in replayed ? undefined : replayed;
  } catch (error) {
    // A copy that is no longer dropped can stand in the way of a later delivery.
    if (error instanceof ImpossibleDecision) return undefined;
    throw error;
  }
}
