/** Runs requests in a testbed under its loss, load and added faults, and times each of them. */

import { callOf } from '../../model/situation/loops.ts';
import type { Workload } from '../../model/situation/scenario.ts';
import type { Seed } from '../../simulator/kernel/random.ts';
import { toMicroseconds } from '../../simulator/kernel/sampling.ts';
import type { Run } from '../../simulator/options.ts';
import {
  arrivalsOf,
  RequestLog,
  type Response,
  runSeparately,
  windDownMs,
} from '../protocols/sample-requests.ts';
import { seedsOf } from '../run-until.ts';
import {
  type AddedFaults,
  hasFaults,
  onlySlowNodes,
  optionsWith,
  ownFaultsOf,
} from './added-faults.ts';
import { clientWaits } from './client-waits.ts';
import { watchJudged } from './judge.ts';
import { endMsOf } from './lasting-faults.ts';
import { oneAtATime } from './one-at-a-time.ts';
import { stormGuard } from './retry-storm.ts';
import {
  areCallersServers,
  gapMsOf,
  patienceMsOf,
  readyMsOf,
  regionOf,
  type Testbed,
  traced,
  turnSizeOf,
} from './testbed.ts';
import { type Reading, UsageMeter } from './usage-meter.ts';

/** Without a response, its times are infinite. */
export interface TimedRequest extends Response {
  /** The part of the latency before a client was free. */
  readonly clientWaitMs: number;
  readonly region: string | undefined;
  readonly type: string;
  readonly process: string;
  /** Requests with the same `draw` got their arrival and their operation from the same random numbers. */
  readonly draw: string;
  /** The share of the measured requests of its run that come before it. */
  readonly progress: number;
  /** The time since the previous arrival, if there is one. */
  readonly gapMs: number | undefined;
  /** Without load: the time from its arrival until it first lost a message, which can be after its response. */
  readonly lossMs?: number | undefined;
  /** Its caller began another request meanwhile, and gave more responses than can be paired with them. */
  readonly isUnpaired?: boolean;
  /** What its run had used at its response, if that run has many requests. */
  readonly reading?: Reading;
  /** The time per request of the busiest disk in its whole run, if that has many requests under load. */
  readonly diskMs?: number;
  /** Under load: whether some disk still writes well after the last response of its run. */
  readonly leavesFsyncs?: boolean;
  /** The number of the faults of its run that belong to the deployment. They precede the added ones. */
  readonly ownFaults: number;
  /** The end of the warm-up of its run. */
  readonly readyMs: number;
  /** Repeats the request's run with a trace, up to this time. */
  readonly rerun: (untilMs: number) => Run;
}

const unanswered = { ms: Infinity, endMs: Infinity, isAborted: false, clientWaitMs: 0 };

