/**
 * One run-to-completion step of a node. A process handles an event, and its effects are executed in order. Events
 * between processes of the node follow in FIFO order. The run ends when nothing is left to do, when a forced write
 * blocks the node, or when the node crashes.
 */

import type { EventObject } from 'xstate';
import { UserError } from '../data/errors.ts';
import { ownField } from '../data/own-field.ts';
import type { Address } from '../machine/effects.ts';
import type { Process } from '../machine/process.ts';
import type { Timer } from '../machine/timers.ts';
import { emitMark, executeEffect } from './effect-execution.ts';
import type { Executed, NodeDefinition, NodeState } from './node.ts';
import { crashedNode, nodeState } from './node.ts';
import type { EmittedMark, NodeDraft } from './node-draft.ts';
import { fireTimer, handleEvent, startProcess } from './process-steps.ts';
import {
  acknowledgeLostWrite,
  completeWrite,
  diskAfterRestart,
  failWrite,
  oldestWrite,
  recordsOf,
} from './storage.ts';

/** What triggers a step of a node. `now` is the node's clock in ms, for processes that read it. */
export type Trigger = { readonly now?: number | undefined } & (
  | { readonly kind: 'start' }
  | { readonly kind: 'restart'; readonly tail: number }
  | {
      readonly kind: 'event';
      readonly process: Address;
      readonly event: EventObject;
      /** A mark to emit first, which records that the environment has started an operation. */
      readonly mark?: EmittedMark;
    }
  | {
      readonly kind: 'fire';
      readonly process: Address;
      readonly timer: Timer;
      readonly waited?: number | undefined;
    }
  /** The result of the oldest forced write: durable, lost although acknowledged, or failed. */
  | { readonly kind: 'write result'; readonly result: 'durable' | 'lost' | 'failed' }
);

/** The result of a node's step. `effects` lists what was done before the step ended or the node crashed. */
export interface NodeRun {
  readonly node: NodeState;
  readonly effects: readonly Executed[];
  /** The number of sends and writes executed. A crash is possible after each. */
  readonly points: number;
}

/**
 * Runs a node until it is idle, is blocked by a forced write, or crashes after `crashAfter` sends and writes (0: before
 * the first). Throws a {@link UserError} if the step ends before reaching that crash point, because a crash after the
 * step is a separate decision.
 */
export function runNode(
  definition: NodeDefinition,
  node: NodeState,
  trigger: Trigger,
  crashAfter: number | undefined,
): NodeRun {
  const draft: NodeDraft = {
    definition,
    now: trigger.now,
    running: node.running,
    ownsRunning: false,
    disk: node.disk,
    effects: [],
    events: [],
    executed: [],
    points: 0,
  };
  const stopsNode = applyTrigger(draft, node, trigger);
  if (stopsNode) rejectLateCrash(draft, crashAfter);
  const outcome = stopsNode ? 'crashed' : runToCompletion(draft, crashAfter);
  const { running, disk, executed: effects, points } = draft;
  if (outcome === 'crashed') return { node: crashedNode(node, disk), effects, points };
  rejectLateCrash(draft, crashAfter);
  const agenda =
    outcome === 'blocked' ? { effects: draft.effects, events: draft.events } : undefined;
  // Return the same object for an unchanged node, so that its cached state key is reused.
  if (running === node.running && disk === node.disk && agenda === node.agenda)
    return { node, effects, points };
  return {
    node: nodeState(true, running, node.operations, disk, agenda, node.inputs),
    effects,
    points,
  };
}

function rejectLateCrash({ definition, points }: NodeDraft, crashAfter: number | undefined): void {
  if (crashAfter !== undefined)
    throw new UserError(
      `${definition.id} performs ${points} sends and writes in this step, so it cannot crash after ${crashAfter} of them; use a separate crash decision`,
      'invalid-machine',
    );
}

/** The input of a process at its first start. */
export function initialInput({ inputs }: NodeState, address: Address, { input }: Process): never {
  return ((inputs && ownField(inputs, address)) ?? input) as never;
}

