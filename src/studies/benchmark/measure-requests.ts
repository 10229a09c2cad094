/** The latency and the aborts of the requests in a testbed, as figures. */

import { formatCount } from '../../reports/page/cells.ts';
import { pluralize } from '../../reports/verdict/phrases.ts';
import { estimate, proportionEstimate } from '../../statistics/estimate.ts';
import type { QuantileEstimate } from '../../statistics/order-statistics.ts';
import { formatMs } from '../protocols/protocol-cells.ts';
import { windDownMs } from '../protocols/sample-requests.ts';
import { type AddedFaults, hasFaults } from './added-faults.ts';
import { auditFaults, auditSample, originsOf } from './audit.ts';
import { type Budget, longRunRequests } from './budget.ts';
import { driftsFrom, trendErrors, trendOf } from './drift.ts';
import { includesClientWait, isHeldUp, isMedianHeldUp } from './enough-clients.ts';
import { type Figure, hasValue, type Shown } from './figure.ts';
import { callerGroupsOf } from './own-keys.ts';
import { areDrawn } from './preset-faults.ts';
import { correlationOf } from './queueing.ts';
import { type LoadSample, sampleLoad } from './sample-load.ts';
import { hasFasterCaller } from './server-callers.ts';
import { ascending, canBound, meanOf, replicatedQuantile } from './steady-state.ts';
import { areCallersServers, type Testbed } from './testbed.ts';
import type { TimedRequest } from './time-requests.ts';

export const measureRequests = (testbed: Testbed, budget: Budget, faults: AddedFaults = []) =>
  figuresOf(testbed, sampleLoad(testbed, budget, faults), faults);

export type Latency = ReturnType<typeof figuresOf>;

