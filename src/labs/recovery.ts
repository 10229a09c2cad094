/**
 * The grader of lab 1. Each requirement uses the student's rule for one recovery case, and the real implementation for
 * all other cases.
 */
import { emit } from 'xstate';
import { type AnySystem, invariant, send, type Variation, variant } from '../index.ts';
import { twoPhaseCommit } from '../protocols/index.ts';
import {
  forAll,
  type Lab,
  type LabTest,
  modelCheck,
  oneOf,
  type Requirement,
  range,
} from './lab.ts';

export type ParticipantRecord = 'prepared' | 'commit' | 'abort';

export type CoordinatorRecord =
  | { readonly record: 'commit' | 'abort'; readonly notify: readonly string[] }
  | { readonly record: 'end' };

interface Recovery {
  readonly decision: 'commit' | 'abort';
  readonly notify?: readonly string[];
  /** The name of `notify` in earlier starter files. */
  readonly tell?: readonly string[];
}

type Rules = {
  restartParticipant(records: readonly ParticipantRecord[]): keyof typeof recoveredStates;
  restartCoordinator(
    records: readonly CoordinatorRecord[],
    participants: readonly string[],
  ): Recovery;
  answerUnknown(): 'COMMIT' | 'ABORT';
};

type Recover = NonNullable<Variation['recover']>[string];

/** A participant holds no locks before it has voted yes, or after it has logged the decision. */
const noNeedlessDoubt = invariant<{
  readonly all: readonly {
    readonly address: string;
    readonly up: boolean;
    in(state: string): boolean;
  }[];
  records(address: string): {
    readonly durable: readonly unknown[];
    readonly tail: readonly unknown[];
  };
}>('only a prepared participant is in doubt', ({ all, records }) =>
  all.every((process) => {
    if (process.address === 'coordinator' || !process.up || !process.in('prepared')) return true;
    const { durable, tail } = records(process.address);
    const last = [...durable, ...tail].at(-1) as { readonly record: string } | undefined;
    return last?.record === 'prepared';
  }),
);

const system = variant(twoPhaseCommit, 'lab', {
  properties: [...twoPhaseCommit.properties, noNeedlessDoubt] as never,
}) as AnySystem;

const atomicCommit = ['AC1 agreement', 'AC2 finality', 'AC3 commit validity', 'AC5 termination'];

/**
 * Creates a test with one crash. A single participant exposes most bugs in a small state space; two participants also
 * expose bugs in which a participant is skipped or has not voted.
 */
function survivesCrash(variation: Variation, participants = 1, properties = atomicCommit): LabTest {
  return modelCheck(variant(system, 'yours', variation), {
    parameters: { participants },
    scope: { crashes: 1, loss: false, duplication: false },
    properties,
  });
}

const recoveredStates = { aborted: 'abort', committed: 'commit', 'in doubt': 'prepared' } as const;

function participantWhere(
  { restartParticipant }: Rules,
  isCase: (last: ParticipantRecord | undefined) => boolean,
): Variation {
  const recover: Recover = (log, original) => {
    const records = (log as readonly { readonly record: ParticipantRecord }[]).map(
      ({ record }) => record,
    );
    if (!isCase(records.at(-1))) return original(log);
    return {
      ...(original(log) as object),
      recovered: recoveredStates[restartParticipant(records)],
    };
  };
  return { recover: { participant: recover } };
}

function coordinatorWhere(
  { restartCoordinator }: Rules,
  isCase: (records: readonly CoordinatorRecord[]) => boolean,
): Variation {
  const recover: Recover = (log, original) => {
    const records = log as readonly CoordinatorRecord[];
    if (!isCase(records)) return original(log);
    const input = original(log) as { readonly participants: readonly string[] };
    // Pass copies of the records and participants, since the student's rule may mutate them.
    const { decision, notify, tell } = restartCoordinator(structuredClone(records), [
      ...input.participants,
    ]);
    return { ...input, recovered: { decision, notify: notify ?? tell } };
  };
  return { recover: { coordinator: recover } };
}

interface Restart {
  readonly records: readonly CoordinatorRecord[];
  readonly participants: readonly string[];
}

const subsetsOf = (items: readonly string[]): readonly (readonly string[])[] =>
  items.reduce<string[][]>((sets, item) => sets.flatMap((set) => [set, [...set, item]]), [[]]);

/** Every log of a coordinator with up to nine participants. An abort is not sent to those that voted no. */
const allRestarts: readonly Restart[] = range(1, 9).flatMap((count) => {
  const participants = range(1, count).map((number) => `p${number}`);
  const decisions: readonly CoordinatorRecord[] = [
    { record: 'commit', notify: participants },
    ...subsetsOf(participants).map((notify) => ({ record: 'abort', notify }) as const),
  ];
  const logs = decisions.flatMap((decision) => [
    [decision],
    [decision, { record: 'end' } as const],
  ]);
  return [[], ...logs].map((records) => ({ records, participants }));
});

