/**
 * Which processes share a node, in the three placements under which Gray and Lamport (2006) and later authors count
 * messages. Sends within a node are not counted.
 */
import type { Address, NodeId } from '../../../model/machine/effects.ts';
import { defineNode, type Node, type Process } from '../../../model/machine/process.ts';
import type { Sites } from './ballots.ts';

/**
 * `apart`: one process per node. `leader-is-acceptor`: each leader shares an acceptor's node, and the initiator's vote
 * to the first acceptor starts the transaction; the paper counts messages this way when it assumes no co-location.
 * `co-located`: acceptors and leaders run on the participants' nodes, the first leader on the initiator's.
 */
export const placements = ['apart', 'leader-is-acceptor', 'co-located'] as const;
export type Placement = (typeof placements)[number];

export interface Counts {
  readonly participants: number;
  readonly acceptors: number;
  readonly leaders: number;
}

type Role = 'participant' | 'acceptor' | 'leader';
interface ProcessPlacement {
  readonly role: Role;
  readonly node: NodeId;
}

/** Each process and its node: participants, then acceptors, then leaders. */
function processPlacements(placement: Placement, { participants, acceptors, leaders }: Counts) {
  const isColocated = placement === 'co-located';
  const list = (
    role: Role,
    count: number,
    node: (index: number) => NodeId,
  ): readonly ProcessPlacement[] =>
    Array.from({ length: count }, (_, index) => ({ role, node: node(index + 1) }));
  const participant = (index: number): NodeId => `p${index}`;
  const acceptor = (index: number): NodeId =>
    isColocated && index <= participants ? participant(index) : `a${index}`;
  const leader = (index: number): NodeId => {
    if (isColocated && index <= participants) return participant(index);
    return placement === 'leader-is-acceptor' && index <= acceptors
      ? acceptor(index)
      : `leader${index}`;
  };
  return [
    ...list('participant', participants, participant),
    ...list('acceptor', acceptors, acceptor),
    ...list('leader', leaders, leader),
  ];
}

/** The address of each process. A process that is alone on its node has the node's name as its address. */
export function sitesOf(placement: Placement, counts: Counts): Sites {
  const entries = processPlacements(placement, counts);
  const sharesNode = ({ node }: ProcessPlacement): boolean =>
    entries.filter((entry) => entry.node === node).length > 1;
  const addresses = (role: Role): readonly Address[] =>
    entries
      .filter((entry) => entry.role === role)
      .map((entry) => (sharesNode(entry) ? `${entry.node}/${role}` : entry.node));
  return {
    participants: addresses('participant'),
    acceptors: addresses('acceptor'),
    leaders: addresses('leader'),
  };
}

/** The nodes with their processes. Each role's factory gets the process's index, from 0. */
export function hostNodes(
  placement: Placement,
  counts: Counts,
  factories: Readonly<Record<Role, (index: number) => Process>>,
): Record<string, Process | Node> {
  const processesByNode: Record<string, Record<string, Process>> = {};
  const nextIndex: Record<Role, number> = { participant: 0, acceptor: 0, leader: 0 };
  for (const { role, node } of processPlacements(placement, counts)) {
    processesByNode[node] = { ...processesByNode[node], [role]: factories[role](nextIndex[role]) };
    nextIndex[role] += 1;
  }
  return Object.fromEntries(
    Object.entries(processesByNode).map(([node, processes]) => {
      const [first, ...rest] = Object.values(processes);
      return [node, rest.length === 0 ? (first as Process) : defineNode({ processes })];
    }),
  );
}
