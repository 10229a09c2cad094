/**
 * All sentence templates for describing a trace. They are protocol-independent: the names of messages, records, marks,
 * states and delays come from the machines.
 */

import { joinWithAnd } from '../../model/data/join-with-and.ts';
import { type Address, nodeOfAddress } from '../../model/machine/effects.ts';
import type { CrashFault, Fault, Span } from '../../model/situation/faults.ts';
import { describeLinks } from '../../model/system/describe-links.ts';
import type { HistoryExplanation, PropertyVerdict } from '../../model/system/property.ts';
import type { View } from '../../model/system/view.ts';
import type { Outcome } from '../../simulator/options.ts';
import type { Replay } from '../../simulator/replay/replay.ts';
import { describeCrashPoint, faultClause } from './fault-text.ts';
import type { Act, Action, ActTrigger, Change } from './joining.ts';
import { formatTimer, ms } from './words.ts';

/** Describes one step of a trace in a sentence, without its time. */
export function actSentence(act: Act): string {
  const { trigger, actors, change, actions } = act;
  const isPlural = actors.length > 1;
  const verbs = verbsOf(actions, isPlural);
  const stateChange = stateChangeArrow(change);
  const crash = describeCrash(act);
  // If other processes of the node continue the step, the crash at its end is attributed to the node.
  const end =
    crash === ''
      ? ''
      : hasOtherProcessStep(actions)
        ? `; ${nodesOf(actors)} ${crash}`
        : `, and ${crash}`;
  const start = describeTrigger(trigger, actors);
  if (hasOtherSubject(trigger)) {
    const rest = joinVerbs([
      ...(stateChange === '' ? [] : [`${isPlural ? 'go' : 'goes'} ${describeTransition(change)}`]),
      ...verbs,
    ]);
    // If the first action is another process's step, its phrase already names that process, so no subject is added.
    const isOtherProcess = stateChange === '' && actions[0]?.kind === 'follow';
    const subject = isPlural ? 'they' : trigger.kind === 'restart' ? 'it' : joinWithAnd(actors);
    // Name the process again, or the sentence would say that the timer or the record crashes.
    if (rest === '' && end !== '' && trigger.kind !== 'restart')
      return `${start}; ${subject} then ${crash}.`;
    return `${start}${rest === '' ? '' : `; ${isOtherProcess ? '' : `${subject} `}${rest}`}${end}.`;
  }
  const parenthesis = stateChange === '' ? '' : ` (${stateChange})`;
  if (verbs.length === 0 && stateChange === '' && end === '' && change !== undefined)
    return `${start}; ${isPlural ? 'they stay' : 'it stays'} ${describeState(change)}.`;
  const [first, ...remainingVerbs] = verbs;
  if (first === undefined) return `${start}${parenthesis}${end}.`;
  return `${joinVerbs([`${start}${parenthesis}`, first, ...remainingVerbs])}${end}.`;
}

/**
 * The verb phrases for the actions. A step of another process that changes no state gets no phrase; that process
 * becomes the subject of the next phrase instead.
 */
function verbsOf(actions: readonly Action[], isPlural: boolean): readonly string[] {
  return actions.flatMap((action, index) => {
    if (unchangedProcess(action) !== undefined) return [];
    const subject = action.kind === 'follow' ? undefined : unchangedProcess(actions[index - 1]);
    return [`${subject === undefined ? '' : `${subject} `}${describeAction(action, isPlural)}`];
  });
}

/** If the action is a step of another process that does not change its state, returns that process. */
function unchangedProcess(action: Action | undefined): Address | undefined {
  return action?.kind === 'follow' && stateChangeArrow(action.change) === ''
    ? action.process
    : undefined;
}

const hasOtherProcessStep = (actions: readonly Action[]): boolean =>
  actions.some(({ kind }) => kind === 'follow');

const nodesOf = (actors: readonly Address[]): string =>
  joinWithAnd([...new Set(actors.map(nodeOfAddress))]);

/**
 * Whether the sentence for this trigger starts with a subject other than the process, such as a timer. The process must
 * then be named before its actions.
 */
function hasOtherSubject({ kind }: ActTrigger): boolean {
  return (
    kind === 'fire' ||
    kind === 'call' ||
    kind === 'durable' ||
    kind === 'loseForce' ||
    kind === 'failWrite' ||
    kind === 'restart'
  );
}

