/** How many sites can crash, one after another and the leader first, while all requests still succeed. */
import { type Address, type NodeId, nodeOfAddress } from '../../model/machine/effects.ts';
import type { Fault } from '../../model/situation/faults.ts';
import type { RunOptions } from '../../simulator/options.ts';
import { declaredGroups, type Sites } from '../protocols/placement.ts';
import { RequestLog } from '../protocols/sample-requests.ts';
import { watch } from '../protocols/watch.ts';
import { maxClients, withClients } from './callers.ts';
import type { Trial } from './fault-trial.ts';
import type { Shown } from './figure.ts';
import { followRequests, routesAt } from './follow-requests.ts';
import { failsWithoutCrash, servesAll } from './full-service.ts';
import { homesOf } from './home-sites.ts';
import { withClientPerSite } from './homed-clients.ts';
import { watchJudged } from './judge.ts';
import { isSuccess, loneRequests } from './lone-requests.ts';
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
import { runTrial } from './trial-pace.ts';

/** `fatal` has the nodes whose crash has left a request waiting for good. They crash first. */
export function survivedCrashes(testbed: Testbed, fatal?: readonly NodeId[]): Shown {
  const domains = declaredGroups(testbed.instance, 'faultDomains') ?? testbed.sites;
  if (testbed.isOnce && testbed.system.settled === undefined)
    return { reason: 'one request per run, and it declares no function settled' };
  if (testbed.isOnce && fatal) return { value: 0, low: 0, high: 0 };
  const { runs, note } = testbed.isOnce
    ? settledRuns(testbed, domains)
    : fullyServedRuns(testbed, domains, fatal);
  const [value, last] = [runs.length, runs.at(-1)];
  const figure = { value, low: value, high: value, ...(value > 0 && note && { note }) };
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

interface Survived {
  /** A run for each crash that is survived. */
  readonly runs: readonly RunOptions[];
  readonly note?: string | undefined;
}

/** The rounds of each caller within one wait for a response. Five times as many cover the usual thresholds of circuit breakers. */
const roundsPerCaller = 20;

const timesOf = (fromMs: number, untilMs: number, gapMs: number): readonly number[] =>
  Array.from({ length: Math.ceil((untilMs - fromMs) / gapMs) }, (_, at) => fromMs + at * gapMs);

/** Whether a model stops serving even without a fault, after about as many requests as these crashes get. */
function isBounded(testbed: Testbed, crashes: number): boolean {
  const rounds = crashes * roundsPerCaller * testbed.callers.length;
  const requests = loneRequests(testbed, rounds);
  return requests.length < rounds || !requests.slice(-roundsPerCaller).some(isSuccess);
}

/** The requests that show whether all take the same servers. */
const routeSample = 40;

/** A client that knows only one server is lost with it, however well the others serve. So it does not count if that gives 0. */
function fullyServedRuns(base: Testbed, domains: Sites, fatal?: readonly NodeId[]): Survived {
  const few = withClientPerSite(base, domains.length);
  const count = base.ownKeys?.clients ?? (few.homes ? maxClients : domains.length);
  const all = withClients(base, count);
  const requests = followRequests(all, all.seeds[0] ?? 1, routeSample).slice(-routeSample);
  // A crash can stop some clients or keys and spare the others. Which site crashes then matters.
  const triesEach = fatal !== undefined || new Set(routesAt(all, requests, 'reached')).size > 1;
  let isHidden = false;
  const runsWith = (callersAfter: (down: Sites) => Testbed['callers']) =>
    servedRuns(few, domains, { first: fatal?.[0], triesEach }, (down) => {
      if (isHidden || servesAll({ ...all, callers: callersAfter(down) }, down)) return true;
      isHidden = failsWithoutCrash(all, down.length);
      return isHidden;
    });
  const runs = runsWith(() => all.callers);
  if (runs.length > 0 || few.homes === undefined)
    return { runs, note: isHidden ? 'at least some requests succeed' : undefined };
  const homes = homesOf(all);
  const isHomeIn = (down: Sites, caller: Address): boolean =>
    all.sites[homes.get(nodeOfAddress(caller)) ?? -1]?.some((node) => down.flat().includes(node)) ??
    false;
  return {
    runs: runsWith((down) => all.callers.filter((caller) => !isHomeIn(down, caller))),
    note: 'except for the clients of a crashed server',
  };
}

/** Each run repeats the one before it, and adds a crash. With `triesEach`, any other site must be able to take its place. */
function servedRuns(
  testbed: Testbed,
  domains: Sites,
  { first, triesEach }: { readonly first: NodeId | undefined; readonly triesEach: boolean },
  isFullyServed: (down: Sites) => boolean,
): readonly RunOptions[] {
  const paces = isBounded(testbed, domains.length) ? [0] : [roundsPerCaller, 5 * roundsPerCaller];
  const runs: RunOptions[] = [];
  const crashed: (readonly NodeId[])[] = [];
  let leader = first ?? testbed.leader;
  let last = { ...optionsOf(testbed, testbed.seeds[0] ?? 1, []), horizonMs: readyMsOf(testbed) };
  const survive = (victims: readonly NodeId[]) => {
    const down = [...crashed, victims].flat();
    let served: ReturnType<typeof servedAfter>;
    for (const rounds of paces) served ??= servedAfter(testbed, last, { victims, down, rounds });
    return served && isFullyServed([...crashed, victims]) ? served : undefined;
  };
  while (runs.length < domains.length - 1) {
    const down = crashed.flat();
    const alive = domains.filter((nodes) => !nodes.some((node) => down.includes(node)));
    const victims = alive.find((nodes) => nodes.some((node) => node === leader)) ?? alive[0] ?? [];
    const served = survive(victims);
    const others = triesEach ? alive.filter((nodes) => nodes !== victims) : [];
    if (served === undefined || !others.every(survive)) break;
    crashed.push(victims);
    leader = testbed.system.primaries?.(served.end).find((node) => !crashed.flat().includes(node));
    last = served.options;
    runs.push(last);
  }
  return runs;
}

/** Continues a run with a crash until a late request succeeds. With 0 `rounds`, no request comes before that one. */
function servedAfter(
  testbed: Testbed,
  last: RunOptions & { readonly horizonMs: number },
  {
    victims,
    down,
    rounds,
  }: Readonly<Record<'victims' | 'down', readonly NodeId[]> & { rounds: number }>,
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
  const horizonMs = fromMs + 2 * patienceMsOf(testbed) + cycleMs;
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
      if (response?.isAborted !== false || atMs - response.ms < fromMs - 0.001) return;
      unserved.delete(part);
      if (unserved.size === 0) servedMs = atMs + 0.001;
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
function settledRuns({ judge: _, ...testbed }: Testbed, domains: Sites): Survived {
  const moments = momentsOf(testbed);
  const survived = { runs: [] as RunOptions[], note: undefined as string | undefined };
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
    if (trials.some(({ hasAbort }) => hasAbort)) survived.note = 'the request may abort';
  }
  return survived;
}