/** Applies the trigger; true if it stops the node. */
function applyTrigger(draft: NodeDraft, node: NodeState, trigger: Trigger): boolean {
  const { definition } = draft;
  switch (trigger.kind) {
    case 'start':
      for (const { address, process } of definition.processes)
        startProcess(draft, address, initialInput(node, address, process));
      return false;
    case 'restart': {
      draft.disk = diskAfterRestart(node.disk, trigger.tail);
      for (const { address, process } of definition.processes) {
        const records = recordsOf(draft.disk, address) as readonly never[];
        const { recover } = process;
        const input = initialInput(node, address, process);
        startProcess(draft, address, recover === undefined ? input : recover(records, input));
      }
      return false;
    }
    case 'event':
      if (trigger.mark !== undefined) emitMark(draft, trigger.mark);
      handleEvent(draft, trigger.process, trigger.event);
      return false;
    case 'fire':
      fireTimer(draft, trigger.process, trigger.timer, trigger.waited);
      return false;
    case 'write result':
      return handleWriteResult(draft, node, trigger.result);
  }
}

/** Handles the result of a forced write. Returns true if it stops the node. */
function handleWriteResult(
  draft: NodeDraft,
  { agenda }: NodeState,
  result: Extract<Trigger, { readonly kind: 'write result' }>['result'],
): boolean {
  const { process, completion, failure } = oldestWrite(draft.disk);
  if (result === 'failed' && failure === undefined) {
    // Stop the node without running the effects that waited for this write. The record may still have reached the disk;
    // that is decided at the restart.
    draft.executed.push({ type: 'failed', process, stops: true });
    return true;
  }
  if (result === 'failed') {
    draft.disk = failWrite(draft.disk);
    draft.executed.push({ type: 'failed', process });
  } else if (result === 'lost') {
    draft.disk = acknowledgeLostWrite(draft.disk);
    draft.executed.push({ type: 'durable', process, lies: true });
  } else {
    draft.disk = completeWrite(draft.disk);
    draft.executed.push({ type: 'durable', process });
  }
  if (agenda !== undefined) {
    for (const effect of agenda.effects) draft.effects.push(effect);
    for (const event of agenda.events) draft.events.push(event);
  }
  const type = result === 'failed' ? failure : completion;
  if (type !== undefined) draft.events.push({ process, event: { type } });
  return false;
}

/**
 * The limit on events in one step. Without it, a node's processes could exchange events or start each other forever.
 */
const maxEventsPerStep = 10_000;

/** Executes effects, then handles events, until the node is idle, blocked or crashed. */
function runToCompletion(
  draft: NodeDraft,
  crashAfter: number | undefined,
): 'idle' | 'blocked' | 'crashed' {
  // After a write completes, a later forced write may still block the node. The completion event then stays queued.
  if (isBlockedByWrite(draft)) return 'blocked';
  for (let handledCount = 0; ;) {
    const next = draft.effects.shift();
    if (next !== undefined) {
      const { process, effect } = next;
      if (effect.type === 'start' && ++handledCount > maxEventsPerStep)
        throw new UserError(
          `the processes of ${draft.definition.id} start more than ${maxEventsPerStep} instances in one step (last: ${effect.family} ${effect.key}, by ${process}); such starts take no time, so put a delay between them`,
          'invalid-machine',
        );
      if (executeEffect(draft, process, effect, crashAfter)) return 'crashed';
      if (isBlockedByWrite(draft)) return 'blocked';
      continue;
    }
    const event = draft.events.shift();
    if (event === undefined) return 'idle';
    if (++handledCount > maxEventsPerStep)
      throw new UserError(
        `the processes of ${draft.definition.id} send each other more than ${maxEventsPerStep} events in one step (last: ${event.event.type} to ${event.process}); such sends take no time, so put a delay between them`,
        'invalid-machine',
      );
    handleEvent(draft, event.process, event.event);
  }
}

function isBlockedByWrite({ disk }: NodeDraft): boolean {
  return disk.writes.length > 0 && disk.writes.some((write) => write.completion === undefined);
}