function describeTrigger(trigger: ActTrigger, actors: readonly string[]): string {
  const subject = joinWithAnd(actors);
  const isPlural = actors.length > 1;
  switch (trigger.kind) {
    case 'deliver': {
      const copy = trigger.duplicate ? ', of which a copy stays in flight' : '';
      return `${subject} ${isPlural ? 'receive' : 'receives'} ${trigger.message} from ${joinWithAnd(trigger.from)}${copy}`;
    }
    case 'drop': {
      const { message, from, to, cause } = trigger;
      const downText = `${joinWithAnd(to)} ${to.length > 1 ? 'are' : 'is'} down`;
      const cut = `the link is cut`;
      const causeText =
        cause === 'down' ? `: ${downText}` : cause === 'cut' ? `: ${cut}` : ' by the network';
      return `${message} from ${joinWithAnd(from)} to ${joinWithAnd(to)} is lost${cause === undefined ? '' : causeText}`;
    }
    case 'fire': {
      const elapsedText = trigger.ranMs === undefined ? '' : ` after ${ms(trigger.ranMs)} ms`;
      return `The ${formatTimer(trigger.delay, isPlural)} of ${subject} ${isPlural ? 'fire' : 'fires'}${elapsedText}`;
    }
    case 'call':
      return `${trigger.caller} calls ${trigger.call}`;
    case 'response':
      return `${subject} ${isPlural ? 'receive' : 'receives'} the response`;
    case 'resumption':
      return `${subject} ${isPlural ? 'continue' : 'continues'}`;
    case 'choose':
      return `${subject} ${isPlural ? 'choose' : 'chooses'} ${trigger.event}`;
    case 'invoke':
      return `${subject} ${isPlural ? 'invoke' : 'invokes'} ${trigger.event}`;
    case 'durable':
      return isPlural
        ? `The record ${trigger.record} is on the disks of ${subject}`
        : `The record ${trigger.record} is on the disk of ${subject}`;
    case 'loseForce':
      return isPlural
        ? `The disks of ${subject} acknowledge the record ${trigger.record} without persisting it`
        : `The disk of ${subject} acknowledges the record ${trigger.record} without persisting it`;
    case 'failWrite': {
      const failureText = isPlural
        ? `The disks of ${subject} fail to write the record ${trigger.record}`
        : `The disk of ${subject} fails to write the record ${trigger.record}`;
      return trigger.stops
        ? `${failureText}, and ${subject} ${isPlural ? 'stop' : 'stops'}`
        : failureText;
    }
    case 'crash':
      return `${subject} ${isPlural ? 'crash' : 'crashes'}`;
    case 'loseDisk':
      return `${subject} ${isPlural ? 'lose their disks' : 'loses its disk'}`;
    case 'restart': {
      const disk = isPlural ? 'on each disk' : 'on its disk';
      const { found, lost: totalLost, lostDurableRecords } = trigger;
      const lost = totalLost - lostDurableRecords;
      const records = found.length === 1 ? 'the record' : 'the records';
      const recovered =
        found.length === 0 ? `nothing ${disk}` : `${records} ${joinWithAnd(found)} ${disk}`;
      const unpersisted =
        lostDurableRecords === 0
          ? ''
          : `; ${lostDurableRecords} ${lostDurableRecords === 1 ? 'record' : 'records'} that the disk had acknowledged ${lostDurableRecords === 1 ? 'is' : 'are'} gone`;
      const lostNote =
        lost === 0
          ? ''
          : `; ${lost} ${lost === 1 ? 'record' : 'records'} had not been synced and ${lost === 1 ? 'is' : 'are'} gone`;
      return `${subject} ${isPlural ? 'restart' : 'restarts'} and ${isPlural ? 'find' : 'finds'} ${recovered}${unpersisted}${lostNote}`;
    }
    case 'cut':
      return `The network is partitioned ${describeLinks(trigger.links)}`;
    case 'mend':
      return trigger.links.length === 0
        ? 'All links heal'
        : `The links ${describeLinks(trigger.links)} heal`;
  }
}

