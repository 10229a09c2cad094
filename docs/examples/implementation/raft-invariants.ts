// The five properties of Figure 3 of the Raft paper, for fixed members and an uncompacted log.
import { invariant, type Observer, type ProcessView } from 'counterpoint';

type Entry = { term: number; command: string | null };
/** `commitIndex` is the number of committed entries of `log`. */
export type RaftState = { term: number; isLeader: boolean; log: Entry[]; commitIndex: number };

/** A crash erases a server's state, so elections and commits are remembered from marks. */
interface Observed {
  leaders: { process: string; term: number; log: Entry[] }[];
  committed: { entry: Entry; inTerm: number }[];
  conflicts: Entry[];
  hasOverwritten: boolean;
}
type Cluster = { all: readonly ProcessView[]; observed: Observed };

export const observe: Observer<Observed> = {
  initial: { leaders: [], committed: [], conflicts: [], hasOverwritten: false },
  on(seen, { name, data, process }) {
    if (name === 'overwritten') return { ...seen, hasOverwritten: true };
    if (name !== 'elected' && name !== 'committed') return seen;
    const { term, log } = data as RaftState;
    if (name === 'elected') return { ...seen, leaders: [...seen.leaders, { process, term, log }] };
    const added = log.slice(seen.committed.length).map((entry) => ({ entry, inTerm: term }));
    const committed = [...seen.committed, ...added];
    const conflicts = log.filter((entry, at) => !isSame(entry, committed[at]?.entry));
    return { ...seen, committed, conflicts: [...seen.conflicts, ...conflicts] };
  },
};

const isSame = (a?: Entry, b?: Entry) => a?.term === b?.term && a?.command === b?.command;
const stateOf = (server?: ProcessView) => (server?.up ? (server.context as RaftState) : undefined);
export const startsWith = (log: Entry[], prefix: Entry[]) =>
  prefix.every((one, at) => isSame(one, log[at]));

const onceElected = { premise: ({ observed }: Cluster) => observed.leaders.length > 0 };
const onceCommitted = { premise: ({ observed }: Cluster) => observed.committed.length > 1 };

export const properties = [
  invariant(
    'election safety',
    ({ observed: { leaders } }: Cluster) =>
      leaders.every((a) => leaders.every((b) => a.term !== b.term || a.process === b.process)),
    onceElected,
  ),
  invariant('leader append-only', ({ observed }: Cluster) => !observed.hasOverwritten, onceElected),
  invariant(
    'log matching',
    ({ all }: Cluster) => {
      const logs = all.map((server) => stateOf(server)?.log ?? []);
      const match = (a: Entry[], b: Entry[]) =>
        startsWith(b, a.slice(0, a.findLastIndex(({ term }, at) => term === b[at]?.term) + 1));
      return logs.every((a, at) => logs.slice(0, at).every((b) => match(a, b)));
    },
    onceCommitted,
  ),
  invariant(
    'leader completeness',
    ({ observed: { leaders, committed } }: Cluster) =>
      leaders.every(({ term, log }) =>
        committed.every(({ entry, inTerm }, at) => term <= inTerm || isSame(log[at], entry)),
      ),
    onceCommitted,
  ),
  invariant(
    'state machine safety',
    ({ observed }: Cluster) => observed.conflicts.length === 0,
    onceCommitted,
  ),
  // A lost entry breaks this lemma long before a leader lacks it. A crashed server is judged after its restart.
  invariant(
    'committed on a majority',
    ({ all, observed: { committed } }: Cluster) =>
      committed.every(({ entry }, at) => {
        const holders = all.map(stateOf).filter((state) => !state || isSame(state.log[at], entry));
        return holders.length > all.length / 2;
      }),
    onceCommitted,
  ),
];