/** The requests in their order of arrival. Under load, latency counts from the arrival, which avoids coordinated omission. */
export function timeRequests(
  testbed: Testbed,
  wanted: number,
  seed: Seed,
  faults: AddedFaults,
  given: {
    readonly meter?: UsageMeter;
    readonly gapMs?: number;
    readonly pauseMs?: number;
    readonly arrivalsMs?: readonly number[] | undefined;
  } = {},
): readonly TimedRequest[] {
  if (testbed.isOnce) return timeSeparately(testbed, wanted, seed, faults);
  const { deployment, callers } = testbed;
  const isLoaded = deployment.perSecond > 0;
  // A round that is left open can hold a lock for which earlier requests still wait.
  const count = isLoaded ? wanted - (wanted % turnSizeOf(testbed, callers[0] ?? '')) : wanted;
  const readyMs = readyMsOf(testbed);
  const {
    gapMs = gapMsOf(testbed),
    pauseMs = 0,
    meter = new UsageMeter(testbed),
    arrivalsMs = arrivalsOf(deployment, count, seed, gapMs, gapMs).map((ms) => readyMs + ms),
  } = given;
  const base = optionsWith(testbed, seed, arrivalsMs.slice(0, count), faults);
  // An overloaded system needs time to drain its queue.
  const planned = { ...base, horizonMs: (base.horizonMs ?? 0) + count * deployment.timeoutMs };
  const { options, lossesMs, endMs } = isLoaded
    ? { options: planned, lossesMs: [], endMs: 0 }
    : oneAtATime(testbed, planned, count, { gapMs, pauseMs });
  const rerun = (untilMs: number): Run => traced(testbed, options, untilMs);
  const ownFaults = ownFaultsOf(testbed);
  const regions = new Map(callers.map((caller) => [caller, regionOf(testbed, caller)]));
  const { operations = [] } = options;
  const warmUps = operations.length - count;
  const requests = operations.map(({ process, operation, atMs = 0 }, nth) => ({
    ...unanswered,
    process,
    arrivalUs: toMicroseconds(atMs),
    isWarmUp: nth < warmUps,
    draw: `${seed} ${nth - warmUps}`,
    progress: (nth - warmUps) / count,
    gapMs: nth > warmUps ? atMs - (operations[nth - 1]?.atMs ?? 0) : undefined,
    lossMs: lossesMs[nth - warmUps],
    isMade: false,
    region: regions.get(process),
    type: operation.type,
    ownFaults,
    readyMs,
    rerun,
  }));
  const waiting = new Map(
    callers.map((caller) => [caller, requests.filter(({ process }) => process === caller)]),
  );
  const open = new Map<string, (typeof requests)[number]>();
  const displaced = new Map<string, (typeof requests)[number]>();
  const freeMs = new Map<string, number>();
  const log = new RequestLog(0);
  const waitOf = clientWaits(testbed);
  const mayStorm = isLoaded && onlySlowNodes(faults);
  // Without load, a client's own pause is no latency. The wait at a server or for a fault is.
  const mayBeBusy = hasFaults(faults) || areCallersServers(testbed);
  const countMessage = stormGuard(warmUps, count);
  let answered = 0;
  let isPaced = true;
  let doneMs = Infinity;
  let lastEventMs = Math.max(
    endMs,
    operations.at(-1)?.atMs ?? 0,
    ...(options.faults ?? []).map(endMsOf),
  );
  watchJudged(
    testbed,
    options,
    (effect, atMs) => {
      meter.observe(effect);
      if (mayStorm && effect.type === 'send')
        countMessage(open.get(effect.envelope.from), effect.envelope.message.type);
      if (effect.type !== 'mark') return;
      const { started } = log;
      const response = log.add(effect, atMs);
      const key = callOf(effect.data) ?? effect.process;
      const queue = waiting.get(effect.process) ?? [];
      const [next] = queue;
      if (log.started > started && next !== undefined && next.arrivalUs <= toMicroseconds(atMs)) {
        queue.shift();
        const previous = open.get(key);
        if (previous) displaced.set(key, previous);
        open.set(key, next);
        // If a request that was given up is answered after all, those behind it get no pause after a loss.
        isPaced &&=
          lossesMs.length === 0 || (freeMs.get(effect.process) ?? 0) <= next.arrivalUs / 1000;
        next.isMade = isPaced;
        const arrivalMs = next.arrivalUs / 1000;
        if (isLoaded) next.clientWaitMs = waitOf(effect.process, atMs - arrivalMs);
        else if (mayBeBusy)
          next.clientWaitMs = atMs - Math.max(arrivalMs, freeMs.get(effect.process) ?? 0);
      }
      const request = open.get(key);
      const overlapped = request ? undefined : displaced.get(key);
      if (overlapped && ['returned', 'failed'].includes(effect.name))
        Object.assign(overlapped, { isUnpaired: true });
      if (response === undefined || request === undefined) return;
      open.delete(key);
      freeMs.set(effect.process, atMs);
      Object.assign(request, response, {
        ms: toMicroseconds(request.clientWaitMs + response.ms) / 1000,
        reading: meter.read(),
      });
      if (!request.isWarmUp && ++answered === count) doneMs = atMs + (isLoaded ? meter.drainMs : 0);
      lastEventMs = Math.max(lastEventMs, atMs);
    },
    (atMs) => atMs >= doneMs || atMs > lastEventMs + patienceMsOf(testbed),
    meter,
  );
  // A caller that a fault has stopped between two requests never takes the next, which thus gets no response.
  for (const [caller, [next]] of hasFaults(faults) && isPaced ? waiting : [])
    if (next && !open.values().some(({ process }) => process === caller)) next.isMade = true;
  // Without load, no request is made behind one that gets no response.
  const made = requests.filter(({ isWarmUp, isMade }) => !isWarmUp && (isLoaded || isMade));
  if (!isLoaded) return made.map((request) => ({ ...request, clientWaitMs: 0 }));
  const diskMs = Math.max(0, ...meter.read().diskMs.values()) / made.length;
  const leavesFsyncs = !meter.isDrained(doneMs - meter.drainMs);
  // A server that takes concurrent requests keeps them waiting only while it is busy.
  const hasNoClient = testbed.spacingMs !== undefined && areCallersServers(testbed);
  return made.map((request) => ({
    ...request,
    diskMs,
    leavesFsyncs,
    ...(hasNoClient && { clientWaitMs: 0 }),
  }));
}

function timeSeparately(
  testbed: Testbed,
  count: number,
  seed: Seed,
  faults: AddedFaults,
): readonly TimedRequest[] {
  const { system, deployment, spreadMs = 0 } = testbed;
  const readyMs = readyMsOf(testbed);
  const options = (runSeed: Seed, [startUpMs = 0]: readonly number[]) =>
    optionsWith({ ...testbed, startUpMs }, runSeed, [startUpMs], faults);
  const { samples, reruns, offsetsMs } = runSeparately(
    { system, deployment, readyMs, options },
    count,
    seed,
    spreadMs,
  );
  return seedsOf(seed, count).map((runSeed, index) => {
    const rerun = reruns[index] as TimedRequest['rerun'];
    const sample = samples.find((one) => one.seed === runSeed);
    // Runs on shared disks evaluate no property.
    const run = rerun(
      sample ? sample.endMs + windDownMs(deployment) : readyMs + spreadMs + patienceMsOf(testbed),
    );
    testbed.judge?.(run.properties, () => run);
    const { process, operation } = (run.operations ?? [])[0] as Workload[number];
    return {
      ...unanswered,
      ...sample,
      region: regionOf(testbed, process),
      process,
      draw: runSeed,
      progress: 0,
      gapMs: index > 0 ? (offsetsMs[index] ?? 0) - (offsetsMs[index - 1] ?? 0) : undefined,
      ownFaults: ownFaultsOf(testbed),
      readyMs,
      type: operation.type,
      rerun,
    };
  });
}