function describeAction(action: Action, isPlural: boolean): string {
  const conjugate = (verb: string): string => (isPlural ? verb : `${verb}s`);
  switch (action.kind) {
    case 'send':
      return `${conjugate('send')} ${action.message} to ${joinWithAnd(action.to)}`;
    case 'local':
      return `${isPlural ? 'pass' : 'passes'} ${action.message} on to ${action.to}`;
    case 'write':
      return action.durability === 'forced'
        ? `${conjugate('fsync')} the record ${action.record}`
        : `${conjugate('write')} the record ${action.record} without syncing it`;
    case 'replace':
      return `${conjugate('persist')} the record ${action.record}`;
    case 'mark':
      return `${conjugate('note')} ${joinWithAnd(action.marks.map((mark) => `“${mark}”`))}`;
    case 'phrase':
      return action.text;
    case 'start':
      return `${conjugate('start')} ${action.process}`;
    case 'stop':
      return `${conjugate('end')} ${action.process}`;
    case 'follow':
      return `${action.process} goes ${describeTransition(action.change)}`;
  }
}

/** Describes the state after a change, such as `in collecting`; `as it was` for a machine without named states. */
function describeState({ after }: Change): string {
  return after === '' ? 'as it was' : `in ${after}`;
}

/** Formats a state change as `working -> voting`; empty if the state is unchanged. */
function stateChangeArrow(change: Change | undefined): string {
  if (change === undefined || change.before === change.after || change.after === '') return '';
  if (change.before === undefined) return `to ${change.after}`;
  return `${change.before} -> ${change.after}`;
}

/** The state change as it follows a verb: `from collecting to aborting`. */
function describeTransition(change: Change | undefined): string {
  if (change?.before === undefined) return stateChangeArrow(change);
  return `from ${change.before} to ${change.after}`;
}

/** Describes a crash in the middle of a step: which effects happened, and that the rest did not. */
function describeCrash({ crashAfter, actions, actors }: Act): string {
  if (crashAfter === undefined) return '';
  const crashes = actors.length > 1 ? 'crash' : 'crashes';
  if (crashAfter === 0) return `${crashes} before it sends or writes anything more`;
  const sent = actions.findLast((action) => action.kind === 'send');
  const lostEffects =
    sent === undefined
      ? 'its remaining sends and writes are lost'
      : `${sent.message} is sent only to ${joinWithAnd(sent.to)}, and the remaining effects are lost`;
  return `${crashes} right there: ${lostEffects}`;
}

/** Joins the verb phrases of one subject: `a`, `a, and b`, `a, b, and c`. */
function joinVerbs(parts: readonly string[]): string {
  if (parts.length <= 1) return parts[0] ?? '';
  return `${parts.slice(0, -1).join(', ')}, and ${parts.at(-1)}`;
}

/** A scheduled fault, as listed before the trace. */
export function faultSentence(fault: Fault): string {
  const describePeriod = ({ atMs = 0, forMs }: Span): string =>
    forMs === undefined ? `from ${ms(atMs)} ms on` : `from ${ms(atMs)} to ${ms(atMs + forMs)} ms`;
  const isPlain = !('repeat' in fault) && !('links' in fault) && !('direction' in fault);
  if (fault.fault === 'crash' && fault.tail === undefined) {
    const { node, point, atMs, forMs, loseDisk } = fault;
    const timeText =
      point === undefined
        ? `at ${ms(atMs ?? 0)} ms`
        : `right ${point.moment} the ${describeCrashPoint(point)}`;
    const restartText = forMs === undefined ? 'stay down' : `restart ${ms(forMs)} ms later`;
    return `${node} is going to crash ${timeText}${loseDisk === true ? ', lose its disk' : ''} and ${restartText}.`;
  }
  if (fault.fault === 'partition' && isPlain && fault.groups !== undefined)
    return `${joinWithAnd(fault.groups.map((group) => joinWithAnd(group)))} will be cut off ${describePeriod(fault)}.`;
  if (fault.fault === 'loss' && isPlain)
    return `Messages are lost with probability ${fault.probability} ${describePeriod(fault)}.`;
  if (fault.fault === 'duplication' && isPlain)
    return `Messages arrive twice with probability ${fault.probability} ${describePeriod(fault)}.`;
  const clause = faultClause(fault);
  // Node names are not capitalized.
  const startsWithNodeName = !/^(the clock|the disk|links|messages|forced writes|everything) /.test(
    clause,
  );
  return `${startsWithNodeName ? clause : `${clause.charAt(0).toUpperCase()}${clause.slice(1)}`}.`;
}