/** A sample that is not what the testbed asks for gives no figure. */
export function figuresOf(testbed: Testbed, sample: LoadSample, faults: AddedFaults = []) {
  const { deployment } = testbed;
  const {
    replications,
    served,
    clients,
    scarce = [],
    isQueued = false,
    hasBursts = false,
  } = sample;
  const servedPerSecond = served?.value;
  const requests = replications.flat();
  // A few waits behind a retry raise the mean and the tail, but leave the median that is ranked.
  const lacksClients = scarce.length > 0 && isMedianHeldUp(sample);
  const answered = requests.filter(({ ms }) => ms < Infinity).sort((a, b) => a.endMs - b.endMs);
  const aborted = answered.filter(({ isAborted }) => isAborted);
  // The responses to overlapping requests cannot be paired with them, but are not missing.
  const unanswered = requests.some(({ isUnpaired }) => isUnpaired)
    ? 0
    : requests.length - answered.length;
  const silence =
    requests.length === 0
      ? 'the warm-up gets no response'
      : `${unanswered} of ${requests.length} requests get no response`;
  const audited = auditSample(testbed, sample) ?? auditFaults(testbed, requests, faults);
  // Without load, a client makes no request after one that gets no response, which skews the sample.
  const mismatch = audited && unanswered > 0 && deployment.perSecond === 0 ? silence : audited;
  const length = `in runs of ${formatCount(sample.perRun)} requests`;
  const scarceTypes = [
    ...new Set(requests.filter(({ process }) => scarce.includes(process)).map(({ type }) => type)),
  ]
    .sort()
    .join(', ');
  const clientLimit = areCallersServers(testbed)
    ? `one request at a time at ${pluralize(clients, 'server')}`
    : `too few clients (${scarce.length}${scarce.length < clients ? ` for ${scarceTypes}` : ''})`;
  // Fewer clients serve less, but no run shows whether more would serve the load.
  const servedLimit = areCallersServers(testbed) ? clientLimit : `${clientLimit} or overloaded`;
  const { missedTimerMs = 0, perRun } = sample;
  // A rare pause changes the tail and the aborts. In a queue, the backlog after a long one can move the median too.
  const isMedianInDoubt =
    isQueued &&
    missedTimerMs > Math.min(deployment.timeoutMs, (1000 * perRun) / deployment.perSecond);
  const withMissedTimer = (figure: Figure): Figure => {
    if (!missedTimerMs || !hasValue(figure)) return figure;
    const missed = `may miss the effect of a ${formatMs(missedTimerMs)} timer`;
    return { ...figure, note: [figure.note, missed].filter(Boolean).join('; ') };
  };
  // In a short run, the turns of the regions would look like a drift.
  const showsDrift = !hasFaults(faults) && perRun >= longRunRequests;
  const percentile = (level: number, isIncluded = (_: TimedRequest) => true): Figure => {
    const figure = quantileOf(level, isIncluded);
    if (showsDrift && driftsFrom(figure, level, requests.filter(isIncluded)))
      return { reason: `no steady state ${length}` };
    return level > 0.5 || isMedianInDoubt ? withMissedTimer(figure) : figure;
  };
  const hasGroupCommit =
    testbed.isOnce &&
    deployment.perSecond > 0 &&
    answered.slice(0, 1).some(({ rerun, endMs }) => rerun(endMs).metrics.writes.forced > 0);
  const [placed] = sample.placements ?? [];
  const groups = (placed?.ownKeys ? callerGroupsOf(placed) : []).map((callers) =>
    requests.filter(({ process }) => callers.includes(process)),
  );
  const quantileOf = (level: number, isIncluded: (request: TimedRequest) => boolean): Figure => {
    if (answered.length === 0) return { reason: silence };
    if (mismatch !== undefined) return { reason: mismatch };
    if (aborted.length === answered.length) return { reason: 'every request aborts or fails' };
    if (served) {
      const rate = formatRate(served);
      const outcome = aborted.length > 0 ? `answers ${rate}, aborts included` : `serves ${rate}`;
      return {
        reason: `${lacksClients ? servedLimit : 'overloaded'}: ${outcome}`,
        ...(sample.isDisturbed && { note: `with the added faults that last, ${length}` }),
      };
    }
    if (sample.isUnsteady)
      return { reason: unanswered > 0 ? silence : `no steady state ${length}` };
    const included = replications.map((run) => run.filter(isIncluded));
    const runs = included.map((run) => run.map(({ ms }) => ms));
    // The burst of an added fault is in every run, so no sample misses it.
    const isBounded =
      !isQueued ||
      hasFaults(faults) ||
      canBound(runs.flat().length, correlationOf(included), level);
    const ofRuns = isBounded
      ? replicatedQuantile(runs, level, hasBursts, testbed.isHashed)
      : undefined;
    const ofKeys = groups.map((group) => group.filter(isIncluded).map(({ ms }) => ms));
    const figure = ofRuns && widened(ofRuns, replicatedQuantile(ofKeys, level, false));
    if (figure === undefined && unanswered === 0)
      return areDrawn(testbed, faults) && replicatedQuantile(runs, level, false, testbed.isHashed)
        ? { reason: 'depends on the faults that each run draws' }
        : { reason: `needs more than ${formatCount(runs.flat().length)} requests` };
    if (figure === undefined || figure.high === Infinity) return { reason: silence };
    if (abortShareOf(included.flat()) >= 0.5) return { ...figure, note: 'mostly aborts' };
    if (figure.value === 0) return { ...figure, note: 'answered locally' };
    if (hasGroupCommit) return { ...figure, note: 'with group commit' };
    if (lacksClients) return { ...figure, note: clientLimit };
    if (!hasFaults(faults) && includesClientWait(requests.filter(isIncluded), level))
      return { ...figure, note: 'with waits for a free client' };
    // The share of the requests that a fault hits depends on the length of the run, and the order in which a backlog
    // drains on the clients.
    const note =
      isQueued && !areCallersServers(testbed)
        ? `${length} from ${pluralize(clients, 'client')}`
        : length;
    return hasFaults(faults) && !testbed.isOnce ? { ...figure, note } : figure;
  };
  const shown = (figure: Figure, request = answered[0]): Shown => ({
    ...figure,
    run: request?.rerun(request.endMs + windDownMs(deployment)),
  });
  const regions = [...new Set(deployment.regions)];
  const origins = regions.filter((region) => requests.some((one) => one.region === region));
  const lacksRegions = origins.length > 0 && origins.length < regions.length;
  const shownPercentile = (level: number): Shown => {
    const figure = percentile(level);
    if (!hasValue(figure)) return shown(figure);
    // The earliest request in the interval keeps the link to a long run short.
    const [low, high] =
      deployment.perSecond > 0 ? [figure.low, figure.high] : [figure.value, figure.value];
    return shown(
      lacksRegions ? { note: `only from ${origins.join(', ')}`, ...figure } : figure,
      answered.find(({ ms }) => low <= ms && ms <= high),
    );
  };
  /** Whether a longer run has another percentile, over all or for some region or operation. */
  const driftsIn = (longer: readonly TimedRequest[]): boolean =>
    [undefined, ...origins].some((region) =>
      [undefined, ...(testbed.mix?.shares.keys() ?? [])].some((type) => {
        const isIncluded = (one: TimedRequest): boolean =>
          one.region === (region ?? one.region) && one.type === (type ?? one.type);
        return (region === undefined ? [0.5, 0.99] : [0.5]).some((level) =>
          driftsFrom(quantileOf(level, isIncluded), level, longer.filter(isIncluded)),
        );
      }),
    );
  const abortRate = (): Figure => {
    if (answered.length === 0) return { reason: silence };
    if (mismatch !== undefined) return { reason: mismatch };
    // A request that waits for a client reaches no timeout, and no bound of a queue. An overload gets worse as it lasts.
    const limits = [
      served && length,
      testbed.spacingMs === undefined &&
        isHeldUp(sample) &&
        `with at most ${pluralize(clients, 'open request')}`,
    ].filter(Boolean);
    const { share, low, high } = proportionEstimate(aborted.length, requests.length);
    const between = estimate(replications.filter((run) => run.length > 0).map(abortShareOf));
    return {
      value: share,
      low: Math.max(0, Math.min(low, between?.low ?? low)),
      high: Math.min(1, Math.max(high, between?.high ?? high)),
      ...(limits.length > 0 && { note: limits.join(' ') }),
      ...(unanswered > 0 && { note: silence }),
    };
  };
  const aborts = (): Shown => {
    const figure = withMissedTimer(abortRate());
    return hasValue(figure) ? shown(figure, aborted[0]) : figure;
  };
  /** Whether no added fault has touched anything before the last response of its run. */
  const areFaultsInert = (): boolean => {
    if (!(sample.isDisturbed ?? hasFaults(faults)) || unanswered > 0) return false;
    const lasts = new Map(answered.map((last) => [last.rerun, last])).values();
    // The first response has a short run, which often settles the question.
    return [...answered.slice(0, 1), ...lasts].every((last) => {
      const run = last.rerun(last.endMs);
      return run.faults.slice(last.ownFaults).every((fault) => run.inertFaults.includes(fault));
    });
  };
  return {
    /** The time that the busiest disk spends on a request, or 0 if it is not known. */
    diskMs:
      mismatch === undefined && unanswered === 0
        ? meanOf(requests.map(({ diskMs = 0 }) => diskMs))
        : 0,
    runs: {
      ...runsOf(requests, perRun),
      clients,
      ...(sample.pause?.ms ? { pauseMs: sample.pause.ms } : {}),
    },
    placements: sample.placements ?? [],
    overload: sample.overload,
    hasTimedFault: sample.hasTimedFault,
    missedTimerMs: isMedianInDoubt ? missedTimerMs : undefined,
    answered,
    servedPerSecond,
    mismatch,
    clients,
    lacksClients,
    isOverloaded: servedPerSecond !== undefined && !lacksClients && mismatch === undefined,
    areFaultsInert,
    hasFasterServer:
      regions.length < 2 && areCallersServers(testbed) && hasFasterCaller(replications),
    driftsIn,
    trend:
      showsDrift && hasValue(quantileOf(0.5, () => true))
        ? trendOf(requests, trendErrors[isQueued ? 'queued' : 'idle'])
        : undefined,
    percentile,
    shownPercentile,
    abortRate,
    aborts,
    byRegion: (type?: string) =>
      (regions.length > 1 ? origins : [])
        .filter((region) => type === undefined || originsOf(testbed, type).includes(region))
        .map((region) => ({
          region,
          p50Ms: percentile(0.5, (one) => one.region === region && one.type === (type ?? one.type)),
        })),
    sortedMs: requests.map(({ ms }) => ms).sort(ascending),
    unanswered,
  };
}

