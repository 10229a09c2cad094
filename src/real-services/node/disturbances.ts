/**
 * Counts what a design calls timeouts and crashes, from what a program or client sees. So the counts do not depend on how
 * a fault was injected, and include the timeouts that need no fault.
 */
import type { Input, Output } from './protocol.ts';

export interface Disturbances {
  readonly timeouts: number;
  readonly crashes: number;
  /** The longest that a program has waited for a response, or that one of its timers was late. */
  readonly slowestMs: number;
  /** The operations that clients have started. */
  readonly operations: number;
}

export const undisturbed: Disturbances = { timeouts: 0, crashes: 0, slowestMs: 0, operations: 0 };

/** The count begins with the first operation, since programs that are starting wait for each other. */
export function addDisturbances(before = undisturbed, next: Disturbances): Disturbances {
  if (before.operations === 0 && next.operations > 0) return next;
  const slowestMs = Math.max(before.slowestMs, next.slowestMs);
  if (slowestMs === before.slowestMs && next.timeouts + next.crashes + next.operations === 0)
    return before;
  return {
    timeouts: before.timeouts + next.timeouts,
    crashes: before.crashes + next.crashes,
    slowestMs,
    operations: before.operations + next.operations,
  };
}

/** A connection that the node has opened. */
interface Outgoing {
  readonly openedAt: number;
  readonly isConnected: boolean;
  /** Since when it waits for the handshake or a response. */
  readonly waitsSince: number | null;
}

export interface Requests {
  readonly sockets: Readonly<Record<string, Outgoing>>;
  /** When the next timers are due, and when they were armed. */
  readonly dueAt: number | null;
  readonly armedAt: readonly number[];
  readonly isTerminating: boolean;
}

const noRequests: Requests = { sockets: {}, dueAt: null, armedAt: [], isTerminating: false };

interface Step {
  readonly isClient: boolean;
  readonly isRestart: boolean;
  readonly hasJumped: boolean;
  /** Whether the events tell that a peer was killed. */
  readonly hasLostPeer: boolean;
  readonly input: Input;
  readonly output: Output;
}

/** What one step of a node adds, if anything. */
export function countDisturbances(
  before = noRequests,
  { isClient, isRestart, hasJumped, hasLostPeer, input: { now, events }, output }: Step,
): { readonly requests: Requests; readonly added: Disturbances | undefined } {
  const sockets = { ...before.sockets };
  const added = { ...undisturbed };
  let { isTerminating } = before;
  let hasBrokenConnection = false;
  const waited = (since: number | null): void => {
    if (!isClient && !hasJumped)
      added.slowestMs = Math.max(added.slowestMs, Math.ceil(now - (since ?? now)));
  };
  const giveUp = (id: string, socket: Outgoing): void => {
    // A design starts its workflows however long it takes to reach them.
    if (socket.waitsSince !== null && (socket.isConnected || !isClient)) added.timeouts++;
    sockets[id] = { ...socket, waitsSince: null };
  };
  // The timer of a timeout is armed together with its request, whether or not it closes the connection.
  const isTimed = ({ openedAt, waitsSince }: Outgoing): boolean =>
    before.armedAt.some((at) => isSameTime(at, openedAt) || isSameTime(at, waitsSince ?? openedAt));

  for (const event of events) {
    if (event.type === 'operation') added.operations++;
    if ((event.type === 'start' && isRestart) || (event.type === 'terminate' && !isTerminating))
      added.crashes++;
    isTerminating ||= event.type === 'terminate';
    if (event.type === 'wake') {
      waited(before.dueAt);
      for (const [id, socket] of Object.entries(sockets)) if (isTimed(socket)) giveUp(id, socket);
    }
    const socket = 'socket' in event ? sockets[event.socket] : undefined;
    if (socket === undefined || !('socket' in event)) continue;
    waited(socket.waitsSince);
    if (event.type === 'data' || event.type === 'connected') {
      sockets[event.socket] = { ...socket, isConnected: true, waitsSince: null };
      continue;
    }
    giveUp(event.socket, socket);
    delete sockets[event.socket];
    hasBrokenConnection ||= !isClient && (event.type === 'reset' || hasLostPeer);
  }
  // An idle connection may have a transaction. A pool that loses all of its connections at once counts as one.
  if (hasBrokenConnection) added.timeouts ||= 1;

  const waitedBefore = { ...sockets };
  for (const action of output.actions) {
    if (action.type === 'mark' && action.name === 'exited') {
      if (!isTerminating && (action.data as { readonly reason?: string }).reason) added.crashes++;
      isTerminating = false;
      for (const id of Object.keys(sockets)) delete sockets[id];
    }
    if (action.type === 'connect')
      sockets[action.socket] = { openedAt: now, isConnected: false, waitsSince: now };
    const socket = 'socket' in action ? sockets[action.socket] : undefined;
    if (socket === undefined || !('socket' in action)) continue;
    if (action.type === 'write')
      sockets[action.socket] = { ...socket, waitsSince: socket.waitsSince ?? now };
    if (action.type !== 'end' && action.type !== 'close' && action.type !== 'abort') continue;
    // What is written together with the end, such as the Terminate of PostgreSQL, expects no response.
    if (typeof waitedBefore[action.socket]?.waitsSince === 'number') giveUp(action.socket, socket);
    delete sockets[action.socket];
  }
  const { wakeAt: dueAt, timers = [] } = output;
  const armedAt = timers.flatMap((timer) => (timer.dueAt === dueAt ? timer.dueAt - timer.ms : []));
  return {
    requests: { sockets, dueAt, armedAt, isTerminating },
    added: Object.values(added).some((count) => count > 0) ? added : undefined,
  };
}

const isSameTime = (a: number, b: number): boolean => Math.abs(a - b) < 0.001;
