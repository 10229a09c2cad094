/**
 * The decision rules of an elected coordinator: Skeen's (1982) and those of E3PC (Keidar and Dolev 1998). A reported
 * decision takes precedence over both.
 */
import type { Address } from '../../../model/machine/effects.ts';
import type { DurablePhase, Report } from './messages.ts';
import { type Quorums, weightOf } from './quorums.ts';

/** The reports received so far, by participant. */
export type Reports = Readonly<Record<Address, Report>>;

export interface Rules {
  /** Whether the coordinator should move the eligible participants to pre-commit, and then commit. */
  commits(reports: Reports, quorums: Quorums): boolean;
  /**
   * Whether the coordinator should move the eligible participants to pre-abort, and then abort. The commit rule takes
   * precedence.
   */
  aborts(reports: Reports, quorums: Quorums): boolean;
}

const sitesInState = (reports: Reports, ...phases: readonly DurablePhase[]): readonly Address[] =>
  Object.keys(reports).filter((address) =>
    (phases as readonly string[]).includes(reports[address]?.standing ?? ''),
  );

/** Skeen: a pre-committed participant never becomes pre-aborted, nor the other way round. */
export const quorumRules: Rules = {
  /** A pre-committed participant proves that all voted yes. */
  commits: (reports, quorums) =>
    sitesInState(reports, 'pre-committed').length > 0 &&
    weightOf(quorums, sitesInState(reports, 'pre-committed', 'waiting')) >= quorums.commitQuorum,
  aborts: (reports, quorums) =>
    weightOf(quorums, sitesInState(reports, 'pre-aborted', 'waiting')) >= quorums.abortQuorum,
};

/** The reports with the latest attempt. One coordinator made that attempt, so they all have the same state. */
function withLatestAttempt(reports: Reports): readonly Report[] {
  const last = Math.max(...Object.values(reports).map(({ attempt }) => attempt));
  return Object.values(reports).filter(({ attempt }) => attempt === last);
}

/** The E3PC rules (Keidar and Dolev): once a majority has responded, continue the latest attempt. */
export const enhancedRules: Rules = {
  commits: (reports, quorums) =>
    weightOf(quorums, Object.keys(reports)) >= quorums.commitQuorum &&
    withLatestAttempt(reports).some(({ standing }) => standing === 'pre-committed'),
  aborts: (reports, quorums) =>
    weightOf(quorums, Object.keys(reports)) >= quorums.abortQuorum &&
    withLatestAttempt(reports).every(({ standing }) => standing !== 'pre-committed'),
};
