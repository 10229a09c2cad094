/** How many sites can crash, one after another and the leader first, while requests still succeed. */
import { type NodeId, nodeOfAddress } from '../../model/machine/effects.ts';
import type { Fault } from '../../model/situation/faults.ts';
import type { RunOptions } from '../../simulator/options.ts';
import { declaredGroups, type Sites } from '../protocols/placement.ts';
import { RequestLog } from '../protocols/sample-requests.ts';
import { watch } from '../protocols/watch.ts';
import { maxClients, withClients } from './callers.ts';
import type { Trial } from './fault-trial.ts';
import type { Shown } from './figure.ts';
import { withClientPerSite } from './homed-clients.ts';
import { watchJudged } from './judge.ts';
import { momentsOf, sparingCaller } from './measure-outages.ts';
import { serviceParts } from './service-parts.ts';
import {
  gapMsOf,
  optionsOf,
  patienceMsOf,
  readyMsOf,
  roundAt,
  type Testbed,
  traced,
} from './testbed.ts';
import { timeRequests } from './time-requests.ts';
import { runTrial } from './trial-pace.ts';

/** `fatal` has the nodes whose crash has left a request waiting for good. They crash first. */
export function survivedCrashes(testbed: Testbed, fatal?: readonly NodeId[]): Shown {
  const domains = declaredGroups(testbed.instance, 'faultDomains') ?? testbed.sites;
  if (testbed.isOnce && testbed.system.settled === undefined)
    return { reason: 'one request per run, and it declares no function settled' };
  if (testbed.isOnce && fatal) return { value: 0, low: 0, high: 0 };
  const served = withCallerPerServer(testbed, domains.length);
  const streak = streakOf(served);
  const { runs, hasAbort } = testbed.isOnce
    ? settledRuns(testbed, domains)
    : { runs: fewestServed(served, domains, streak, fatal), hasAbort: false };
  const [value, last] = [runs.length, runs.at(-1)];
  const figure = {
    value,
    low: value,
    high: value,
    ...(hasAbort && { note: 'the request may abort' }),
    ...(fatal && value > 0 && { note: 'at least some requests succeed' }),
    ...(streak > 0 && { note: 'for all keys' }),
  };
  if (last === undefined) return figure;
  // Only this run is judged, since the next has more crashes than the system is made for.
  watchJudged(
    testbed,
    last,
    () => {},
    () => false,
  );
  return { ...figure, run: traced(testbed, last, last.horizonMs ?? 0) };
}

/** A client may know or use only one server, so there is one for each. */
const withCallerPerServer = (testbed: Testbed, count: number): Testbed =>
  testbed.ownKeys
    ? { ...withClients(testbed, maxClients), callers: testbed.ownKeys.extremes }
    : withClientPerSite(testbed, count);

/** The rounds of each caller within one wait for a response. Five times as many cover the usual thresholds of circuit breakers. */
const roundsPerCaller = 20;

/** The successes in a row that reach one shard in ten. */
const longestStreak = 40;

/**
 * Whether any request succeeds depends on the keys that the clients happen to have. So if keys choose the servers, each
 * caller needs this many successes in a row. The result is 0 otherwise, or if a run without a crash does not have them.
 */
function streakOf(testbed: Testbed): number {
  const { isHashed, ownKeys } = testbed;
  if (!isHashed && !ownKeys) return 0;
  const streak =
    Math.min(longestStreak, ownKeys ? ownKeys.rounds + 1 : Infinity) * (testbed.cycle?.length ?? 1);
  const control = { victims: [], down: [], rounds: roundsPerCaller, streak };
  return servedAfter(testbed, warmUpOf(testbed), control) ? streak : 0;
}

const warmUpOf = (testbed: Testbed) => ({
  ...optionsOf(testbed, testbed.seeds[0] ?? 1, []),
  horizonMs: readyMsOf(testbed),
});

const timesOf = (fromMs: number, untilMs: number, gapMs: number): readonly number[] =>
  Array.from({ length: Math.ceil((untilMs - fromMs) / gapMs) }, (_, at) => fromMs + at * gapMs);

/** Whether a model stops serving even without a fault, after about as many requests as these crashes get. */
function isBounded({ judge: _, ...testbed }: Testbed, crashes: number): boolean {
  const rounds = crashes * roundsPerCaller * testbed.callers.length;
  const requests = timeRequests(
    { ...testbed, deployment: { ...testbed.deployment, perSecond: 0, lossPercent: 0 } },
    rounds,
    testbed.seeds[0] ?? 1,
    [],
  );
  return (
    requests.length < rounds ||
    requests.slice(-roundsPerCaller).every(({ ms, isAborted }) => isAborted || ms === Infinity)
  );
}

/** A crash can stop one client for good and spare the others, as that of its home does. Another may then stop them all. */
function fewestServed(
  testbed: Testbed,
  domains: Sites,
  streak: number,
  fatal?: readonly NodeId[],
): readonly RunOptions[] {
  const others = fatal ? domains.filter((nodes) => !nodes.includes(fatal[0] as NodeId)) : [];
  return others.reduce(
    (fewest, first) => {
      const runs = fewest.length > 0 ? servedRuns(testbed, domains, streak, first) : fewest;
      return runs.length < fewest.length ? runs : fewest;
    },
    servedRuns(testbed, domains, streak, fatal),
  );
}