/** Reports a scheduled crash that was never reached. Otherwise the run would seem to have survived it. */
export function unreachedSentence({ node, point }: Pick<CrashFault, 'node' | 'point'>): string {
  const reason = point === undefined ? '' : `: there was no ${describeCrashPoint(point)}`;
  return `${node} never reached its crash point${reason}.`;
}

/** Describes processes grouped by state, in order of appearance: `coordinator is in idle; p1 and p2 are in working`. */
export function statesSentence(states: readonly (readonly [string, string | undefined])[]): string {
  const groups = new Map<string, string[]>();
  for (const [process, state] of states) {
    // A machine without named states is only reported as up.
    const key = state === undefined ? 'down' : state === '' ? 'up' : `in ${state}`;
    groups.set(key, [...(groups.get(key) ?? []), process]);
  }
  return `${[...groups]
    .map(
      ([state, processes]) =>
        `${joinWithAnd(processes)} ${processes.length > 1 ? 'are' : 'is'} ${state}`,
    )
    .join('; ')}.`;
}

/** The messages still in flight at the end of the trace. */
export function inFlightSentence(
  messages: readonly { readonly message: string; readonly from: string; readonly to: string }[],
): string | undefined {
  if (messages.length === 0) return undefined;
  const described = messages.map(({ message, from, to }) => `${message} from ${from} to ${to}`);
  return `Still in flight: ${joinWithAnd([...new Set(described)])}.`;
}

/**
 * Describes a final state that is `settled`, with its caveats. A settled system may still wait for nodes that are down
 * or unreachable: a coordinator may keep retrying a participant that never recovers. Operations that have not started
 * are not part of the state.
 */
export function describeSettled(
  end: Pick<View, 'all' | 'isUp' | 'isConnected'>,
  { arrived, invoked } = { arrived: 0, invoked: 0 },
): string {
  const nodes = [...new Set(end.all.map(({ node }) => node))];
  const downNodes = nodes.filter((node) => !end.isUp(node));
  const upNodes = nodes.filter((node) => end.isUp(node));
  const isCut = upNodes.some((from) =>
    upNodes.some((to) => from !== to && !end.isConnected(from, to)),
  );
  const unstarted = arrived - invoked;
  const timers = pendingServiceTimers(end.all);
  const state =
    unstarted + timers.length > 0
      ? 'all work in progress has finished'
      : 'nothing is left to wait for';
  const subject = isCut ? 'nodes that reach each other' : 'the nodes that are up';
  const parts = [downNodes.length === 0 && !isCut ? state : `${state} between ${subject}`];
  if (downNodes.length > 0)
    parts.push(`${joinWithAnd(downNodes)} ${downNodes.length === 1 ? 'is' : 'are'} down`);
  if (unstarted === 1) parts.push('1 operation has not started yet');
  if (unstarted > 1) parts.push(`${unstarted} operations have not started yet`);
  if (timers.length > 0) parts.push(describePendingTimers(timers));
  return parts.join('; ');
}

/** A design can be settled while a timer of a service runs. Each is a process `SERVICE/timer/NAME` beside a dispatcher. */
function pendingServiceTimers(all: View['all']): View['all'] {
  const timers = all.filter(({ address, node }) => address.startsWith(`${node}/timer/`));
  return timers.filter(({ node }) => all.some(({ address }) => address === `${node}/desk`));
}

function describePendingTimers([first, ...others]: View['all']): string {
  const name = first?.address.split('/').at(-1)?.replaceAll('%2F', '/').replaceAll('%25', '%');
  const more = others.length === 0 ? 'is' : `and ${others.length} more are`;
  return `the timer "${name}" of ${first?.node} ${more} still pending`;
}

