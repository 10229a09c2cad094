/** Builds the panel that the cluster view shows for a node, from the system's `display` or from defaults. */

import type { EventObject } from 'xstate';
import { keyOf } from '../../model/data/plain-data.ts';
import { describeValue, type Instance } from '../../model/index.ts';
import {
  definitionOf,
  findProcess,
  isNodeBlocked,
  type NodeDefinition,
  type NodeState,
  type RunningProcess,
} from '../../model/node/node.ts';
import type { Disk } from '../../model/node/storage.ts';
import { nextOperation } from '../../model/relation/node-step.ts';
import type { DisplayCell, DisplayHue, ProcessDisplay } from '../../model/system/display.ts';
import { nodeAt } from '../../model/system/state.ts';
import {
  colouredPart,
  declaredDisplay,
  displayOf,
  nodeLabel,
} from '../../reports/diagrams/display-labels.ts';
import { visibleContext } from '../../reports/diagrams/visible-context.ts';
import { formatMessage, formatPayloadValue, truncateText } from '../../reports/story/words.ts';
import { describeLogEntry } from '../labels.ts';
import type { ExplorerSession, Visit } from '../session.ts';
import type { NodePanel, ProcessPanel } from './protocol.ts';

const maxProcesses = 8;
const maxFields = 8;
const maxCells = 24;
/** Colours for states without a declared colour. Green and amber are avoided, since they would suggest a status. */
const neutralHues: readonly DisplayHue[] = ['slate', 'blue', 'teal', 'violet', 'pink'];

/** Builds the panel of a node. `lastUp` is the node's state when it was last up. */
export function nodePanel(
  session: ExplorerSession,
  definition: NodeDefinition,
  node: NodeState,
  lastUp: NodeState,
): NodePanel {
  const allPanels = lastUp.running.flatMap(
    (running) => processPanel(session, definition, running, lastUp.disk) ?? [],
  );
  const hiddenCount = allPanels.length - maxProcesses;
  const processes =
    hiddenCount > 0 ? [...allPanels.slice(0, maxProcesses), overflowPanel(hiddenCount)] : allPanels;
  const { state, badge, hue } = nodeLabel(session.instance, definition, lastUp);
  return {
    id: definition.id,
    site: String(session.instance.system.display?.site?.(definition.id) ?? ''),
    isUp: node.up,
    state: node.up ? state : 'down',
    hue: hue ?? allPanels.find((panel) => panel.state === state)?.hue ?? 'slate',
    badge: node.up ? badge : '',
    processes,
    disk: displayOf(session.instance, definition) === undefined ? diskCells(node) : [],
    isClient:
      !hasGeneratedWorkload(session) &&
      definition.processes.some(({ process }) => (process.operations?.length ?? 0) > 0),
    requests: definition.processes.flatMap(({ address }, position) => {
      const operation = nextRequest(session, definition, node, position);
      return operation ? [{ process: address, label: formatMessage(operation) }] : [];
    }),
  };
}

function diskCells({ disk: { log, durable } }: NodeState): readonly DisplayCell[] {
  const first = Math.max(0, log.length - maxCells);
  const cells = log.slice(first).map((entry, offset) => ({
    text: describeLogEntry(entry),
    isPending: first + offset >= durable,
  }));
  return first === 0 ? cells : [{ text: `${first} more` }, ...cells];
}

function overflowPanel(count: number): ProcessPanel {
  return { name: `${count} more`, state: '', hue: undefined, badge: '', fields: [], lists: [] };
}

/**
 * The operation that the "Send request" button would start. Undefined under a generated workload, which sends its
 * requests automatically.
 */
export function nextRequest(
  session: ExplorerSession,
  definition: NodeDefinition,
  node: NodeState,
  position: number,
): EventObject | undefined {
  const process = definition.processes[position];
  const running = process && findProcess(node, process.address);
  if (
    process === undefined ||
    running === undefined ||
    isNodeBlocked(node) ||
    hasGeneratedWorkload(session)
  )
    return undefined;
  const number = (node.operations[position] ?? 0) + 1;
  const operation =
    nextOperation(definition, node, position) ??
    (number > 1 ? session.instance.system.display?.request?.(process.address, number) : undefined);
  return operation && process.stepper.handles(running.state, operation, undefined)
    ? operation
    : undefined;
}

const hasGeneratedWorkload = ({
  requests: { workload, operations = [] },
}: ExplorerSession): boolean =>
  workload !== undefined || operations.some(({ atMs }) => atMs !== undefined);

const panelCache = new WeakMap<RunningProcess, readonly [Disk, ProcessPanel | null]>();

function processPanel(
  session: ExplorerSession,
  definition: NodeDefinition,
  running: RunningProcess,
  disk: Disk,
): ProcessPanel | null {
  const cached = panelCache.get(running);
  if (cached?.[0] === disk) return cached[1];
  const { address, state } = running;
  const display = processDisplay(session, definition, running, disk);
  const name = display?.state ?? describeValue(state.snapshot.value);
  const panel = display && {
    name: address.slice(definition.id.length + 1),
    state: name,
    hue: hueOf(session.instance, definition, running, name),
    badge: String(display.badge ?? ''),
    fields: Object.entries(display.fields ?? {}).map(
      ([key, value]) => [key, String(value)] as const,
    ),
    lists: Object.entries(display.lists ?? {}).map(
      ([key, cells]) => [key, lastCells(cells)] as const,
    ),
  };
  const isEmpty = panel?.state === '' && panel.fields.length + panel.lists.length === 0;
  panelCache.set(running, [disk, isEmpty ? null : panel]);
  return isEmpty ? null : panel;
}

function processDisplay(
  { instance, path }: ExplorerSession,
  definition: NodeDefinition,
  running: RunningProcess,
  disk: Disk,
): ProcessDisplay | null {
  const declared = declaredDisplay(instance, definition, running, disk);
  if (declared !== undefined) return declared;
  const initialProcess = findProcess(
    nodeAt((path[0] as Visit).state, definition.index),
    running.address,
  );
  return {
    fields: initialProcess === undefined ? {} : changedFields(instance, initialProcess, running),
  };
}

/** The context fields that differ from their initial values. This hides configuration, which never changes. */
function changedFields(
  instance: Instance,
  initialProcess: RunningProcess,
  currentProcess: RunningProcess,
): Readonly<Record<string, string>> {
  const initial = initialProcess.state.snapshot.context ?? {};
  const current = visibleContext(instance, currentProcess.state.snapshot.context);
  const changed = Object.entries(current ?? {}).filter(
    ([name, value]) =>
      value !== initial[name] && keyOf({ value }) !== keyOf({ value: initial[name] }),
  );
  return Object.fromEntries(
    changed
      .slice(0, maxFields)
      .map(([name, value]) => [name, truncateText(formatPayloadValue(value), 60)]),
  );
}

function hueOf(
  instance: Instance,
  definition: NodeDefinition,
  { address }: RunningProcess,
  state: string,
): DisplayHue | undefined {
  const display = displayOf(instance, definition);
  if (display?.hues !== undefined) return display.hues[colouredPart(display, state) ?? ''];
  const names = Object.keys(definitionOf(definition, address).process.machine.states);
  return neutralHues[names.indexOf(state.split(/\.| \| /)[0] ?? '') % neutralHues.length];
}

function lastCells(cells: readonly DisplayCell[]): readonly DisplayCell[] {
  const hiddenCount = cells.length - maxCells;
  return hiddenCount <= 0 ? cells : [{ text: `${hiddenCount} more` }, ...cells.slice(hiddenCount)];
}
