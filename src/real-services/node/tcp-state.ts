/** The segments of the simulated TCP, and what a node remembers of its connections. */
import type { Message, NodeId } from '../../model/machine/effects.ts';

/** The message type of segments without data. */
export const controlLabel = 'TCP';

/**
 * What a host tells a peer until it is acknowledged, so that no fault leaves a connection open forever. After
 * `restarted`, the connections of earlier incarnations are reset, and after `killed` closed. `aborted` resets one.
 */
export type Notice = 'restarted' | 'killed' | 'aborted';

export interface Header {
  readonly kind: 'syn' | 'syn-ack' | 'data' | 'fin' | 'ack' | 'rst' | Notice;
  /** Endpoints are named `incarnation:socket` and never reused, so a late copy cannot enter a new connection. */
  readonly source: string;
  readonly target?: string;
  readonly seq?: number;
  readonly ack?: number;
  readonly port?: number;
  readonly data?: string;
  readonly code?: string;
}

export interface Segment {
  readonly type: string;
  readonly tcp: Header;
}

export interface Connection {
  readonly peer: NodeId;
  /** The other endpoint; unknown until its first segment arrives. */
  readonly remote?: string;
  readonly sent: number;
  readonly received: number;
  readonly unacknowledged: readonly Segment[];
  /** Segments that have overtaken an earlier one. */
  readonly early: readonly Header[];
  readonly retransmitAt: number;
  readonly timeoutMs: number;
  readonly hasEnded?: true;
  readonly hasPeerEnded?: true;
  readonly isClosed?: true;
}

export interface TcpState {
  /** The time at which the node started, in µs. */
  readonly incarnation: number;
  readonly accepted: number;
  readonly connections: Readonly<Record<string, Connection>>;
}

/** The first timeout is that of Linux. Its backoff ends earlier here, so that a run recovers soon after a fault. */
export const retransmission = { firstMs: 200, longestMs: 1000 };

export const newTcpState = (nowMs: number): TcpState => ({
  incarnation: Math.round(nowMs * 1000),
  accepted: 0,
  connections: {},
});

/** When the next unacknowledged segment is sent again. */
export function nextRetransmission({ connections }: TcpState): number | null {
  let earliest: number | null = null;
  for (const { unacknowledged, retransmitAt } of Object.values(connections))
    if (unacknowledged.length > 0 && retransmitAt < (earliest ?? Infinity)) earliest = retransmitAt;
  return earliest;
}

/** For a segment with data: the endpoint that sent it, and its place in the connection. */
export function segmentOf(message: Message) {
  const { tcp } = message as Partial<Segment>;
  return tcp?.kind === 'data' ? { connection: tcp.source, seq: tcp.seq ?? 0 } : undefined;
}