/** Each run repeats the one before it, and adds a crash. */
function servedRuns(
  testbed: Testbed,
  domains: Sites,
  streak: number,
  first?: readonly NodeId[],
): readonly RunOptions[] {
  const paces = isBounded(testbed, domains.length) ? [0] : [roundsPerCaller, 5 * roundsPerCaller];
  const runs: RunOptions[] = [];
  const down: NodeId[] = [];
  let leader = first?.[0] ?? testbed.leader;
  let last = warmUpOf(testbed);
  while (runs.length < domains.length - 1) {
    const alive = domains.filter((nodes) => !nodes.some((node) => down.includes(node)));
    const victims = alive.find((nodes) => nodes.some((node) => node === leader)) ?? alive[0] ?? [];
    down.push(...victims);
    let served: ReturnType<typeof servedAfter>;
    for (const rounds of paces)
      served ??= servedAfter(testbed, last, { victims, down, rounds, streak });
    if (served === undefined) break;
    leader = testbed.system.primaries?.(served.end).find((node) => !down.includes(node));
    last = served.options;
    runs.push(last);
  }
  return runs;
}

/** Continues a run with a crash until a late request succeeds, or a `streak` of each caller. With 0 `rounds`, no request comes before that one. */
function servedAfter(
  testbed: Testbed,
  last: RunOptions & { readonly horizonMs: number },
  {
    victims,
    down,
    rounds,
    streak,
  }: Readonly<Record<'victims' | 'down', readonly NodeId[]> & Record<'rounds' | 'streak', number>>,
) {
  const { callers, detectionMs } = testbed;
  const crashMs = last.horizonMs + detectionMs;
  // Service can go on for a while, until a lease ends, a window is full or the crash is noticed.
  const fromMs = crashMs + patienceMsOf(testbed);
  const operations = [...(last.operations ?? [])];
  const turns = new Map(
    callers.map((caller) => [
      caller,
      operations.filter(({ process }) => process === caller).length,
    ]),
  );
  const roundMs = (testbed.cycle?.length ?? 1) * gapMsOf(testbed);
  const gapMs = Math.max(roundMs, detectionMs / callers.length);
  const cycleMs = testbed.cycle ? callers.length * gapMs : 0;
  // An earlier request can keep its client busy for the first half of this wait.
  const horizonMs =
    fromMs + (2 + streak / 2) * patienceMsOf(testbed) + cycleMs + streak * callers.length * gapMs;
  // A client can need many failures before it turns to another server.
  const earlyGapMs = Math.max(roundMs, patienceMsOf(testbed) / (rounds * callers.length));
  const roundsMs = [
    ...(rounds > 0 ? timesOf(crashMs + earlyGapMs, fromMs - earlyGapMs, earlyGapMs) : []),
    ...timesOf(fromMs, horizonMs, rounds > 0 ? Math.min(gapMs, earlyGapMs) : gapMs),
  ];
  for (const [index, startMs] of roundsMs.entries()) {
    const process = callers[index % callers.length] ?? '';
    if (down.includes(nodeOfAddress(process))) continue;
    for (const atMs of roundAt(testbed, process, startMs)) {
      const turn = turns.get(process) ?? 0;
      turns.set(process, turn + 1);
      const operation = testbed.operation(process, operations.length, turn);
      operations.push({ process, operation, atMs });
    }
  }
  const crashes = victims.map((node): Fault => ({ fault: 'crash', node, atMs: crashMs }));
  const options = {
    ...last,
    operations,
    horizonMs,
    faults: [...(last.faults ?? []), ...crashes],
  };
  const log = new RequestLog(crashMs);
  const { parts, partOf } = serviceParts(testbed);
  const unserved = new Set(parts);
  const started = new Map<string, number>();
  const streaks = new Map(
    callers.filter((one) => !down.includes(nodeOfAddress(one))).map((one) => [one, 0]),
  );
  let servedMs = Infinity;
  const end = watch(
    testbed,
    options,
    (effect, atMs) => {
      const part = partOf(effect);
      const before = log.started;
      const response = log.add(effect, atMs);
      if (effect.type === 'mark' && log.started > before)
        started.set(effect.process, (started.get(effect.process) ?? 0) + 1);
      if (effect.type !== 'mark' || !response || atMs - response.ms < fromMs - 0.001) return;
      streaks.set(effect.process, response.isAborted ? 0 : (streaks.get(effect.process) ?? 0) + 1);
      if (response.isAborted) return;
      unserved.delete(part);
      if (unserved.size === 0 && Math.min(...streaks.values()) >= streak) servedMs = atMs + 0.001;
    },
    () => servedMs < Infinity,
  );
  if (servedMs === Infinity) return undefined;
  // Requests that still wait for their client would use up the wait after the next crash.
  const waiting = callers.flatMap((caller) =>
    operations
      .filter(({ process, atMs = 0 }) => process === caller && atMs >= crashMs)
      .slice(started.get(caller) ?? 0),
  );
  const made = operations.filter((one) => (one.atMs ?? 0) <= servedMs && !waiting.includes(one));
  return { options: { ...options, operations: made, horizonMs: servedMs }, end };
}

/** With one request, the sites crash together, and the others must settle whatever the moment, with its caller up or down. */
function settledRuns({ judge: _, ...testbed }: Testbed, domains: Sites) {
  const moments = momentsOf(testbed);
  const survived = { runs: [] as RunOptions[], hasAbort: false };
  for (let count = 1; count < domains.length; count++) {
    const trials: Trial[] = [];
    for (const order of [sparingCaller(testbed, domains), domains])
      for (const moment of moments) {
        const nodes = order.slice(0, count).flat();
        trials.push(
          runTrial(
            testbed,
            { kind: 'crashed', nodes },
            moment,
            (count - 1) * patienceMsOf(testbed),
          ),
        );
        if (trials.at(-1)?.waitMs === Infinity) return survived;
      }
    survived.runs.push(
      ...trials.slice(-1).map(({ options, endMs }) => ({ ...options, horizonMs: endMs + 1 })),
    );
    survived.hasAbort ||= trials.some(({ hasAbort }) => hasAbort);
  }
  return survived;
}
