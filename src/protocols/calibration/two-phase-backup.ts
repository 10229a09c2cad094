/**
 * Two-phase commit with a backup transaction manager (tlaplus/Examples, 2PCwithBTM.tla). All processes read shared
 * variables, so it is a transition system. As in TLC, a step has one successor for each witness of its existential
 * quantifier. That affects `generated`, but not `distinct` or `depth`.
 */
import { defineTransitionSystem, type Successor } from '../../model/system/transition-system.ts';
import { noneAbortedWhileOneCommitted, participants } from './tcommit.ts';

type RmState = 'working' | 'prepared' | 'committed' | 'aborted' | 'failed';
type ManagerPhase = 'start' | 'decideCommit' | 'decideAbort' | 'done';

interface State {
  readonly rms: readonly { readonly state: RmState; readonly done: boolean }[];
  /** The decision as the resource managers can see it. */
  readonly tm: 'init' | 'commit' | 'abort' | 'hidden';
  readonly tmStep: ManagerPhase | 'failAfterCommit' | 'failAfterAbort';
  readonly backupStep: ManagerPhase;
}

function count(rms: State['rms'], ...states: readonly RmState[]): number {
  return rms.filter(({ state }) => states.includes(state)).length;
}

/** The number of TLC witnesses for "every resource manager is prepared, or one is committed": one per true disjunct. */
function commitWitnesses(rms: State['rms']): number {
  const committed = count(rms, 'committed');
  return rms.reduce(
    (witnessCount, { state }) => witnessCount * ((state === 'prepared' ? 1 : 0) + committed),
    1,
  );
}

/** The number of TLC witnesses for "some resource manager is aborted or failed, and none is committed". */
function abortWitnesses(rms: State['rms']): number {
  return count(rms, 'committed') > 0 ? 0 : count(rms, 'aborted', 'failed');
}

function* rmSteps(state: State): Generator<Successor<State>> {
  const { rms, tm } = state;
  for (const [i, rm] of rms.entries()) {
    if (rm.done) continue;
    const successor = (label: string, after: RmState): Successor<State> => ({
      label: `${label} ${i + 1}`,
      state: { ...state, rms: rms.with(i, { ...rm, state: after }) },
    });
    if (rm.state !== 'working' && rm.state !== 'prepared') {
      yield {
        label: `rmEnd ${i + 1}`,
        state: { ...state, rms: rms.with(i, { ...rm, done: true }) },
      };
      continue;
    }
    if (rm.state === 'working') yield successor('rmPrepare', 'prepared');
    if (tm === 'commit') yield successor('rmCommit', 'committed');
    // The specification has two disjuncts here. If both hold, each yields a successor.
    if (rm.state === 'working') yield successor('rmAbort', 'aborted');
    if (tm === 'abort') yield successor('rmAbort', 'aborted');
    // At most one resource manager fails. After that, this step changes nothing.
    yield successor('rmFail', count(rms, 'failed') > 0 ? rm.state : 'failed');
  }
}

function* managerSteps(state: State): Generator<Successor<State>> {
  const { rms, tm, tmStep, backupStep } = state;
  const stepPerWitness = function* (witnessCount: number, label: string, changed: Partial<State>) {
    for (let witness = 0; witness < witnessCount; witness++)
      yield { label, state: { ...state, ...changed } };
  };
  if (tmStep === 'start') {
    yield* stepPerWitness(commitWitnesses(rms), 'tmChooseCommit', { tmStep: 'decideCommit' });
    yield* stepPerWitness(abortWitnesses(rms), 'tmChooseAbort', { tmStep: 'decideAbort' });
  }
  if (tmStep === 'decideCommit')
    yield* stepPerWitness(1, 'tmWriteCommit', { tm: 'commit', tmStep: 'failAfterCommit' });
  if (tmStep === 'decideAbort')
    yield* stepPerWitness(1, 'tmWriteAbort', { tm: 'abort', tmStep: 'failAfterAbort' });
  if (tmStep === 'failAfterCommit' || tmStep === 'failAfterAbort')
    yield* stepPerWitness(1, 'tmFail', { tm: 'hidden', tmStep: 'done' });
  if (backupStep === 'start' && tm === 'hidden') {
    yield* stepPerWitness(commitWitnesses(rms), 'backupChooseCommit', {
      backupStep: 'decideCommit',
    });
    yield* stepPerWitness(abortWitnesses(rms), 'backupChooseAbort', { backupStep: 'decideAbort' });
  }
  if (backupStep === 'decideCommit')
    yield* stepPerWitness(1, 'backupWriteCommit', { tm: 'commit', backupStep: 'done' });
  if (backupStep === 'decideAbort')
    yield* stepPerWitness(1, 'backupWriteAbort', { tm: 'abort', backupStep: 'done' });
  if (rms.every(({ done }) => done) && tmStep === 'done' && backupStep === 'done')
    yield { label: 'terminated', state };
}

export const twoPhaseBackup = defineTransitionSystem({
  name: 'calibration/two-phase-backup',
  description: 'Two-phase commit with a backup transaction manager, as published for TLC.',
  parameters: { participants },
  initial: (parameters): readonly State[] => [
    {
      rms: Array.from({ length: parameters.participants }, () => ({
        state: 'working',
        done: false,
      })),
      tm: 'init',
      tmStep: 'start',
      backupStep: 'start',
    },
  ],
  *next(state) {
    yield* rmSteps(state);
    yield* managerSteps(state);
  },
  properties: ({ invariant }) => [
    invariant(
      'consistency',
      ({ rms }) => noneAbortedWhileOneCommitted(rms.map(({ state }) => state)),
      { description: 'No resource manager is aborted while another is committed.' },
    ),
  ],
});
