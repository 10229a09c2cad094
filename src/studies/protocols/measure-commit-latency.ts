/** The latency and the aborts of a protocol under the deployment's loss and load. */
import { Digest } from '../../model/data/digest.ts';
import { exponential } from '../../model/data/distribution.ts';
import type { Executed } from '../../model/node/node.ts';
import type { Fault } from '../../model/situation/faults.ts';
import { createStreams, type Seed } from '../../simulator/kernel/random.ts';
import type { Run } from '../../simulator/options.ts';
import {
  type QuantileEstimate,
  quantile,
  quantileEstimate,
} from '../../statistics/order-statistics.ts';
import { runUntil, seedsOf } from '../run-until.ts';
import { isAbort, isRequest, isResponse, requestOf } from './candidates.ts';
import { type Deployment, slowRoundMs } from './deployment.ts';
import { type Experiment, idleGapMs, optionsOf, runTraced, warmedUp } from './experiment.ts';
import { runOnSharedDisks } from './shared-disks.ts';

export interface CommitLatency {
  /**
   * The median time until the leader knows the outcome, with its 95 % confidence interval; null if no request had one.
   * Aborts are included: without them, a protocol would look the faster the more requests it gives up.
   */
  readonly p50Ms: QuantileEstimate | null;
  readonly p99Ms: QuantileEstimate | null;
  readonly requests: number;
  readonly aborted: number;
  /** Requests that were aborted, or had no outcome at the end of their run. */
  readonly failed: number;
  /** The throughput, if it stayed clearly below the offered load. */
  readonly sustainedPerSecond: number | null;
}

/** A request with an outcome. */
interface Sample {
  readonly ms: number;
  readonly endMs: number;
  readonly isAborted: boolean;
  /** Repeats the request's run with a trace, up to this time. */
  readonly rerun: (untilMs: number) => Run;
}

type Load = Pick<CommitLatency, 'requests' | 'sustainedPerSecond'> & { readonly samples: Sample[] };

/** Measures the latency, and returns the means to trace a request at each percentile and one that aborts. */
export function measureLatency(experiment: Experiment, count: number, seed: Seed) {
  const { candidate, deployment } = experiment;
  const isOneRun =
    candidate.problem === 'consensus' || (candidate.requests && deployment.perSecond === 0);
  const runRequests = isOneRun ? runTogether : runSeparately;
  const { samples, requests, sustainedPerSecond } = runRequests(warmedUp(experiment), count, seed);
  samples.sort((a, b) => a.ms - b.ms);
  const sortedMs = samples.map(({ ms }) => ms);
  const percentile = (share: number): QuantileEstimate | null =>
    samples.length === 0 ? null : quantileEstimate(sortedMs, share, 0.95);
  const aborts = samples.filter(({ isAborted }) => isAborted);
  const value: CommitLatency = {
    p50Ms: percentile(0.5),
    p99Ms: percentile(0.99),
    requests,
    aborted: aborts.length,
    failed: aborts.length + requests - samples.length,
    sustainedPerSecond,
  };
  const runOf = (sample: Sample | undefined): Run | undefined =>
    sample?.rerun(sample.endMs + windDownMs(deployment));
  const runAt = (estimate: QuantileEstimate | null) =>
    runOf(samples.find(({ ms }) => ms === estimate?.value));
  return {
    value,
    runs: () => ({ p50: runAt(value.p50Ms), p99: runAt(value.p99Ms), aborts: runOf(aborts[0]) }),
  };
}

/** The time after a response in which the other nodes learn the outcome, and write it to their disks. */
const windDownMs = (deployment: Deployment): number => 2 * slowRoundMs(deployment);

/** Transactions and sagas are independent of each other: they share the disks, and no rows. */
function runSeparately(experiment: Experiment, requests: number, seed: Seed): Load {
  const { system, deployment, readyMs } = experiment;
  const shared = { ...optionsOf(experiment, seed), faults: lossOf(experiment) };
  const offsetsMs = arrivalsOf(deployment, requests, seed, shared.horizonMs ?? 0);
  const samples: Sample[] = [];
  const runs = seedsOf(seed, requests).map((runSeed, index) => {
    let isOpen = true;
    const endOf = (effect: Executed, endMs: number): number | undefined => {
      if (!isOpen || !isResponse(effect)) return undefined;
      isOpen = false;
      const rerun = (untilMs: number): Run => reruns[index]?.(untilMs) as Run;
      samples.push({ ms: endMs - readyMs, endMs, isAborted: isAbort(effect), rerun });
      return deployment.perSecond === 0 ? 0 : endMs + windDownMs(deployment);
    };
    return { options: { ...shared, seed: runSeed }, offsetMs: offsetsMs[index] ?? 0, endOf };
  });
  const reruns = runOnSharedDisks(system, runs, readyMs);
  // With group commit and no CPU limit, a write waits for one other fsync at most, at any load.
  return { samples, requests, sustainedPerSecond: null };
}