export function outcomeSentence(
  outcome: Outcome,
  reason: string | undefined,
  end: View,
  hadFault: boolean,
  operations?: { readonly arrived: number; readonly invoked: number },
): string {
  switch (outcome) {
    case 'recovered':
      return `The run has ${hadFault ? 'recovered' : 'completed'}: ${describeSettled(end, operations)}.`;
    case 'blocked':
      return `The run is blocked: ${reason ?? 'a process has to wait'}.`;
    case 'stuck':
      return `The run is stuck: ${reason ?? 'a process waits although it could proceed'}. That is a violation.`;
    case 'unknown':
      return `The outcome is unknown: ${reason ?? 'the run ended too early'}.`;
  }
}

export function verdictsSentence(verdicts: readonly PropertyVerdict[]): string | undefined {
  if (verdicts.length === 0) return undefined;
  const namesWith = (verdict: PropertyVerdict['verdict']): readonly string[] =>
    verdicts
      .filter((result) => result.verdict === verdict)
      .map(({ name, exercised }) => (exercised ? name : `${name} (its premise never occurred)`));
  const [violated, unknown, held] = [
    namesWith('violated'),
    namesWith('unknown'),
    namesWith('holds'),
  ];
  const sentences: string[] = [];
  if (violated.length > 0) sentences.push(`Violated: ${joinWithAnd(violated)}.`);
  for (const { explanation } of verdicts)
    if (explanation !== undefined) sentences.push(historySentence(explanation));
  if (unknown.length > 0) sentences.push(`Unknown: ${joinWithAnd(unknown)}.`);
  if (held.length > 0) sentences.push(`Not violated in this run: ${joinWithAnd(held)}.`);
  return sentences.join(' ');
}

/** How many of a linearization's last operations are listed. The violation is near the end. */
const maxListedOperations = 8;

/** Why the clients' history has no linearization. */
export function historySentence({ sentence, order, blocked }: HistoryExplanation): string {
  const described = order
    .slice(-maxListedOperations)
    .map(({ process, operation }) => `${operation} of ${process}`);
  const omittedCount = order.length - described.length;
  const omittedNote = omittedCount > 0 ? [`${omittedCount} more`] : [];
  const longest =
    described.length === 0
      ? `No operation can be linearized before ${blocked.operation}.`
      : `A longest valid order: ${[...omittedNote, ...described].join(', then ')}; here ${blocked.operation} of ` +
        `${blocked.process} cannot be linearized.`;
  return `${sentence}. ${longest}`;
}

/** The closing sentence of a replay, which states what the trace shows, such as a violated property. */
export function replaySentence({
  violated,
  about,
  trace,
  explanations,
}: Pick<Replay, 'violated' | 'about' | 'trace' | 'explanations'>): string {
  if (violated.length > 0)
    return [
      `This path violates ${joinWithAnd(violated)}.`,
      ...Object.values(explanations).map(historySentence),
    ].join(' ');
  if (about?.loopsFrom !== undefined)
    return about.loopsFrom === trace.length
      ? `A fair continuation from this state can miss the goal of ${about.property} forever.`
      : `From step ${about.loopsFrom + 1} on, this can repeat forever, which violates ${about.property}.`;
  if (about?.kind === 'alwaysPossible')
    return `No continuation of this run reaches the goal of ${about.property}.`;
  if (about?.kind === 'reachable') return `This path shows ${about.property}.`;
  return 'No state on this path violates an invariant.';
}

/** The note that replaces the repeats of a block of steps. */
export function repeatedSentence(times: number, until: string): string {
  return `… the same ${times} more times, until ${until}.`;
}

/** The note that replaces the fault-free steps omitted from the middle of a trace. */
export function omittedSentence(moments: number): string {
  return `… ${moments} ${moments === 1 ? 'moment' : 'moments'} without a fault …`;
}

/** The title line: the system and the settings of the run. */
export function titleSentence(source: {
  readonly system: string;
  readonly scenario?: string | undefined;
  readonly seed?: string | number;
  readonly parameters?: Readonly<Record<string, string | number | boolean>>;
}): string {
  const { system, scenario, seed, parameters = {} } = source;
  const assignments = Object.entries(parameters).map(([name, value]) => `${name} = ${value}`);
  const parts = [
    system,
    ...(scenario === undefined ? [] : [`scenario ${scenario}`]),
    ...(seed === undefined ? [] : [`seed ${seed}`]),
    ...(assignments.length === 0 ? [] : [`with ${joinWithAnd(assignments)}`]),
  ];
  return `${parts.join(', ')}.`;
}