/**
 * Calls the coordinator's rule on each of these logs. Only a commit must be sent again: a participant that misses an
 * abort inquires, and gets the presumed decision.
 */
function recoversEveryLog({ restartCoordinator }: Rules, hasRecords: boolean): LabTest {
  const restarts = allRestarts.filter(({ records }) => records.length > 0 === hasRecords);
  return forAll(restarts, ({ records, participants }) => {
    const recovery = restartCoordinator(structuredClone(records), [...participants]);
    const { decision, tell = [], notify = tell } = recovery;
    const logged = records[0]?.record;
    const log = hasRecords ? `the log ${records.map(({ record }) => record).join(', ')}` : 'no log';
    const count = `${participants.length} participant${participants.length > 1 ? 's' : ''}`;
    const situation = `With ${count} and ${log}, your rule`;
    if (decision !== (logged ?? 'abort'))
      return `${situation} decides ${decision}, although ${hasRecords ? `${logged} may have been sent` : 'a participant may have voted no'}.`;
    const stranger = notify.find((address) => !participants.includes(address));
    if (stranger !== undefined) return `${situation} notifies ${stranger}, which does not exist.`;
    const skipped = participants.find((address) => !notify.includes(address));
    return (
      logged === 'commit' &&
      records.length === 1 &&
      skipped !== undefined &&
      `${situation} does not notify ${skipped}. The coordinator then forgets the commit, and ${skipped} aborts.`
    );
  });
}

const requirements: readonly Requirement<Rules>[] = [
  {
    title: 'A participant that restarts with an empty log needs no decision.',
    hint: 'Could any node commit without the yes vote of this participant?',
    points: 1,
    tests: (rules) => {
      const variation = participantWhere(rules, (last) => last === undefined);
      return [survivesCrash(variation, 1, [...atomicCommit, noNeedlessDoubt.name])];
    },
  },
  {
    title: 'A participant that restarts after voting yes stays prepared.',
    hint: 'What may the coordinator have decided while the participant was down?',
    points: 2,
    tests: (rules) => [survivesCrash(participantWhere(rules, (last) => last === 'prepared'))],
  },
  {
    title: 'A participant that restarts with a logged decision keeps it.',
    hint: 'Who could still send it the decision, once all others have forgotten the transaction?',
    points: 1,
    tests: (rules) => {
      const variation = participantWhere(rules, (last) => last === 'commit' || last === 'abort');
      return [survivesCrash(variation), survivesCrash(variation, 1, [noNeedlessDoubt.name])];
    },
  },
  {
    title: 'A coordinator that restarts without a logged decision decides safely.',
    hint: 'Can a participant have received COMMIT before the decision was durable?',
    points: 2,
    tests: (rules) => [
      survivesCrash(coordinatorWhere(rules, (records) => records.length === 0)),
      recoversEveryLog(rules, false),
    ],
  },
  {
    title: 'A coordinator that restarts with a logged decision sends it to all who need it.',
    hint: 'Which records can be in the log, and what does each say about the decision and its recipients?',
    points: 3,
    tests: (rules) => {
      const variation = coordinatorWhere(rules, (records) => records.length > 0);
      return [survivesCrash(variation), survivesCrash(variation, 2), recoversEveryLog(rules, true)];
    },
  },
  {
    title: 'An inquiry about an unknown transaction gets a safe response.',
    hint: 'After which decision does the coordinator wait for every acknowledgement before it forgets?',
    points: 1,
    tests: ({ answerUnknown }) => {
      const tellPresumed = emit(({ event }) =>
        send('from' in event ? String(event.from) : '', { type: answerUnknown() }),
      );
      const provide = { coordinator: { actions: { tellPresumed } as never } };
      return [survivesCrash({ provide }, 2)];
    },
  },
];

function isRecovery(value: unknown): boolean {
  const { decision, tell, notify = tell } = (value ?? {}) as Partial<Recovery>;
  const isDecision = decision === 'commit' || decision === 'abort';
  return (
    isDecision && Array.isArray(notify) && notify.every((address) => /^p\d+$/.test(String(address)))
  );
}

export const recovery: Lab<Rules> = {
  title: 'Lab 1: crash recovery in two-phase commit',
  returns: {
    restartParticipant: oneOf('aborted', 'committed', 'in doubt'),
    restartCoordinator: {
      isValid: isRecovery,
      expected:
        "a decision and a list of participants, such as { decision: 'abort', notify: ['p1'] }",
    },
    answerUnknown: oneOf('COMMIT', 'ABORT'),
  },
  requirements,
};
