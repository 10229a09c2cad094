/** The view model: everything that the page shows of a session, as one JSON document. */

import { describeDistribution } from '../model/data/distribution.ts';
import { describeScope, describeValue, type Instance, type State } from '../model/index.ts';
import {
  definitionOf,
  isNodeBlocked,
  type NodeDefinition,
  type NodeState,
} from '../model/node/node.ts';
import { categoryOf, kindOf } from '../model/relation/kinds.ts';
import { enabledOperations } from '../model/relation/node-step.ts';
import { isCut } from '../model/relation/relation.ts';
import { nodeKey } from '../model/relation/state-key.ts';
import { sameEnvelope } from '../model/system/network.ts';
import { declaredDisplay, isComponent, nodeLabel } from '../reports/diagrams/display-labels.ts';
import { visibleContext } from '../reports/diagrams/visible-context.ts';
import { describeRecordedRun } from '../reports/story/recorded.ts';
import { type StoryParts, storyParts } from '../reports/story/story.ts';
import { formatMessage } from '../reports/story/words.ts';
import { comparisonView } from './comparison.ts';
import { endingAt } from './ending.ts';
import {
  cutLinks,
  decisionLabel,
  describeEffects,
  describeLogEntry,
  describeMarks,
  envelopeLabel,
  headings,
  sidesOf,
  statusNote,
} from './labels.ts';
import { activeStates, chartKey } from './machine-charts.ts';
import { hasFewCuts, type Offer, offersOf, uninterruptedEffects } from './offers.ts';
import { evaluateProperties, recordedViolationAt } from './property-status.ts';
import { toShownReplay } from './save.ts';
import {
  commonPrefixLength,
  currentVisit,
  type ExplorerSession,
  isOnLoadedPath,
} from './session.ts';
import { systemQuery } from './system-query.ts';

/** The number of history steps sent before and after the current one. */
const historyWindow = 150;
/** The number of paragraphs of the textual trace that are sent to the page. */
const traceWindow = 120;

/** Builds all the data that the page displays. The page refers to `offers` by index. */
export function sessionView(session: ExplorerSession, offers: readonly Offer[]) {
  const { instance, path, position, settings, scope } = session;
  const { state } = currentVisit(session);
  return {
    system: instance.system.name,
    description: instance.system.description ?? '',
    origin: originOf(session),
    recorded: recordedRunView(session),
    position,
    last: path.length - 1,
    settings,
    scope: describeScope(scope),
    ending: endingAt(instance, path, position),
    nodes: instance.nodes.map((definition) => nodeView(session, definition)),
    cuts: state.cuts.length === 0 ? '' : sidesOf(instance, cutLinks(instance, state)),
    flight: messagesInFlight(session),
    offers: groupOffers(session, offers),
    hasStages: session.stages.length > 0 && systemQuery(session).stages === true,
    fewCuts: hasFewCuts(session),
    properties: propertiesOf(session),
    history: historyOf(session),
    story: traceTextOf(session),
    comparison: comparisonView(session),
  };
}

function propertiesOf(session: ExplorerSession) {
  const recorded = recordedViolationAt(session, session.position);
  return evaluateProperties(session).map((propertyStatus) => {
    const { name, kind, description = '', status, isViolatedNow, exercised, at } = propertyStatus;
    const isRecorded = name === recorded && status === 'open';
    return {
      name,
      kind,
      description,
      status: isRecorded ? 'violated' : status,
      isViolatedNow: isRecorded || isViolatedNow,
      exercised: isRecorded || exercised,
      at,
      note: isRecorded
        ? 'as recorded in the counterexample that ends here'
        : statusNote(propertyStatus),
    };
  });
}

function originOf({ loaded, path, position }: ExplorerSession) {
  if (loaded === undefined) return undefined;
  const { header, decisions } = loaded.file;
  return {
    kind: header.origin === 'check' ? ('counterexample' as const) : header.origin,
    property: header.property,
    decisions: decisions.length,
    loopsFrom: header.loopsFrom,
    isOnPath: isOnLoadedPath({ loaded, path, position } as ExplorerSession),
    leftAt: commonPrefixLength(path, loaded.path),
  };
}

/** The recorded run for display, if this version no longer reproduces it. */
function recordedRunView({ loaded }: ExplorerSession) {
  if (loaded?.corrected === undefined) return undefined;
  const { reason, recordedVerdict, divergesAt } = loaded.corrected;
  return { reason, divergesAt, ...describeRecordedRun(loaded.file, recordedVerdict) };
}

function nodeView(session: ExplorerSession, definition: NodeDefinition) {
  const { instance, path, position } = session;
  const { state } = currentVisit(session);
  const { index, id } = definition;
  const node = state.nodes[index] as NodeState;
  const before = path[position - 1]?.state.nodes[index];
  const { log, durable, writes } = node.disk;
  const unreachable = instance.nodes
    .filter((other) => isCut(state, other.index, index) || isCut(state, index, other.index))
    .map((other) => other.id);
  return {
    id,
    status: !node.up ? 'down' : isNodeBlocked(node) ? 'waiting' : 'up',
    hasChanged: before !== undefined && before !== node,
    unreachable,
    writes: writes.length,
    log: log.map((entry, entryIndex) => ({
      words: describeLogEntry(entry),
      process: entry.process === id ? '' : entry.process,
      isDurable: entryIndex < durable,
    })),
    processes: processesOf(instance, definition, node),
    summary: isComponent(definition) ? summaryOf(instance, definition, node) : undefined,
  };
}