/**
 * The clients of a log under load. Each has one request in flight, so by Little's law a rate needs as many clients as
 * arrive during a request. This has four times as many, up to the most that the models support.
 */
export function loadClients(deployment: Deployment): number {
  const inFlight = (deployment.perSecond * slowRoundMs(deployment)) / 1000;
  return Math.min(100, Math.max(20, Math.ceil(4 * inFlight)));
}

/**
 * Many requests in each run. The commands of a log depend on each other, and its model does its own group commit. Sagas
 * without load run this way too, which saves an election for each.
 */
function runTogether(experiment: Experiment, count: number, seed: Seed): Load {
  const { system, deployment, readyMs } = experiment;
  const isLoaded = deployment.perSecond > 0;
  // Under load, use long runs so that queues can build up. Without load, use short runs, which are easier to read in
  // the explorer.
  const perRun = Math.min(count, isLoaded ? 500 : 20);
  const seeds = seedsOf(seed, Math.ceil(count / perRun));
  const samples: Sample[] = [];
  let [arrivalSpreadMs, completionSpreadMs] = [0, 0];
  for (const runSeed of seeds) {
    const arrivalsMs = arrivalsOf(deployment, perRun, runSeed, idleGapMs(deployment)).map(
      (atMs) => readyMs + atMs,
    );
    const base = optionsOf(experiment, runSeed, arrivalsMs, isLoaded ? loadClients(deployment) : 1);
    // An overloaded system needs time to drain its queue.
    const horizonMs = (base.horizonMs ?? 0) + perRun * deployment.timeoutMs;
    const options = { ...base, horizonMs, faults: lossOf(experiment) };
    const rerun = (untilMs: number): Run => runTraced(experiment, options, untilMs);
    const startsMs = new Map<unknown, number>();
    const endsMs: number[] = [];
    runUntil(system, options, (effect, atMs) => {
      if (isRequest(effect)) startsMs.set(requestOf(effect), atMs);
      if (!isResponse(effect)) return undefined;
      const ms = atMs - (startsMs.get(requestOf(effect)) as number);
      samples.push({ ms, endMs: atMs, isAborted: isAbort(effect), rerun });
      return endsMs.push(atMs) === perRun ? true : undefined;
    });
    arrivalSpreadMs += interquartileRange(arrivalsMs);
    completionSpreadMs += interquartileRange(endsMs);
  }
  // If a queue builds up, the completion times have a wider interquartile range than the arrival times.
  const isOverloaded = isLoaded && completionSpreadMs > 1.25 * arrivalSpreadMs;
  return {
    samples,
    requests: seeds.length * perRun,
    sustainedPerSecond: isOverloaded ? (1000 * samples.length) / 2 / completionSpreadMs : null,
  };
}

const interquartileRange = (sorted: readonly number[]): number =>
  sorted.length === 0 ? 0 : quantile(sorted, 0.75) - quantile(sorted, 0.25);

/** Poisson arrivals from time 0. Without load they are `withoutLoadMs` apart, so that they do not overlap. */
function arrivalsOf({ perSecond }: Deployment, count: number, seed: Seed, withoutLoadMs: number) {
  const streams = createStreams(seed, new Digest());
  const gapMs = (): number =>
    perSecond === 0
      ? withoutLoadMs
      : streams.duration('arrival', 'load', exponential(1000 / perSecond)) / 1000;
  const arrivalsMs = [0];
  while (arrivalsMs.length < count) arrivalsMs.push((arrivalsMs.at(-1) as number) + gapMs());
  return arrivalsMs;
}

/** Loss on the links between sites. */
function lossOf({ deployment, sites, readyMs }: Experiment): readonly Fault[] {
  if (deployment.lossPercent === 0) return [];
  const links = sites.flatMap((site) => {
    const others = sites.filter((other) => other !== site).flat();
    return site.flatMap((from) => others.map((to) => [from, to] as const));
  });
  return [{ fault: 'loss', probability: deployment.lossPercent / 100, atMs: readyMs, links }];
}
