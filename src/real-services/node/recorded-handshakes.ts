/**
 * Lets the stores of a replay introduce themselves as they did in the recording. Their version and build are in every
 * handshake, so a run could otherwise be replayed only with the very same installation.
 */
import {
  type Address,
  type Message,
  type NodeId,
  nodeOfAddress,
} from '../../model/machine/effects.ts';
import type { Segment } from './tcp-state.ts';

let recorded: ReadonlyMap<string, string> | undefined;

export function withRecordedHandshakes<T>(
  messages: readonly { readonly to: Address; readonly message: Message }[],
  work: () => T,
): T {
  const outer = recorded;
  recorded = new Map(
    messages.flatMap(({ to, message }) => {
      const segment = message as Segment;
      const data = segment.tcp?.data;
      return data && isHandshake(segment) ? [[placeOf(nodeOfAddress(to), segment), data]] : [];
    }),
  );
  try {
    return work();
  } finally {
    recorded = outer;
  }
}

/** The segment that a node sends in place of this one. */
export function asRecorded(peer: NodeId, segment: Segment): Segment {
  const data = recorded?.get(placeOf(peer, segment));
  if (data === undefined || !isHandshake(segment)) return segment;
  return { ...segment, tcp: { ...segment.tcp, data } };
}

const placeOf = (peer: NodeId, { type, tcp }: Segment): string =>
  `${peer} ${type} ${tcp.source} ${tcp.target} ${tcp.seq}`;

/** One row with one column: the result of `version()`, or of `SHOW` for the version. ORMs ask when they connect. */
const versionResult =
  /^(?:[12].{4})*T.{6}(?:[^\0]*\0.{18}D.{10}PostgreSQL \d[^\0]*-bit|server_version(?:_num)?\0.{18}D.{10}[^\0]*(?=C.{4}SHOW))C.{4}[^\0]*\0(?:Z.{5})?$/s;

/** It comes from the end that has accepted the connection. PostgreSQL begins with `R` only if it accepts the session. */
const isHandshake = ({ type, tcp: { source, data = '' } }: Segment): boolean =>
  source.includes(':in') &&
  (type === 'Redis session' ||
    (type === 'SQL session' && data.startsWith('R')) ||
    versionResult.test(data));