/** What the cluster view shows of a component, whose processes the user has not written. */
function summaryOf(instance: Instance, definition: NodeDefinition, node: NodeState) {
  const { state, badge } = nodeLabel(instance, definition, node);
  const fields = node.running.flatMap((running) =>
    Object.entries(declaredDisplay(instance, definition, running, node.disk)?.fields ?? {}),
  );
  return { state: [state, badge].filter(Boolean).join(', '), fields };
}

function processesOf(instance: Instance, definition: NodeDefinition, node: NodeState) {
  if (!node.up) return [];
  return node.running.map(({ address, state }) => {
    const { machine } = definitionOf(definition, address).stepper;
    const processIndex = definition.processes.findIndex((process) => process.address === address);
    const [operation, ...otherOperations] =
      processIndex < 0 ? [] : enabledOperations(definition, node, processIndex);
    const { snapshot, timers } = state;
    const context = visibleContext(instance, snapshot.context);
    return {
      address,
      state: describeValue(snapshot.value),
      chart: chartKey(machine),
      live: activeStates(machine, snapshot.value),
      isFinal: snapshot.status !== 'active',
      context: isEmpty(context) ? '' : JSON.stringify(context, undefined, 2),
      timers: timers.map(({ delay, distribution }) => ({
        name: delay,
        after: describeDistribution(distribution),
      })),
      operation:
        operation === undefined
          ? ''
          : `${formatMessage(operation)}${otherOperations.length === 0 ? '' : `, or ${otherOperations.length} others`}`,
    };
  });
}

function isEmpty(context: object): boolean {
  return context === undefined || Object.keys(context).length === 0;
}

function messagesInFlight({ instance, path, position }: ExplorerSession) {
  const { state } = currentVisit({ path, position } as ExplorerSession);
  return state.flight.flat().flatMap((link) =>
    link
      .filter(
        (envelope, envelopeIndex) =>
          link.findIndex((other) => sameEnvelope(other, envelope)) === envelopeIndex,
      )
      .map((envelope) => ({
        ...envelopeLabel(envelope),
        copies: link.filter((other) => sameEnvelope(other, envelope)).length,
        obstacle: isCut(state, envelope.source, envelope.target)
          ? 'the link is cut'
          : state.nodes[envelope.target]?.up === false
            ? `${instance.nodes[envelope.target]?.id} is down`
            : '',
      })),
  );
}

function groupOffers(session: ExplorerSession, offers: readonly Offer[]) {
  const { instance, path, position, loaded } = session;
  const { state } = currentVisit(session);
  const nextDecision = path[position + 1]?.entry?.decision;
  const groups: {
    kind: string;
    nature: string;
    heading: string;
    offers: { index: number; label: string; does: string; isAhead: boolean; isRecorded: boolean }[];
  }[] = [];
  for (const [index, offer] of offers.entries()) {
    const { kind, decision, effects } = offer;
    if (groups.at(-1)?.kind !== kind)
      groups.push({ kind, nature: categoryOf(kind), heading: headings[kind], offers: [] });
    const isAhead =
      nextDecision !== undefined && JSON.stringify(nextDecision) === JSON.stringify(decision);
    groups.at(-1)?.offers.push({
      index,
      label: decisionLabel(instance, state, decision, effects),
      does: describeOffer(offer, state),
      isAhead,
      isRecorded: isAhead && loaded !== undefined && isOnLoadedPath(session),
    });
  }
  return groups;
}

/**
 * Describes the effects of an offered decision in one line. Returns '' for faults that their label already explains.
 */
function describeOffer({ kind, effects, next }: Offer, before: State): string {
  if (kind === 'crashWithin') return '';
  const description = describeEffects(effects);
  if (description !== '' || !effects.some(({ type }) => type === 'step')) return description;
  const hasChanged = next.state.nodes.some(
    (node, index) => nodeKey(node) !== nodeKey(before.nodes[index] as NodeState),
  );
  return hasChanged ? 'only its context changes' : 'changes nothing';
}

function historyOf(session: ExplorerSession) {
  const { instance, path, position, claim } = session;
  const first = Math.max(1, position - historyWindow);
  const until = Math.min(path.length, position + historyWindow + 1);
  const isOnClaimedPath = claim !== undefined && path.includes(claim.last);
  return path.slice(first, until).map(({ entry }, offset) => {
    const step = first + offset;
    const before = path[step - 1]?.state as State;
    if (entry === undefined) throw new Error(`invariant broken: step ${step} has no decision`);
    const { decision, effects, atUs } = entry;
    return {
      step,
      label: decisionLabel(instance, before, decision, uninterruptedEffects(session, step)),
      at: atUs === undefined ? '' : `${Math.round(atUs) / 1000} ms`,
      nature: categoryOf(kindOf(decision)),
      marks: describeMarks(effects),
      beginsCycle: isOnClaimedPath && step - 1 === claim.loopsFrom,
    };
  });
}

function traceTextOf(session: ExplorerSession): Pick<StoryParts, 'opening' | 'paragraphs'> {
  const { opening, paragraphs } = storyParts(toShownReplay(session));
  const visible = paragraphs.slice(-traceWindow);
  return {
    // Skips the first sentence, which names the system: the page shows the name already.
    opening: paragraphs.length > visible.length ? ['…'] : opening.slice(1),
    paragraphs: visible,
  };
}

/** Computes the enabled decisions of a session and its view model. */
export function present(session: ExplorerSession) {
  const offers = offersOf(session);
  return { offers, shown: sessionView(session, offers) };
}
