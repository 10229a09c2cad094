/** The latency, the aborts and the cost of the requests in a testbed. */
import { UserError } from '../../model/data/errors.ts';
import type { Fault, Schedule } from '../../model/situation/faults.ts';
import { resolvePreset } from '../../simulator/aiming/resolve-preset.ts';
import { prepareSystem } from '../../simulator/prepared.ts';
import { estimate, proportionEstimate } from '../../statistics/estimate.ts';
import { quantile, quantileEstimate } from '../../statistics/order-statistics.ts';
import { loadClients } from '../protocols/measure-commit-latency.ts';
import { moreClients, placementOf, type Values } from '../protocols/placement.ts';
import {
  type Load,
  type LoadTarget,
  lossOf,
  runSeparately,
  runTogether,
  windDownMs,
} from '../protocols/sample-requests.ts';
import { countWork } from './count-work.ts';
import { callersOf } from './deploy.ts';
import { type Figure, hasValue, type Shown } from './figure.ts';
import {
  gapMsOf,
  hostsOf,
  isLocal,
  optionsOf,
  readyMsOf,
  type Testbed,
  traced,
} from './testbed.ts';

/** The testbed with an offered load, and with clients for it unless the user has set their number. */
export function underLoad(testbed: Testbed, perSecond: number, given: Values): Testbed {
  const deployment = { ...testbed.deployment, perSecond };
  if (testbed.isOnce || perSecond === 0) return { ...testbed, deployment };
  const more = moreClients(testbed.instance, loadClients(deployment));
  const { instance } = prepareSystem(testbed.system, {
    ...testbed.instance.parameters,
    ...more,
    ...given,
  });
  const clients = placementOf(instance, deployment.nodes).clients.filter(
    (client) => !testbed.sites.flat().includes(client),
  );
  const loaded = { ...testbed, deployment, instance, clients };
  const { type } = testbed.operation(testbed.callers[0] ?? '', 0, 0);
  const callers = callersOf(instance, type).filter((caller) => isLocal(loaded, caller));
  return callers.length === 0 ? loaded : { ...loaded, callers };
}

