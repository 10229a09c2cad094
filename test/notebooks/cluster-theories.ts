/** What each system of a live cluster must do when one of its nodes fails, and after its repair. */
import { expect } from 'vitest';
import type { Frame, NodePanel } from '../../src/explorer/cluster/protocol.ts';

interface Failure {
  readonly kind: 'crash' | 'isolation';
  readonly node: string;
  /** The cluster at the fault, `waitMs` later, and as long after the repair. */
  readonly before: Frame;
  readonly during: Frame;
  readonly after: Frame;
}

interface Theory {
  readonly momentsMs: readonly number[];
  /** Long enough for the system to recover. */
  readonly waitMs: number;
  readonly expect: (failure: Failure) => void;
}

const named = ({ nodes }: Frame, name: RegExp) => nodes.filter(({ id }) => name.test(id));
const othersOf = ({ during, node }: Failure, name: RegExp) =>
  named(during, name).filter(({ id, isUp }) => isUp && id !== node);
const cellsOf = ({ processes }: NodePanel) =>
  processes.flatMap(({ lists }) => lists.flatMap(([, cells]) => cells));
const hasDecided = ({ state }: NodePanel) => /committed|aborted/.test(state);

function expectSettled({ status }: Frame): void {
  expect(status.words).toMatch(/^Settled/);
}

/** A single failure leaves a majority, which has a leader that commits. */
const raft: Theory = {
  momentsMs: [100, 420, 1000],
  waitMs: 2400,
  expect({ kind, during, after, node }) {
    const isAlone = kind === 'isolation';
    expect(during.cuts).toHaveLength(isAlone ? 2 * (during.nodes.length - 1) : 0);
    const leaders = during.nodes.filter(
      ({ id, isUp, state }) => isUp && state === 'leader' && !(isAlone && id === node),
    );
    const hasCommitted = (leader: NodePanel) =>
      cellsOf(leader).some(({ hue, isPending }) => `term ${hue}` === leader.badge && !isPending);
    expect(leaders.map(hasCommitted)).toEqual([true]);
    expectSettled(after);
  },
};

/** The proposer needs no acceptor in particular, but nothing is learnt without the proposer. */
const paxos: Theory = {
  momentsMs: [5, 20, 30, 45],
  waitMs: 1000,
  expect({ during, after, node }) {
    const hasLearnt = (frame: Frame) =>
      named(frame, /^p1$/).some(({ processes }) => processes.some(({ badge }) => badge === 'v1'));
    expect([hasLearnt(during), hasLearnt(after)]).toEqual([node !== 'p1', true]);
    expectSettled(after);
  },
};

/** Prepared participants block exactly if no decision of the failed coordinator reaches them. */
const twoPhaseCommit: Theory = {
  momentsMs: [12, 20, 27, 42],
  waitMs: 2000,
  expect(failure) {
    const blocks = failure.node === 'coordinator' && !named(failure.before, /^p/).some(hasDecided);
    for (const other of othersOf(failure, /^p/)) expect(hasDecided(other)).toBe(!blocks);
    expectSettled(failure.after);
  },
};

/** The survivors always decide. Only a partition can make two sites decide differently. */
const threePhaseCommit: Theory = {
  momentsMs: [12, 20, 30, 40, 55],
  waitMs: 3000,
  expect(failure) {
    const { kind, after } = failure;
    expect(othersOf(failure, /^p/).filter((other) => !hasDecided(other))).toEqual([]);
    if (kind === 'isolation' && after.status.kind === 'violated')
      expect(after.status.words).toContain('AC1');
    else expectSettled(after);
  },
};

/** A durable workflow waits for a service that it needs, and ends once that is back. */
const workflow: Theory = {
  momentsMs: [15, 100, 700],
  waitMs: 2500,
  expect({ node, before, during, after }) {
    // The scenario crashes the first of three orchestrators, so a majority needs both others.
    if (/^(stock|orchestrator[23])$/.test(node) && before.atUs <= 15_000)
      expect(during.status.kind).not.toBe('settled');
    expectSettled(after);
  },
};

/** Every call has a timeout, so none is left open when the customers stop coming. */
const caller: Theory = {
  momentsMs: [500, 4000, 11_000],
  waitMs: 100_000,
  expect({ after }) {
    expect(after.status.kind).not.toMatch(/violated|blocked/);
    expect(after.nodes.flatMap(cellsOf)).toEqual([]);
  },
};

/** The alert fires while requests fail, and resolves afterwards. */
const monitor: Theory = {
  momentsMs: [20_000, 70_000, 200_000],
  waitMs: 150_000,
  expect({ kind, node, during, after }) {
    const alertIn = (frame: Frame) => named(frame, /^monitor$/)[0]?.state;
    if (node === 'payments' && (kind === 'isolation' || during.nodes.some(({ isUp }) => !isUp)))
      expect(alertIn(during)).toBe('alert firing');
    expect(alertIn(after)).toBe('alert inactive');
  },
};

/** By page. */
export const theories: Readonly<Record<string, Theory>> = {
  home: raft,
  '02-two-phase-commit': twoPhaseCommit,
  '03-three-phase-commit': threePhaseCommit,
  '04-paxos': paxos,
  '05-raft': raft,
  '07-workflows': workflow,
  '08-orchestrators': workflow,
  '09-retries': caller,
  '10-monitoring': monitor,
};
