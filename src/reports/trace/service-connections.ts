/** The connections of real services to their stores, and the source lines of what programs send. */

import type { Lane, SourceLine } from '../../model/calls/call-trace.ts';
import type { NewDraft } from '../../model/calls/drafts.ts';
import type { RunDetails } from '../../model/system/opaque-execution.ts';
import type { ApplicationEntry } from '../story/application-trace.ts';

interface Session {
  readonly client: string;
  readonly session: number;
}

/** Lists by key, from which items are taken in their order. */
export function queuesOf<T>(items: readonly T[], keyOf: (item: T) => string): Map<string, T[]> {
  const queues = new Map<string, T[]>();
  for (const item of items) {
    if (!queues.has(keyOf(item))) queues.set(keyOf(item), []);
    queues.get(keyOf(item))?.push(item);
  }
  return queues;
}

export interface Origin {
  readonly source?: SourceLine | undefined;
  /** The program, and the HTTP request that it serves. */
  readonly request?: string | undefined;
}

/** The lane of a connection, its store, and what has sent its latest request. */
export type Connection = Pick<NewDraft, 'lane' | 'target' | 'locate'> & Pick<Origin, 'request'>;

export class Connections {
  readonly lanes = new Map<string, Lane & { readonly store: string }>();
  readonly #writes: Map<string, RunDetails['writes'][number][]>;
  readonly #lockWaits: Map<string, RunDetails['lockWaits'][number][]>;
  /** By store and session: its lane, and its client's end of the connection. */
  readonly #sessions = new Map<string, { readonly lane: string; socket?: string }>();
  readonly #lastOrigins = new Map<string | undefined, Origin>();

  constructor({ writes, lockWaits }: RunDetails) {
    this.#writes = queuesOf(writes, ({ node, socket, data }) => `${node} ${socket} ${data}`);
    this.#lockWaits = queuesOf(lockWaits, ({ node, session }) => `${node} ${session}`);
  }

  /** What has sent the message of this entry, if it has one. Call it once for each entry. */
  originOf({ decision, transit, statements = [], commands = [] }: ApplicationEntry): Origin {
    if (transit === undefined || !('message' in decision)) return {};
    // Equal messages on different connections can overtake each other.
    const socket = transit.connection.split(':').at(-1);
    const write = this.#writes.get(`${decision.from} ${socket} ${transit.data}`)?.shift();
    const request = write?.request === undefined ? undefined : `${write.node} ${write.request}`;
    const origin = { source: write?.source, request };
    this.#lastOrigins.set(transit.connection, origin);
    // A store first executes what has just arrived.
    const [first] = [...statements, ...commands];
    if (first?.client === decision.from)
      this.#sessionOf(decision.to, first).socket = transit.connection;
    return origin;
  }

  of(store: string, session: Session): Connection {
    const { lane, socket } = this.#sessionOf(store, session);
    const { source, request } = this.#lastOrigins.get(socket) ?? {};
    return { lane, target: store, locate: () => source, request };
  }

  /** The lanes for which a statement has just begun to wait. */
  lockHolders(store: string, { session }: Session): readonly string[] {
    const { holders = [] } = this.#lockWaits.get(`${store} ${session}`)?.shift() ?? {};
    return holders.flatMap((holder) => this.#sessions.get(`${store} ${holder}`)?.lane ?? []);
  }

  #sessionOf(store: string, { client, session }: Session) {
    const [key, plain] = [`${store} ${session}`, `${client} #${session}`];
    // Each store numbers its sessions, and begins again when it restarts.
    const lane = (this.lanes.get(plain)?.store ?? store) === store ? plain : `${plain} to ${store}`;
    this.lanes.set(lane, { name: lane, kind: 'connection', owner: client, store });
    const known = this.#sessions.get(key);
    const current = known?.lane === lane ? known : { lane };
    this.#sessions.set(key, current);
    return current;
  }
}