/** `faults` is a preset, or a schedule whose times count from the end of the warm-up. */
export function measureRequests(testbed: Testbed, count: number, faults: string | Schedule = []) {
  const { system, deployment, seeds, callers } = testbed;
  const readyMs = readyMsOf(testbed);
  const delayed = (fault: Fault): Fault =>
    'point' in fault || 'mark' in fault ? fault : { ...fault, atMs: readyMs + (fault.atMs ?? 0) };
  const loss = lossOf(deployment, hostsOf(testbed), readyMs);
  const withAdded = (added: Schedule): Schedule => {
    if (added.some(({ fault }) => fault === 'heal') && (loss.length > 0 || testbed.clockRate !== 1))
      throw new UserError(
        'the fault heal would also end the loss and the scaled timers of the deployment; end each fault with forMs or restart instead',
        'invalid-option',
      );
    return [...loss, ...added];
  };
  const schedule = withAdded(typeof faults === 'string' ? [] : faults.map(delayed));
  const target: LoadTarget = {
    system,
    deployment,
    readyMs,
    gapMs: gapMsOf(testbed),
    jitterMs: gapMsOf(testbed),
    options(seed, arrivalsMs) {
      const options = optionsOf(testbed, seed, arrivalsMs, schedule);
      if (typeof faults !== 'string') return options;
      const drawn = resolvePreset(system, faults, options).faults.filter(
        (fault) => !('node' in fault && testbed.clients.includes(fault.node)),
      );
      return optionsOf(testbed, seed, arrivalsMs, withAdded(drawn));
    },
    trace: (options, untilMs) => traced(testbed, options, untilMs),
  };
  // Under load, runs are long so that queues can build up.
  const runs = Math.min(seeds.length, Math.ceil(count / (deployment.perSecond > 0 ? 125 : 20)));
  const load = testbed.isOnce
    ? runSeparately(target, count, seeds[0] ?? 1)
    : runTogether(target, Math.ceil(count / runs), seeds.slice(0, runs));
  const { samples, started, sustainedPerSecond } = load;
  samples.sort((a, b) => a.ms - b.ms);
  const unanswered = started - samples.length;
  const sortedMs = [...samples.map(({ ms }) => ms), ...Array<number>(unanswered).fill(Infinity)];
  const silence =
    started === 0
      ? 'the warm-up gets no response'
      : `${unanswered} of ${started} requests get no response`;
  const aborted = samples.filter(({ isAborted }) => isAborted);
  const percentile = (level: number): Figure => {
    if (samples.length === 0) return { reason: silence };
    if (aborted.length === samples.length) return { reason: 'every request aborts or fails' };
    if (sustainedPerSecond !== null)
      return {
        reason: `serves only ${Number(sustainedPerSecond.toPrecision(2))}/s with ${callers.length} ${callers.length === 1 ? 'client' : 'clients'}`,
      };
    const figure = clusteredQuantile(load, sortedMs, level);
    if (!Number.isFinite(figure.high)) return { reason: silence };
    if (figure.value === 0) return { ...figure, note: 'answered within the client’s site' };
    return figure;
  };
  const shown = (figure: Figure, sample = samples.at(-1)): Shown => ({
    ...figure,
    run: sample?.rerun(sample.endMs + windDownMs(deployment)),
  });
  const shownPercentile = (level: number): Shown => {
    const figure = percentile(level);
    return shown(
      figure,
      samples.find(({ ms }) => hasValue(figure) && ms === figure.value),
    );
  };
  const aborts = (): Shown => {
    if (samples.length === 0) return { reason: silence };
    const { share, low, high } = proportionEstimate(aborted.length, started);
    return shown({ value: share, low, high, ...(unanswered > 0 && { note: silence }) }, aborted[0]);
  };
  /** Whether no added fault has touched anything before the last response of its run. */
  const areFaultsInert = (): boolean => {
    if (faults.length === 0 || faults === 'none' || unanswered > 0) return false;
    const ownCount = optionsOf(testbed, 1, [], loss).faults?.length;
    const inOrder = samples.toSorted((a, b) => a.endMs - b.endMs);
    return [...new Map(inOrder.map((last) => [last.seed, last])).values()].every((last) => {
      const run = last.rerun(last.endMs);
      return run.faults.slice(ownCount).every((fault) => run.inertFaults.includes(fault));
    });
  };
  // By Little's law; the load is meant to have four times as many clients as requests in flight.
  const inFlight = (deployment.perSecond * (samples[samples.length >> 1]?.ms ?? 0)) / 1000;
  const lacksClients =
    !testbed.isOnce &&
    testbed.spacingMs === undefined &&
    callers.length < Math.min(4 * inFlight, loadClients(deployment));
  return {
    lacksClients,
    areFaultsInert,
    percentile,
    shownPercentile,
    aborts,
    sortedMs,
    unanswered,
  };
}

/**
 * The requests of a run share its leader and its queues. So the interval for independent requests is widened to
 * Woodruff's (1952), from the spread between the runs of the share of requests below the quantile.
 */
function clusteredQuantile({ samples }: Load, sortedMs: readonly number[], level: number) {
  const { value, low, high } = quantileEstimate(sortedMs, level, 0.95);
  const runs = new Map<unknown, { below: number; all: number }>();
  for (const { seed, ms } of samples) {
    const { below, all } = runs.get(seed) ?? { below: 0, all: 0 };
    runs.set(seed, { below: below + Number(ms <= value), all: all + 1 });
  }
  const share = estimate([...runs.values()].map(({ below, all }) => below / all));
  const margin = share === undefined || share.high === null ? 0 : share.high - share.mean;
  return {
    value,
    low: Math.min(low, quantile(sortedMs, level - margin)),
    high: Math.max(high, quantile(sortedMs, level + margin)),
  };
}

export function measureWork(testbed: Testbed, runs: number) {
  const works = testbed.seeds
    .slice(0, runs)
    .map((seed) => countWork(testbed, testbed.isOnce ? 1 : 40, seed));
  const work = works[0] as (typeof works)[number];
  const figure = (name: 'messages' | 'fsyncs'): Figure => {
    const result = estimate(works.map((one) => one[name]));
    if (result === undefined || works.some(({ isAnswered }) => !isAnswered))
      return { reason: 'some requests get no response' };
    const { mean, low, high } = result;
    if (mean > 0) return { value: mean, low: Math.max(0, low ?? mean), high: high ?? mean };
    const isSilent = name === 'fsyncs' && !work.hasFsyncs;
    return { reason: isSilent ? 'no durable write' : 'no more than when idle' };
  };
  return { messages: figure('messages'), fsyncs: figure('fsyncs'), work };
}
