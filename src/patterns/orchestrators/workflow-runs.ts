/** The engine's operations on one workflow, from its start to its response. `engine.ts` decides when they run. */
import { mergeFields } from '../../model/data/merge-fields.ts';
import { type Received, send, start } from '../../model/machine/effects.ts';
import { responseOf } from '../composition/dispatcher.ts';
import { instanceName, type Outcome } from '../composition/flow.ts';
import type { Call } from '../services/messages.ts';
import { entriesOf, rowOf, type Table, withRow } from '../services/table.ts';
import type { Logged, PendingWrite, Transaction } from './event-log.ts';
import {
  type FlowAt,
  flowKey,
  flowOf,
  type LoggedEvent,
  type Step,
  withFlow,
  withRecord,
} from './log.ts';
import { isReplaying, nextMove, waitsForInserted } from './replay.ts';
import { byDeadline, type EngineSetup, notifyStep, startStep, stepInstance } from './steps.ts';

/** Workflows in the order of their keys, so that equal tables give equal lists. */
export const sortedByKey = (flows: Table<FlowAt>) =>
  entriesOf(flows).toSorted(([one], [other]) => (one < other ? -1 : 1));

export function workflowRuns(setup: EngineSetup, transaction: Transaction) {
  const { catalog } = setup;
  const get = (flow: string | undefined): FlowAt | undefined =>
    flow === undefined ? undefined : rowOf(transaction.context.flows, flow);
  const update = (flow: string, change: (at: FlowAt) => Partial<FlowAt>): void =>
    transaction.assign({ flows: withFlow(transaction.context.flows, flow, change) });
  const ownerOf = (step: string): string | undefined => flowOf(transaction.context.flows, step);
  const familyOf = ({ workflow }: FlowAt): string =>
    catalog.familyOf(workflow, transaction.context.release);
  const addressOf = (at: FlowAt): string => `${familyOf(at)}/${instanceName(at.key)}`;
  const isChild = (at: FlowAt): boolean => setup.isOwnStep(at.from);

  function accept({ service: workflow, key, from, input = null }: Received<Call>): void {
    const started = { workflow, key, from, input, ...transaction.timestamp };
    const flow = flowKey(workflow, key);
    const at: FlowAt = mergeFields(started, { unheard: [], held: [] });
    transaction.assign({ flows: withRow(transaction.context.flows, flow, at) });
    transaction.force({ record: 'started', flow, started }, { flow });
  }

  function launch(at: FlowAt): void {
    const input = { key: flowKey(at.workflow, at.key), data: at.input };
    transaction.emit(start(familyOf(at), instanceName(at.key), input));
  }

  function deliver(at: FlowAt, event: LoggedEvent, requester: string | undefined): void {
    const { atMs: _, release: __, ...message } = event;
    transaction.emit(send(requester ?? addressOf(at), message));
  }

  /** Defers the step during a replay, because its result may already be in the log. */
  function hold(step: Step): void {
    update(ownerOf(step.key) ?? '', ({ held, atMs, children }) => {
      const isTimer = step.law !== undefined && atMs !== undefined;
      return {
        held: [...held, isTimer ? { ...step, startedAtMs: atMs } : step],
        ...(children !== undefined && { children: children.filter((key) => key !== step.key) }),
      };
    });
  }

  function request(step: Step): void {
    const at = get(ownerOf(step.key));
    startStep(setup, transaction, at, step, at?.mayRepeat === true);
  }

  function holdForReplay(step: Step): void {
    hold(step);
    transaction.toReplay.add(ownerOf(step.key) as string);
  }

  function abandon(key: string, isRecovering: boolean): void {
    const flow = ownerOf(key) ?? '';
    const held = get(flow)?.held.find((step) => step.key === key);
    if (held === undefined ? !isRecovering : held.isStarted)
      notifyStep(setup, transaction, key, { type: 'TAKE_BACK' });
    if (held === undefined) return;
    const cancelled: Step = { ...held, isTakenBack: true };
    update(flow, (at) => ({ held: at.held.map((step) => (step === held ? cancelled : step)) }));
  }

  /** Applies a record that has become durable. */
  function apply(logged: Logged, isRecovering: boolean): void {
    const write = transaction.takeDurable(logged);
    if (write === undefined) return;
    const { flow, heard, kind, isAct } = write;
    if (isAct || flow === undefined) transaction.acknowledge();
    const at = get(flow);
    if (flow === undefined || at === undefined || kind === 'timer') return;
    if (kind === 'decided') respond(at, at.outcome as Outcome);
    else if (heard === undefined) launch(at);
    else if (at.outcome === undefined) receive(flow, at, write, isRecovering);
  }

  function receive(flow: string, at: FlowAt, write: PendingWrite, isRecovering: boolean): void {
    const { heard, by } = write as PendingWrite & { readonly heard: LoggedEvent };
    // A replicated log can commit several events at once. Workflows with a forEach get them one at a time, as in a
    // replay, so that the second event cannot overtake the effects of the first on the items.
    const isSerial = transaction.context.epoch !== undefined && catalog.hasItems(at.workflow);
    if (!isRecovering && !isSerial && !isReplaying(at)) return deliver(at, heard, by);
    const { key } = heard;
    const isHeld = key === undefined || by === undefined || at.held.some((one) => one.key === key);
    const held = isHeld ? at.held : [...at.held, { key, by, isStarted: true as const }];
    update(flow, ({ unheard }) => ({ unheard: [...unheard, heard], held }));
    if (!isRecovering) transaction.toReplay.add(flow);
  }

  /** Delivers the next logged event to the workflow. Returns false if there is none that it can receive now. */
  function replayNext(flow: string, at: FlowAt): boolean {
    const move = nextMove(at, transaction.context.release, catalog);
    if (!('deliver' in move)) return false;
    const event = at.unheard[move.deliver] as LoggedEvent;
    const step = at.held.find(({ key }) => key === event.key);
    deliver(at, event, step?.by);
    update(flow, ({ unheard, held }) => ({
      unheard: unheard.toSpliced(move.deliver, 1),
      held: held.filter((one) => one !== step),
      ...(event.atMs !== undefined && { atMs: event.atMs }),
    }));
    return true;
  }

  /** Starts the steps that the log has no result for, under the keys that they may have had before a crash. */
  function resume(flows: readonly (readonly [string, FlowAt])[], isRecovering: boolean): void {
    const steps = flows.flatMap(([flow, at]) => {
      const move = nextMove(at, transaction.context.release, catalog);
      const due = 'start' in move ? move.start.filter(({ isStarted }) => !isStarted) : [];
      const started = (step: Step): Step =>
        due.includes(step) ? { ...step, isStarted: true } : step;
      if (!waitsForInserted(at, transaction.context.release, catalog)) cancelChildren(flow, at);
      if (at.held.length > 0)
        update(flow, (now) => ({
          held: isReplaying({ ...now, held: [] }) ? at.held.map(started) : [],
        }));
      return due.map((step) => ({ at, step }));
    });
    for (const { at, step } of byDeadline(steps))
      startStep(setup, transaction, at, step, isRecovering || at.mayRepeat === true);
  }

  /**
   * Cancels the child workflows that are left over after a new release took another path, since no step will await or
   * cancel them.
   */
  function cancelChildren(flow: string, { children = [] }: FlowAt): void {
    if (children.length === 0) return;
    update(flow, () => ({ children: [] }));
    for (const [child, at] of sortedByKey(transaction.context.flows))
      if (isChild(at) && children.includes(at.key))
        transaction.forceEvent(child, { type: 'CANCEL' });
  }

  function finish(flow: string, outcome: Outcome): void {
    const at = get(flow);
    if (at === undefined) return;
    // Cancel the held steps, since requests that they sent before a crash may still be in progress.
    for (const step of at.held.filter(({ isStarted }) => !isStarted))
      startStep(setup, transaction, at, { ...step, isTakenBack: true }, false);
    cancelChildren(flow, at);
    // With one release, a replay reproduces the outcome. Another release might not, so the outcome is then logged
    // before the response.
    if (!catalog.isVersioned(at.workflow)) return respond(at, outcome);
    update(flow, () => ({ outcome, held: [], unheard: [] }));
    transaction.force({ record: 'decided', flow, outcome }, { flow, kind: 'decided' });
  }

  function respond(at: FlowAt, outcome: Outcome): void {
    const record = { record: 'ended', flow: flowKey(at.workflow, at.key), outcome } as const;
    transaction.note(record);
    transaction.assign(withRecord(transaction.context, record));
    // If the caller itself cancelled the workflow, it expects no response.
    if (outcome.status === 'cancelled' && !at.isStopped) return;
    const { epoch } = transaction.context;
    const caller = isChild(at) ? `step/${stepInstance(at.key, epoch)}` : at.from;
    transaction.emit(send(caller, responseOf(at.key, outcome)));
  }

  /**
   * Whether this is a child workflow that its parent no longer needs. A crash can come between the parent's decision
   * and the cancellation of its child.
   */
  function isOrphan(at: FlowAt): boolean {
    if (!isChild(at) || at.unheard.some(({ key }) => key === undefined)) return false;
    const parent = get(ownerOf(at.key));
    if (parent === undefined || parent.outcome !== undefined) return true;
    return parent.unheard.some(({ key }) => key === at.key);
  }

  /** Restarts the workflows that the log shows as unfinished. */
  function restart(): void {
    const flows = sortedByKey(transaction.context.flows);
    const orphans = flows.filter(([, at]) => at.outcome === undefined && isOrphan(at));
    for (const [flow, at] of flows) {
      if (at.outcome !== undefined) respond(at, at.outcome);
      else launch(at);
      // If the release inserted a step, a step that was in progress at the crash may be requested again long after
      // recovery.
      if (catalog.isVersioned(at.workflow) && transaction.context.release > 1)
        update(flow, () => ({ mayRepeat: true, children: [] }));
    }
    for (const [, child] of flows.filter(([, at]) => isChild(at)))
      update(ownerOf(child.key) ?? '', ({ children }) =>
        children === undefined ? {} : { children: [...children, child.key] },
      );
    for (const [flow] of orphans) transaction.forceEvent(flow, { type: 'CANCEL' });
  }

  return {
    accept,
    addressOf,
    apply,
    finish,
    giveUp: abandon,
    hold,
    holdForReplay,
    replayNext,
    request,
    restart,
    resume,
  };
}
