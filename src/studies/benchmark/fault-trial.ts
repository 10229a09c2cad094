/** One run in which a group of nodes crashes or is cut off during a request, and is never repaired. */

import { type NodeId, nodeOfAddress } from '../../model/machine/effects.ts';
import type { CrashPoint, Fault } from '../../model/situation/faults.ts';
import type { Seed } from '../../simulator/kernel/random.ts';
import { toMicroseconds } from '../../simulator/kernel/sampling.ts';
import type { RunOptions } from '../../simulator/options.ts';
import { slowRoundMs } from '../protocols/deployment.ts';
import { Recovery } from '../protocols/recovery.ts';
import {
  delayOf,
  linksBetween,
  RequestLog,
  type Response,
  windDownMs,
} from '../protocols/sample-requests.ts';
import { callersOf } from './callers.ts';
import { watchJudged } from './judge.ts';
import { Service } from './service.ts';
import { serviceParts } from './service-parts.ts';
import {
  gapMsOf,
  optionsOf,
  patienceMsOf,
  readyMsOf,
  responsesTo,
  roundAt,
  type Testbed,
} from './testbed.ts';
import { usualSettlingMs } from './usual-settling.ts';

export interface SingleFault {
  readonly nodes: readonly NodeId[];
  readonly kind: 'crashed' | 'isolated' | 'cut off from the servers';
}

/** Times count from the fault, and are infinite for what did not happen. */
export interface Trial {
  readonly fault: SingleFault;
  readonly moment: Moment;
  /** The longest wait for a success or, with a single request, the time until the system is settled. */
  readonly waitMs: number;
  /** The waits that are longer than that of an ordinary request. One without an end has null. */
  readonly stalls: readonly (readonly [fromMs: number, untilMs: number | null])[];
  /** The part of that wait which may come from the gaps between the requests, unless it is negligible. */
  readonly unaskedMs: number;
  /** The wait with fewer requests, if it is clearly shorter, as when they do not trip a circuit breaker. */
  readonly sparseMs?: number;
  readonly hasAbort: boolean;
  /** Whether successes hide a part of the outage, as those of the other shards do. */
  readonly isIntermittent: boolean;
  /** Undefined if the fault hit no leader. */
  readonly failoverMs: number | undefined;
  /** Why the wait has no end, if that is known. */
  readonly cause: string | undefined;
  readonly options: RunOptions;
  readonly endMs: number;
}

export interface Moment {
  readonly seed: Seed;
  /** The arrivals between the warm-up and the round of the fault, which begins at `requestMs`. */
  readonly earlierMs: readonly number[];
  readonly requestMs: number;
  readonly faultMs: number;
  /** How long a request can take without the fault. */
  readonly latencyMs: number;
  /** How long a single request takes to settle without the fault, or 0. */
  readonly settlingMs: number;
  /** A node that crashes within its step at `faultMs`. */
  readonly crash?: { readonly node: NodeId; readonly point: CrashPoint };
}

/**
 * A lease could end while the client waits for the round at `requestMs`, so it makes one round per timeout period until then.
 * These rounds are timed from the end of the warm-up, so that a timer which a request restarts has a random phase too.
 */
function roundsBefore(testbed: Testbed, seed: Seed, requestMs: number): readonly number[] {
  if (testbed.isOnce) return [];
  const readyMs = readyMsOf(testbed);
  const roundMs = roundAt(testbed, testbed.callers[0] ?? '', 0);
  const last = responsesTo(
    testbed,
    seed,
    roundMs.map((ms) => readyMs + ms),
  )?.at(-1);
  // Slow requests must not build a backlog.
  const leastMs = 1.25 * ((last?.endMs ?? readyMs) - readyMs) + gapMsOf(testbed);
  const gapMs = Math.max(leastMs, testbed.detectionMs);
  const length = Math.ceil((requestMs - leastMs - readyMs) / gapMs);
  return Array.from({ length }, (_, at) => roundMs.map((ms) => readyMs + at * gapMs + ms)).flat();
}

/** The faults of the seeds cover a round evenly, or the time in which a single request settles. The round begins at a random time, since a fixed stride can keep step with a timer. */
export function momentOf(
  testbed: Testbed,
  seed: Seed,
  index: number,
  spreadMs: number,
): Moment | undefined {
  const requestMs = readyMsOf(testbed) + (spreadMs && delayOf(seed, spreadMs));
  const arrivalsMs = roundAt(testbed, testbed.callers[0] ?? '', requestMs);
  const earlierMs = roundsBefore(testbed, seed, requestMs);
  const responses = responsesTo(testbed, seed, [...earlierMs, ...arrivalsMs])?.slice(
    -arrivalsMs.length,
  );
  if (responses === undefined) return undefined;
  const { ms, endMs } = responses[index % responses.length] as Response;
  const latencyMs = Math.max(...responses.map((response) => response.ms));
  const settlingMs = usualSettlingMs(testbed, seed, requestMs);
  const share = (0.5 + index * 0.618) % 1;
  const faultMs = settlingMs > 0 ? requestMs + (1 - share) * settlingMs : endMs - share * ms;
  return { seed, earlierMs, requestMs, latencyMs, settlingMs, faultMs };
}