const widened = (figure: QuantileEstimate, { low, high } = figure): QuantileEstimate => ({
  value: figure.value,
  low: Math.min(figure.low, low),
  high: Math.max(figure.high, high),
});

export const abortShareOf = (requests: readonly TimedRequest[]): number =>
  meanOf(requests.map(({ isAborted }) => Number(isAborted))) || 0;

/** A rate that is known within a tenth is one number. */
function formatRate({ value, low, high }: QuantileEstimate): string {
  const rounded = (rate: number): string => formatCount(Number(rate.toPrecision(2)));
  return [low, high].every((rate) => Math.abs(Number(value.toPrecision(2)) - rate) <= 0.1 * rate)
    ? `about ${rounded(value)}/s`
    : `${rounded(low)} to ${rounded(high)}/s`;
}

/** No figure shows what a system does only after more requests or more time than these runs have. */
function runsOf(requests: readonly TimedRequest[], perRun: number) {
  const lengthsMs = new Map<TimedRequest['rerun'], number>();
  for (const { rerun, readyMs, endMs, ms } of requests)
    lengthsMs.set(
      rerun,
      Math.max(lengthsMs.get(rerun) ?? 0, endMs < Infinity ? endMs - ms - readyMs : 0),
    );
  return {
    count: lengthsMs.size,
    requests: perRun,
    ms: Math.round(meanOf([...lengthsMs.values()]) || 0),
  };
}
