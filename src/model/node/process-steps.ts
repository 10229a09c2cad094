/** Steps the processes of a node, and queues the effects of each step. */

import type { EventObject } from 'xstate';
import { mergeFields } from '../data/merge-fields.ts';
import { withClock } from '../machine/clock.ts';
import type { Address } from '../machine/effects.ts';
import type { LocalStep } from '../machine/local-step.ts';
import type { Timer } from '../machine/timers.ts';
import type { RunningProcess } from './node.ts';
import { definitionOf, findProcess, indexOfProcess, placeOfInstance } from './node.ts';
import type { NodeDraft } from './node-draft.ts';

/** A process of the node handles an event. If the process has ended meanwhile, the event is ignored. */
export function handleEvent(draft: NodeDraft, address: Address, event: EventObject): void {
  const running = findProcess(draft, address);
  if (running === undefined) return;
  const { stepper, process } = definitionOf(draft.definition, address);
  const timedEvent = withClock(process, running.state.snapshot, event, draft.now);
  applyStep(draft, running, timedEvent, stepper.step(running.state, timedEvent));
}

/** Fires an armed timer. `waitedMs` is the time since it was armed, in ms. */
export function fireTimer(
  draft: NodeDraft,
  address: Address,
  timer: Timer,
  waitedMs: number | undefined,
): void {
  const running = findProcess(draft, address);
  if (running === undefined) throw new Error(`invariant broken: ${address} is not running`);
  const { stepper, process } = definitionOf(draft.definition, address);
  const copy =
    process.clock === true ? mergeFields(timer.event, { waited: waitedMs }) : { ...timer.event };
  const event = withClock(process, running.state.snapshot, copy, draft.now);
  applyStep(draft, running, event, stepper.fire(running.state, timer, event));
}

export function startProcess(
  draft: NodeDraft,
  address: Address,
  input: unknown,
  parent?: Address,
): void {
  const { stepper } = definitionOf(draft.definition, address);
  const step = stepper.start(input, draft.now);
  const running: RunningProcess =
    parent === undefined ? { address, state: step.state } : { address, state: step.state, parent };
  // Declared processes come first, in their order. Instances follow, sorted by address: the order in which they
  // were started must not matter.
  const position =
    parent === undefined ? draft.running.length : placeOfInstance(draft.running, address);
  draft.running = draft.running.toSpliced(position, 0, running);
  draft.ownsRunning = true;
  recordStep(draft, running, { type: 'xstate.init' }, step, undefined);
}

function applyStep(
  draft: NodeDraft,
  running: RunningProcess,
  event: EventObject,
  step: LocalStep,
): void {
  const { address, parent, state: before } = running;
  const { state } = step;
  let next = running;
  if (state.snapshot !== before.snapshot || state.timers !== before.timers) {
    next = parent === undefined ? { address, state } : { address, state, parent };
    ownRunning(draft)[indexOfProcess(draft.running, address)] = next;
  }
  recordStep(draft, next, event, step, before.snapshot.value);
}

function recordStep(
  draft: NodeDraft,
  running: RunningProcess,
  event: EventObject,
  step: LocalStep,
  before: RunningProcess['state']['snapshot']['value'] | undefined,
): void {
  const { address, state } = running;
  const { passed } = step;
  const after = state.snapshot.value;
  draft.executed.push(
    passed === undefined
      ? { type: 'step', process: address, event, before, after }
      : { type: 'step', process: address, event, before, after, passed },
  );
  for (const timer of step.cancelled)
    draft.executed.push({ type: 'cancel', process: address, timer });
  for (const timer of step.armed) draft.executed.push({ type: 'arm', process: address, timer });
  for (const effect of step.effects) draft.effects.push({ process: address, effect });
  if (state.snapshot.status === 'done') finishInstance(draft, running);
}

/** Removes an instance that reached its final state, and sends its output to the process that started it. */
function finishInstance(draft: NodeDraft, { address, state, parent }: RunningProcess): void {
  if (parent === undefined) return;
  const family = definitionOf(draft.definition, address);
  removeInstance(draft, address);
  const key = address.slice(family.address.length + 1);
  const { output } = state.snapshot;
  const event = { type: 'FINISHED', family: family.name, key, output, from: address };
  draft.events.push({ process: parent, event });
}

export function removeInstance(draft: NodeDraft, address: Address): void {
  const at = indexOfProcess(draft.running, address);
  if (at >= 0) ownRunning(draft).splice(at, 1);
}

function ownRunning(draft: NodeDraft): RunningProcess[] {
  if (!draft.ownsRunning) draft.running = draft.running.slice();
  draft.ownsRunning = true;
  return draft.running as RunningProcess[];
}