export function trialAt(
  deployed: Testbed,
  fault: SingleFault,
  moment: Moment,
  gapMs: number,
  extraMs: number,
): Trial {
  const { system, isOnce, detectionMs, graceMs = 0 } = deployed;
  const { seed, requestMs, faultMs } = moment;
  const survivor = isOnce ? deployed : survivorsOf(deployed, fault)[0];
  const testbed = survivor ?? deployed;
  const roundMs = roundAt(testbed, testbed.callers[0] ?? '', 0);
  // The fault can come at the end of a round, and each operation must have its turn after the wait.
  const spanMs = roundMs.at(-1) ?? 0;
  const watchedMs = graceMs + patienceMsOf(testbed);
  const length = isOnce ? 1 : Math.ceil((watchedMs + 2 * spanMs) / gapMs);
  const arrivalsMs = Array.from({ length }, (_, index) =>
    roundMs.map((ms) => requestMs + index * gapMs + ms),
  ).flat();
  const horizonMs = faultMs + watchedMs + spanMs + extraMs;
  const allMs = [...moment.earlierMs, ...arrivalsMs];
  const options = {
    ...optionsOf(testbed, seed, allMs, scheduleOf(testbed, fault, moment)),
    horizonMs,
  };
  const log = new RequestLog(requestMs);
  const ordinaryMs = moment.latencyMs + 2 * slowRoundMs(testbed.deployment);
  const { parts, partOf } = serviceParts(testbed);
  const services = parts.map(() => new Service(faultMs, ordinaryMs));
  const hitsLeader = fault.nodes.some((node) => node === testbed.leader);
  const recovery = new Recovery(system, { ...fault, ...moment, hitsLeader, isOnce });
  let [isServed, endMs] = [false, faultMs];
  let abortMs: number | undefined;
  // The messages that are in flight at the fault must arrive, and the timers of the request must fire.
  const quietMs = Math.max(faultMs, requestMs + moment.settlingMs) + windDownMs(testbed.deployment);
  const end = watchJudged(
    testbed,
    options,
    (effect, atMs) => {
      const { started } = log;
      const response = log.add(effect, atMs);
      if (response?.isAborted) abortMs = atMs;
      if (isOnce) return;
      const service = services[parts.indexOf(partOf(effect))];
      // A request that does not start at its arrival has waited for its client, which was thus not idle.
      const isPrompt = atMs < (arrivalsMs[started] ?? Infinity) + 0.001;
      if (log.started > started) service?.asked(atMs, isPrompt ? abortMs : undefined);
      if (service === undefined || response === undefined || response.isAborted) return;
      service.succeeded(atMs - response.ms, atMs);
      // Service can also stop later, when a lease ends or the fault is noticed.
      service.isBack ||= atMs - response.ms > faultMs + (graceMs || 2.5 * detectionMs);
      isServed = services.every(({ isBack }) => isBack);
    },
    (atMs, view) => {
      if (recovery.settledMs < Infinity && atMs > quietMs) return true;
      recovery.add(atMs, view);
      if (toMicroseconds(atMs) < toMicroseconds(faultMs)) return false;
      endMs = atMs;
      if (isOnce) isServed = recovery.settledMs < Infinity;
      const isSlow = services.some(({ wasLastSlow }) => wasLastSlow);
      return !isOnce && isServed && recovery.failoverMs !== Infinity && !isSlow;
    },
  );
  // A slow request has used up a part of the wait for the next one.
  if (!isServed && extraMs === 0 && services.some((one) => !one.isBack && one.wasLastSlow))
    return trialAt(deployed, fault, moment, gapMs, patienceMsOf(testbed));
  const result = {
    fault,
    moment,
    failoverMs: recovery.failoverMs,
    options,
    endMs,
    hasAbort: abortMs !== undefined,
    isIntermittent: services.some((one) => one.isIntermittentAt(endMs)),
    unaskedMs: 0,
    cause: undefined,
  };
  const worst =
    services.find(({ isBack }) => !isBack) ??
    services.reduce((a, b) => (b.outageMs > a.outageMs ? b : a));
  const waitMs = isOnce ? recovery.settledMs : worst.outageMs;
  const { stalls, needsNewRequest, idleMs } = worst;
  // The other requests of a concurrent caller can shorten any stall, since their timeouts count too.
  const isConcurrent = testbed.spacingMs !== undefined;
  const isPaced = needsNewRequest || (isConcurrent && stalls.length > 0);
  const unaskedMs = isConcurrent ? Infinity : idleMs;
  if (isServed) return { ...result, waitMs, stalls, unaskedMs: isPaced ? unaskedMs : 0 };
  const cause = isOnce
    ? system.blocked?.(end)
    : survivor
      ? undefined
      : 'no other node takes these requests';
  return {
    ...result,
    waitMs: Infinity,
    unaskedMs: isOnce || !survivor ? 0 : isConcurrent ? Infinity : worst.openIdleMs,
    stalls: [...stalls, [worst.sinceMs ?? 0, null]],
    cause,
  };
}

/** Where servers take the requests themselves, those of the servers outside the fault are measured. The present caller is first. */
export function survivorsOf(testbed: Testbed, { nodes }: SingleFault): readonly Testbed[] {
  const { instance, callers, operation } = testbed;
  return [...new Set([...callers, ...callersOf(instance, operation(callers[0] ?? '', 0, 0).type)])]
    .filter((address) => !nodes.includes(nodeOfAddress(address)))
    .map((caller) => ({ ...testbed, callers: [caller] }));
}

function scheduleOf({ sites }: Testbed, { kind, nodes }: SingleFault, moment: Moment): Fault[] {
  const { crash } = moment;
  // A fault precedes the steps at its time, so the other nodes of a site wait for the one that crashes within a step.
  const atMs = moment.faultMs + (crash ? 0.001 : 0);
  if (kind === 'crashed')
    return nodes.map((node) => ({
      fault: 'crash',
      ...(node === crash?.node ? crash : { node, atMs }),
    }));
  if (kind === 'isolated') return [{ fault: 'partition', groups: [nodes], atMs }];
  const others = sites.flat().filter((node) => !nodes.includes(node));
  return [{ fault: 'partition', links: linksBetween([nodes, others]), atMs }];
}
