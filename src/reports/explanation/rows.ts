/** Groups the selected steps into rows, each with a sentence and what it changed. */
import type { NodeId } from '../../model/machine/effects.ts';
import { nodeOfDecision } from '../../model/relation/causality.ts';
import type { Path } from '../../model/relation/path.ts';
import type { TraceEntry } from '../../model/relation/trace.ts';
import { actOf } from '../story/acts.ts';
import { type Act, mergeActors, mergeSenders } from '../story/joining.ts';
import { actSentence } from '../story/sentences.ts';
import { isFault } from '../story/story.ts';
import { timersAndDisks } from '../story/timers-and-disks.ts';
import {
  asCall,
  byNode,
  callFormat,
  componentFormat,
  componentNodes,
  envelopesOf,
  isCancellation,
  isRequest,
  isResponse,
  outwardEffects,
} from './calls.ts';

/** One or more steps that one sentence describes. */
interface Row {
  readonly steps: readonly number[];
  readonly sentence: string;
}

/** Describes a step, and can leave out a part of it. */
export type Teller = (entry: TraceEntry, describe: (entry: TraceEntry) => Act, step: number) => Act;

interface Draft {
  readonly steps: number[];
  readonly node: NodeId | undefined;
  /** The first step, with the effects of all steps. */
  entry: TraceEntry;
  act: Act;
}

/** The rows of the selected steps. No row spans the start of a lasso's cycle, `loopsFrom`. */
export function rowsOf(
  { start, trace }: Path,
  steps: readonly number[],
  loopsFrom = 0,
  tell: Teller = (entry, describe) => describe(entry),
): readonly Row[] {
  const components = componentNodes({ start, trace });
  const crashing = new Set(
    trace
      .filter(isFault)
      .flatMap(({ decision }) =>
        decision.type === 'deliver' && decision.crashAfter === undefined
          ? []
          : (nodeOfDecision(decision) ?? []),
      ),
  );
  const tracker = timersAndDisks(start);
  const selected = new Set(steps);
  const [prefix, cycle]: [Draft[], Draft[]] = [[], []];
  for (const [step, entry] of trace.entries()) {
    if (selected.has(step)) {
      const node = nodeOfDecision(entry.decision);
      const isComponent = node !== undefined && components.has(node);
      const effects = isComponent
        ? outwardEffects(entry.effects, crashing.has(node))
        : entry.effects;
      const format =
        isComponent && entry.decision.type !== 'restart' ? componentFormat : callFormat;
      const drafts = step < loopsFrom ? prefix : cycle;
      const earlier = takeContinued(drafts, entry, node, isComponent);
      const act = byNode(
        tell({ ...entry, effects }, (told) => actOf(told, tracker, format), step),
        components,
      );
      drafts.push(
        earlier === undefined
          ? { steps: [step], node, entry, act }
          : {
              steps: [...earlier.steps, step],
              node,
              entry: { ...earlier.entry, effects: [...earlier.entry.effects, ...entry.effects] },
              act: continued(earlier.act, act),
            },
      );
    }
    tracker.note(entry);
  }
  return [prefix, cycle]
    .flatMap((drafts) => mergeAlike(foldCalls(drafts)))
    .map((draft) => ({ steps: draft.steps, sentence: actSentence(draft.act) }));
}

/**
 * Removes and returns the row that this step merely completes: the one whose write it makes durable, or whose call a
 * service works on. That row must have sent nothing, so that it can move down past the rows of other nodes.
 */
function takeContinued(
  drafts: Draft[],
  entry: TraceEntry,
  node: NodeId | undefined,
  isComponent: boolean,
): Draft | undefined {
  const index = drafts.findLastIndex((draft) => draft.node === node);
  const earlier = drafts[index];
  if (
    earlier === undefined ||
    isFault(entry) ||
    drafts.slice(index).some((draft) => isFault(draft.entry))
  )
    return undefined;
  const { decision, effects } = earlier.entry;
  if (envelopesOf(effects).some(({ message }) => !isCancellation(message))) return undefined;
  const next = entry.decision;
  const isContinued =
    next.type === 'durable'
      ? effects.some(
          (effect) =>
            effect.type === 'replace' ||
            (effect.type === 'write' && effect.durability === 'forced'),
        )
      : isComponent &&
        decision.type === 'deliver' &&
        isRequest(decision.message) &&
        (next.type === 'fire' || next.type === 'choose') &&
        effects.some((effect) => effect.type === 'start' && effect.process === next.process);
  return isContinued ? drafts.splice(index, 1)[0] : undefined;
}

function continued(first: Act, { actors: [process = ''], change, actions }: Act): Act {
  const isSameActor =
    process === first.actors[0] && first.actions.every(({ kind }) => kind !== 'follow');
  const hasMoved = change !== undefined && change.before !== change.after;
  const step =
    hasMoved || (change !== undefined && !isSameActor)
      ? [{ kind: 'follow', process, change } as const]
      : [];
  return { ...first, actions: [...first.actions, ...step, ...actions] };
}

/** Where a request or a response arrives in the row after the one that sent it, tells of it only once. */
function foldCalls(drafts: readonly Draft[]): readonly Draft[] {
  const folded: Draft[] = [];
  for (const draft of drafts) {
    const previous = folded.at(-1);
    const { decision, effects } = draft.entry;
    const isPlainDelivery = decision.type === 'deliver' && !isFault(draft.entry);
    const label = isPlainDelivery ? callFormat.message(decision.message) : undefined;
    const isSent =
      previous !== undefined &&
      !isFault(previous.entry) &&
      envelopesOf(previous.entry.effects).some(
        ({ message }) => callFormat.message(message) === label,
      );
    if (isSent && isPlainDelivery && isRequest(decision.message)) {
      const actions = previous.act.actions.filter(
        (action) => action.kind !== 'send' || action.message !== label,
      );
      previous.act = { ...previous.act, actions };
      draft.act = asCall(draft.act, { request: decision, effects });
      if (isSilent(previous.act)) draft.steps.unshift(...(folded.pop() as Draft).steps);
    } else if (isSent && isPlainDelivery && isResponse(decision.message)) {
      draft.act = { ...draft.act, trigger: { kind: 'response' } };
    }
    folded.push(draft);
  }
  return folded;
}

/** Whether nothing is left to say of an act once its request has moved to the next row. */
function isSilent({ trigger, change, actions }: Act): boolean {
  const isImplied = trigger.kind === 'response' || trigger.kind === 'invoke';
  return isImplied && actions.length === 0 && change?.before === change?.after;
}

/** Merges successive rows that differ only in the process or the sender. */
function mergeAlike(drafts: readonly Draft[]): readonly Draft[] {
  const merged: Draft[] = [];
  for (const draft of drafts) {
    const previous = merged.at(-1);
    const acts = previous === undefined ? [] : [previous.act];
    if (previous !== undefined && (mergeSenders(acts, draft.act) || mergeActors(acts, draft.act))) {
      previous.act = acts[0] as Act;
      previous.steps.push(...draft.steps);
    } else merged.push(draft);
  }
  return merged;
}
