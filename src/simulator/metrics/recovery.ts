/** Decides whether the requests at the end of the load are enough to show a recovery, or its absence. */

export const impairment = {
  /** In an incident, this share of the requests is impaired, or `rise` times the share in the best period. */
  share: 0.1,
  rise: 3,
  /** So few errors come by chance. */
  strayErrors: 2,
  /** Up to this share, only a significant rise counts against a recovery. */
  negligibleShare: 0.01,
} as const;

export interface ImpairedCount {
  readonly impaired: number;
  readonly requests: number;
}

/** The requests by which the end of an incident is judged. */
export interface RecoveryEvidence {
  /** The requests before their first incident. */
  readonly before: ImpairedCount;
  /** The requests from `sinceMs` to the end of the load. */
  readonly since: ImpairedCount;
  readonly sinceMs: number;
  /** How long those would have had to last for a recovery, if they ended sooner. */
  readonly neededMs?: number;
  /** Whether they are too few to tell a recovery from chance. */
  readonly isUndecided: boolean;
}

/** Half of the 95th percentile of the chi-squared distribution with one degree of freedom. */
const criticalLogLikelihoodRatio = 1.92;

export const shareOf = ({ impaired, requests }: ImpairedCount, moreErrors = 0): number =>
  (impaired + moreErrors) / requests;

/** Whether the rise remains without the stray errors of either side. */
export const hasRisen = (count: ImpairedCount, usual: ImpairedCount): boolean =>
  shareOf(count, -impairment.strayErrors) >=
  impairment.rise * shareOf(usual, impairment.strayErrors);

export const isClearlyImpaired = (count: ImpairedCount, before: ImpairedCount): boolean =>
  hasRisen(count, before) || comparedWithThreshold(count) > 0;

export function isClearlyHealthy(count: ImpairedCount, before: ImpairedCount): boolean {
  const mayHaveRisen =
    before.requests > 0 &&
    count.impaired > impairment.strayErrors &&
    shareOf(count) > Math.max(impairment.negligibleShare, shareOf(before)) &&
    shareOf(count) >= impairment.rise * shareOf(before, -impairment.strayErrors);
  return count.impaired === 0 || (!mayHaveRisen && comparedWithThreshold(count) < 0);
}

/** A likelihood-ratio test: the sign of the difference from `impairment.share`, or 0 if it is not significant. */
function comparedWithThreshold(count: ImpairedCount): number {
  const isSignificant = logLikelihoodRatio(count, impairment.share) >= criticalLogLikelihoodRatio;
  return isSignificant ? Math.sign(shareOf(count) - impairment.share) : 0;
}

/** How much better its own share explains the count than the given one. */
export function logLikelihoodRatio({ impaired, requests }: ImpairedCount, share: number): number {
  const term = (observed: number, mean: number) => observed && observed * Math.log(observed / mean);
  return term(impaired, share * requests) + term(requests - impaired, (1 - share) * requests);
}
