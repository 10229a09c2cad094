/** Compares two runs: the first decision in which they differ, and the states of their nodes. */
import { canonical } from '../model/data/plain-data.ts';
import {
  describeValue,
  isUserError,
  type NodeId,
  type RunFile,
  UserError,
} from '../model/index.ts';
import type { NodeState } from '../model/node/node.ts';
import { describeDecision } from '../model/relation/decision.ts';
import { withExactData } from '../model/relation/exact-json.ts';
import { nodeKey } from '../model/relation/state-key.ts';
import { decisionLabel, describeLogEntry } from './labels.ts';
import { uninterruptedEffects } from './offers.ts';
import { type ExplorerSession, openFile, type Visit } from './session.ts';

export interface Comparison {
  /** The length of the common prefix. */
  readonly same: number;
  readonly sentence: string;
  /** The first differing decision of each run; undefined if that run has ended. */
  readonly here: string | undefined;
  readonly there: string | undefined;
}

/** Compares the whole paths, regardless of the current position. Times are ignored. */
export function comparisonOf(here: ExplorerSession, there: ExplorerSession): Comparison {
  const [hereDecisions, thereDecisions] = [decisionsOf(here), decisionsOf(there)];
  const divergenceIndex = hereDecisions.findIndex(
    (decision, index) => decision !== thereDecisions[index],
  );
  const prefixLength = divergenceIndex < 0 ? hereDecisions.length : divergenceIndex;
  return {
    same: prefixLength,
    sentence: describeDifference(prefixLength, hereDecisions, thereDecisions),
    here: labelOf(here, prefixLength),
    there: labelOf(there, prefixLength),
  };
}

function decisionsOf(session: ExplorerSession): readonly string[] {
  return entriesOf(session).map((entry) => canonical(entry?.decision));
}

/** The trace entries of the path. For a loaded run file, this includes decisions that are no longer enabled. */
function entriesOf({ path, loaded }: ExplorerSession) {
  return path === loaded?.path ? loaded.file.decisions : path.slice(1).map(({ entry }) => entry);
}

function describeDifference(
  prefixLength: number,
  hereDecisions: readonly string[],
  thereDecisions: readonly string[],
): string {
  const steps = prefixLength === 1 ? 'The first step is' : `The first ${prefixLength} steps are`;
  if (hereDecisions.length === prefixLength && thereDecisions.length === prefixLength)
    return 'Both runs take the same steps.';
  if (hereDecisions.length === prefixLength)
    return `${steps} the same; then this run ends, and the other continues.`;
  if (thereDecisions.length === prefixLength)
    return `${steps} the same; then the other run ends, and this one continues.`;
  const prefixSentence =
    prefixLength === 0 ? 'The runs differ from the first step on.' : `${steps} the same.`;
  const isReordered = hereDecisions.toSorted().join('\n') === thereDecisions.toSorted().join('\n');
  return isReordered
    ? `${prefixSentence} Both take the same steps, in a different order.`
    : prefixSentence;
}

function labelOf(session: ExplorerSession, index: number): string | undefined {
  const { instance, path } = session;
  const [before, next] = [path[index], path[index + 1]];
  if (before === undefined || next?.entry === undefined) {
    const recorded = entriesOf(session)[index];
    return recorded && `${describeDecision(recorded.decision)} (no longer possible)`;
  }
  return decisionLabel(
    instance,
    before.state,
    next.entry.decision,
    uninterruptedEffects(session, index + 1),
  );
}

/** The state of a node in both runs. */
export interface ComparedNode {
  readonly node: NodeId;
  readonly here: string;
  readonly there: string;
  readonly differs: boolean;
}

/** Compares the node states of two runs after `step` steps. A shorter run stays in its final state. */
export function nodesAfter(
  here: ExplorerSession,
  there: ExplorerSession,
  step: number,
): readonly ComparedNode[] {
  const ids = [
    ...new Set([here, there].flatMap(({ instance }) => instance.nodes.map(({ id }) => id))),
  ];
  return ids.map((node) => {
    const [hereNode, thereNode] = [nodeAfter(here, node, step), nodeAfter(there, node, step)];
    const [a, b] = [describeState(hereNode), describeState(thereNode)];
    const differs = (hereNode && nodeKey(hereNode)) !== (thereNode && nodeKey(thereNode));
    if (!differs || a !== b || hereNode === undefined || thereNode === undefined)
      return { node, here: a, there: b, differs };
    const [log, otherLog] = [describeLog(hereNode), describeLog(thereNode)];
    return log === otherLog
      ? { node, here: a, there: `${b}, with a different context or different timers`, differs }
      : { node, here: `${a}; log: ${log}`, there: `${b}; log: ${otherLog}`, differs };
  });
}

function nodeAfter(
  { instance, path }: ExplorerSession,
  node: NodeId,
  step: number,
): NodeState | undefined {
  const definition = instance.nodes.find(({ id }) => id === node);
  const visit = path[Math.min(step, path.length - 1)];
  return definition && visit?.state.nodes[definition.index];
}

function describeState(node: NodeState | undefined): string {
  if (node === undefined) return 'not in this run';
  if (!node.up) return 'down';
  const states = node.running.map(({ state }) => describeValue(state.snapshot.value));
  return states.filter((state) => state !== '').join(', ') || 'up';
}

function describeLog({ disk }: NodeState): string {
  const entries = disk.log.map(
    (entry, entryIndex) =>
      `${describeLogEntry(entry)}${entryIndex < disk.durable ? '' : ' (not durable)'}`,
  );
  return entries.length === 0 ? 'empty' : entries.join(', ');
}

/** Adds a second run to the session. Throws a {@link UserError} if it is of another system. */
export function withComparison(
  session: ExplorerSession,
  file: RunFile,
  name: string,
): ExplorerSession {
  const { instance, named, module } = session;
  const { system } = file.header;
  if (system !== named && file.header.module === undefined)
    throw new UserError(
      `${name} is a run of "${system}", and this one is of "${named}"; only runs of the same system can be compared`,
      'invalid-usage',
    );
  try {
    const otherSession = openFile(instance.system, file, { named, module });
    return { ...session, other: { name, session: otherSession } };
  } catch (error) {
    const reason = isUserError(error) ? error.message : 'its decisions are damaged';
    throw new UserError(`${name} cannot be compared: ${reason}`, 'invalid-usage');
  }
}

/** Parses a run file that the user has selected on the page. */
export function parseSelectedRun(text: unknown, name: string): RunFile {
  try {
    const lines = String(text)
      .split('\n')
      .filter((line) => line.trim() !== '');
    const [header, ...rest] = lines.map((line) => withExactData(JSON.parse(line)));
    const footer = rest.pop();
    if (header.counterpoint === 'run' && typeof footer.state === 'string')
      return { header, decisions: rest, footer };
  } catch {
    // Not JSON Lines; reported below.
  }
  throw new UserError(
    `${name} is not a run file; \`run --trace FILE\` or "Save run file" writes one`,
    'invalid-usage',
  );
}

const comparisonIds = new WeakMap<readonly Visit[], number>();
let lastComparisonId = 0;

/** The comparison at the current step, for the page. */
export function comparisonView(session: ExplorerSession) {
  const { other, path, position } = session;
  if (other === undefined) return undefined;
  const number = comparisonIds.get(path) ?? ++lastComparisonId;
  comparisonIds.set(path, number);
  return {
    ...comparisonOf(session, other.session),
    name: other.name,
    nodes: nodesAfter(session, other.session, position),
    /** A version number that changes whenever the diagrams change. */
    number,
  };
}
