/** Wrong solutions of the labs, each with the requirements that it fails, and why. */
import type { CoordinatorRecord, ParticipantRecord } from '../../labs/1-recovery/rules.ts';
import type { Responses } from '../../labs/2-partition/rules.ts';
import type { Entry } from '../../labs/3-commit-rule/rules.ts';
import type { WrongSolution } from './grading.ts';
import { wrongConsumers } from './wrong-consumers.ts';
import { wrongPolicies } from './wrong-policies.ts';
import { wrongSagas } from './wrong-sagas.ts';

const hasMajority = ({ uncertain, committable, sites }: Responses): boolean =>
  2 * (uncertain + committable) > sites;
const decideByState = ({ committable }: Responses) => (committable > 0 ? 'commit' : 'abort');

const firstDecision = (records: readonly CoordinatorRecord[]) =>
  records.find(
    (record): record is Exclude<CoordinatorRecord, { record: 'end' }> => record.record !== 'end',
  );

export const wrongSolutions: readonly WrongSolution[] = [
  {
    lab: '1-recovery',
    bug: 'A participant that has not voted waits for a decision.',
    rules: {
      restartParticipant: (records: readonly ParticipantRecord[]) =>
        ({ commit: 'committed', abort: 'aborted', prepared: 'in doubt' })[
          records.at(-1) ?? 'prepared'
        ],
    },
    fails: [1],
    reason: 'only a prepared participant is in doubt',
  },
  {
    lab: '1-recovery',
    bug: 'A participant in doubt aborts when it restarts.',
    rules: {
      restartParticipant: (records: readonly ParticipantRecord[]) =>
        records.at(-1) === 'commit' ? 'committed' : 'aborted',
    },
    fails: [2],
    reason: 'AC1 agreement',
  },
  {
    lab: '1-recovery',
    bug: 'A participant inquires, although it has the decision on disk.',
    rules: {
      restartParticipant: (records: readonly ParticipantRecord[]) =>
        records.includes('prepared') ? 'in doubt' : 'aborted',
    },
    fails: [3],
    reason: 'AC2 finality',
  },
  {
    lab: '1-recovery',
    bug: 'A participant inquires, although it has aborted.',
    rules: {
      restartParticipant: (records: readonly ParticipantRecord[]) => {
        if (records.length === 0) return 'aborted';
        return records.includes('commit') ? 'committed' : 'in doubt';
      },
    },
    fails: [3],
    reason: 'only a prepared participant is in doubt',
  },
  {
    lab: '1-recovery',
    bug: 'A coordinator without a record commits.',
    rules: {
      restartCoordinator: (records: readonly CoordinatorRecord[]) => {
        const decisionRecord = firstDecision(records);
        return {
          decision: decisionRecord?.record ?? 'commit',
          notify: decisionRecord?.notify ?? [],
        };
      },
    },
    fails: [4],
    reason: 'AC3 commit validity',
  },
  {
    lab: '1-recovery',
    bug: 'A coordinator that restarts always aborts.',
    rules: {
      restartCoordinator: (records: readonly CoordinatorRecord[]) => ({
        decision: 'abort',
        notify: firstDecision(records)?.notify ?? [],
      }),
    },
    fails: [5],
    reason: 'AC2 finality',
  },
  {
    lab: '1-recovery',
    bug: 'A coordinator keeps its decision and notifies only the first participant.',
    rules: {
      restartCoordinator: (records: readonly CoordinatorRecord[]) => {
        const decisionRecord = firstDecision(records);
        return {
          decision: decisionRecord?.record ?? 'abort',
          notify: decisionRecord?.notify.slice(0, 1) ?? [],
        };
      },
    },
    fails: [5],
    reason: 'AC1 agreement',
  },
  {
    lab: '1-recovery',
    bug: 'An inquiry about an unknown transaction gets COMMIT.',
    rules: { answerUnknown: () => 'COMMIT' },
    fails: [6],
    reason: 'AC3 commit validity',
  },
  {
    lab: '1-recovery',
    bug: 'A coordinator without a record commits, unless there is only one participant.',
    rules: {
      restartCoordinator: (records: readonly CoordinatorRecord[], notify: readonly string[]) => ({
        decision: firstDecision(records)?.record ?? (notify.length > 1 ? 'commit' : 'abort'),
        notify,
      }),
    },
    fails: [4],
    reason: 'With 2 participants and no log, your rule decides commit',
  },
  {
    lab: '1-recovery',
    bug: 'A coordinator notifies at most two participants.',
    rules: {
      restartCoordinator: (records: readonly CoordinatorRecord[], all: readonly string[]) => ({
        decision: firstDecision(records)?.record ?? 'abort',
        notify: all.slice(0, 2),
      }),
    },
    fails: [5],
    reason: 'With 3 participants and the log commit, your rule does not notify p3',
  },
  {
    lab: '1-recovery',
    bug: 'A coordinator takes a decision that goes to more than two participants for a commit.',
    rules: {
      restartCoordinator: (records: readonly CoordinatorRecord[]) => {
        const { record = 'abort', notify = [] } = firstDecision(records) ?? {};
        return { decision: notify.length > 2 ? 'commit' : record, notify };
      },
    },
    fails: [5],
    reason: 'With 3 participants and the log abort, your rule decides commit',
  },
  {
    lab: '2-partition',
    bug: 'The network splits before the votes.',
    rules: { splitNetwork: () => ({ side: ['coordinator', 'p1'], atMs: 5 }) },
    fails: [1],
    reason: 'all sites still agree',
  },
  {
    lab: '2-partition',
    bug: 'The rule of three-phase commit: the silent are dead.',
    rules: { decide: decideByState },
    fails: [4, 5],
    reason: '"agreement"',
  },
  {
    lab: '2-partition',
    bug: 'A coordinator always aborts.',
    rules: { decide: () => 'abort' },
    fails: [2, 3, 4],
    reason: 'abort only after a no',
  },
  {
    lab: '2-partition',
    bug: 'A coordinator of a majority always commits.',
    rules: { decide: (responses: Responses) => (hasMajority(responses) ? 'commit' : 'wait') },
    fails: [3, 4],
    reason: '"agreement"',
  },
  {
    lab: '2-partition',
    bug: 'Half of the sites are enough.',
    rules: {
      decide: (responses: Responses) =>
        2 * (responses.uncertain + responses.committable) < responses.sites
          ? 'wait'
          : decideByState(responses),
    },
    fails: [5],
    reason: '"agreement"',
  },
  {
    lab: '2-partition',
    bug: 'Two responses are enough, however many sites there are.',
    rules: {
      decide: (responses: Responses) =>
        responses.uncertain + responses.committable < 2 ? 'wait' : decideByState(responses),
    },
    fails: [5],
    reason: 'With 4 sites',
  },
  {
    lab: '2-partition',
    bug: 'A coordinator waits until all have responded.',
    rules: {
      decide: (responses: Responses) =>
        responses.uncertain + responses.committable < responses.sites
          ? 'wait'
          : decideByState(responses),
    },
    fails: [3, 4],
    reason: 'the majority decides',
  },
  {
    lab: '2-partition',
    bug: 'A coordinator always waits.',
    rules: { decide: () => 'wait' },
    fails: [2, 3, 4],
    reason: 'the majority decides',
  },
  {
    lab: '3-commit-rule',
    bug: 'Half of the copies are enough.',
    rules: {
      mayCommit: ({ term, currentTerm, copies, servers }: Entry) =>
        2 * copies >= servers && term === currentTerm,
    },
    fails: [1],
    reason: 'durability',
  },
  {
    lab: '3-commit-rule',
    bug: 'Copies of entries of earlier terms are counted too.',
    rules: { mayCommit: ({ copies, servers }: Entry) => 2 * copies > servers },
    fails: [2],
    reason: 's1 committed entry 1 of term 1; s3 is the leader of term 4 without it',
  },
  {
    lab: '3-commit-rule',
    bug: 'An entry is committed when all servers have it.',
    rules: {
      mayCommit: ({ term, currentTerm, copies, servers }: Entry) =>
        copies === servers && term === currentTerm,
    },
    fails: [3],
    reason: 'progress',
  },
  {
    lab: '3-commit-rule',
    bug: 'Nothing is ever committed.',
    rules: { mayCommit: () => false },
    fails: [1, 2, 3],
    reason: 'this is unreachable: an entry is committed',
  },
  {
    lab: '3-commit-rule',
    bug: 'All servers but one are a quorum, which is right only for three and four servers.',
    rules: {
      mayCommit: ({ term, currentTerm, copies, servers }: Entry) =>
        copies >= servers - 1 && term === currentTerm,
    },
    fails: [1, 3],
    reason: 'on 1 of 2 servers',
  },
  {
    lab: '2-partition',
    bug: 'All sites but one are a quorum.',
    rules: {
      decide: (responses: Responses) =>
        responses.uncertain + responses.committable < Math.max(2, responses.sites - 1)
          ? 'wait'
          : decideByState(responses),
    },
    fails: [4],
    reason: 'of 5 sites, your rule waits',
  },
  ...wrongSagas,
  ...wrongConsumers,
  ...wrongPolicies,
];
