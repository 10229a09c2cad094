/** How many sites can crash, whichever they are, while all requests still succeed. */
import { type Address, type NodeId, nodeOfAddress } from '../../model/machine/effects.ts';
import type { Fault } from '../../model/situation/faults.ts';
import type { RunOptions } from '../../simulator/options.ts';
import { highQuantileMs } from '../../simulator/topology/declared-timers.ts';
import { topologyOf } from '../../simulator/topology/topology.ts';
import { declaredGroups, type Sites } from '../protocols/placement.ts';
import { formatMs } from '../protocols/protocol-cells.ts';
import { RequestLog } from '../protocols/sample-requests.ts';
import { watch } from '../protocols/watch.ts';
import { maxClients, withClients } from './callers.ts';
import { amongAllSets, mostCrashesOf, omissionOf, type Survived, withNote } from './crash-sets.ts';
import type { Requests } from './deploy.ts';
import { type Figure, hasValue, type Shown } from './figure.ts';
import { failsWithoutCrash, servesAll, withOtherOperations } from './full-service.ts';
import { homesOf } from './home-sites.ts';
import { withClientPerSite } from './homed-clients.ts';
import { watchJudged } from './judge.ts';
import { isSuccess, loneRequests } from './lone-requests.ts';
import { serviceParts } from './service-parts.ts';
import { settledRuns } from './settled-crashes.ts';
import {
  gapMsOf,
  optionsOf,
  patienceMsOf,
  readyMsOf,
  roundAt,
  type Testbed,
  traced,
} from './testbed.ts';
import { whyNeverSettled } from './time-to-settle.ts';

const exceptHomes = 'except for the clients of a crashed server';

/** Whether a single crash stops some requests for as long as they are tried. */
export const losesRequests = (survived: Figure): boolean =>
  hasValue(survived) && (survived.value === 0 || survived.note?.includes(exceptHomes) === true);

/** `fatal` has the nodes whose crash has left a request waiting for good. They crash first. */
export function survivedCrashes(
  testbed: Testbed,
  fatal?: readonly NodeId[],
  others: readonly Requests[] = [],
): Shown {
  const domains = declaredGroups(testbed.instance, 'faultDomains') ?? testbed.sites;
  const reason = whyNeverSettled(testbed);
  if (reason) return { reason };
  if (testbed.isOnce && fatal) return { value: 0, low: 0, high: 0, ...slowTimerOf(testbed) };
  const { runs, notes } = testbed.isOnce
    ? settledRuns(testbed, domains, others)
    : fullyServedRuns(testbed, domains, fatal, others);
  const [value, last] = [runs.length, runs.at(-1)];
  const note = notes.join('; ');
  const figure = { value, low: value, high: value, ...(value > 0 && note && { note }) };
  if (last === undefined) return { ...figure, ...slowTimerOf(testbed) };
  // Only this run is judged, since the next has more crashes than the system is made for.
  watchJudged(
    testbed,
    last,
    () => {},
    () => false,
  );
  return { ...figure, run: traced(testbed, last, last.horizonMs ?? 0) };
}

/** A failure detector can be slower than the wait for a response, unless it is scaled with the timeout. */
export function slowTimerMsOf(testbed: Testbed): number | undefined {
  if (testbed.system.benchmark?.timeoutMs !== undefined) return undefined;
  const lengthsMs = topologyOf(testbed.instance).timers.map(({ length }) => highQuantileMs(length));
  const longestMs = Math.max(0, ...lengthsMs.filter(Number.isFinite));
  return 2 * longestMs > patienceMsOf(testbed) ? longestMs : undefined;
}

function slowTimerOf(testbed: Testbed): Pick<Figure, 'note'> {
  const ms = slowTimerMsOf(testbed);
  return ms ? { note: `unless a ${formatMs(ms)} timer helps; raise timeoutMs` } : {};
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

/** A client that knows only one server is lost with it, however well the others serve. So it does not count if that gives 0. */
function fullyServedRuns(
  base: Testbed,
  domains: Sites,
  fatal: readonly NodeId[] | undefined,
  others: readonly Requests[],
): Survived {
  const few = withClientPerSite(base, domains.length);
  const homed = [base, ...others.map(({ testbed }) => testbed)].filter(
    (one) => withClientPerSite(one, domains.length).homes,
  );
  const count = base.ownKeys?.clients ?? (homed.length > 0 ? maxClients : domains.length);
  const alone = withClients(base, count);
  const measured = [alone];
  const added = withOtherOperations(alone, others);
  const servedOf = servedCrashes(few, domains.length);
  const isHidden = (): boolean => measured.length === 0;
  const survivedWith = (isLost: (down: Sites, caller: Address) => boolean): Survived => {
    // Withdrawals can empty an account in a long run. A testbed that fails without a crash gives way to the next.
    const serves = (testbeds: Testbed[], down: Sites): boolean => {
      const [all] = testbeds;
      if (all === undefined) return true;
      const callers = all.callers.filter((caller) => !isLost(down, caller));
      if (servesAll({ ...all, callers }, down)) return true;
      if (!failsWithoutCrash(all, down.length)) return false;
      testbeds.shift();
      return serves(testbeds, down);
    };
    const isFullyServed = (down: Sites): boolean =>
      [measured, ...added].every((testbeds) => serves(testbeds, down));
    const runs = leaderFirstRuns(few, domains, fatal?.[0], servedOf, isFullyServed);
    // A single master repairs each crash before its own, so the order matters.
    const survives = (down: Sites): boolean =>
      (down.length > 1 ? [down, down.toReversed()] : [down]).every(
        (order) => isFullyServed(order) && (!isHidden() || servedOf(order) !== undefined),
      );
    const survived = amongAllSets(few, domains, runs, survives);
    const omitted = others.filter(({ name }) => !added.some(([one]) => one?.cycle?.includes(name)));
    return withNote(
      withNote(survived, omissionOf(omitted)),
      isHidden() && 'at least some requests succeed',
    );
  };
  const survived = survivedWith(() => false);
  if (survived.runs.length > 0 || homed.length === 0) return survived;
  const homes = homed.map((one) => homesOf(withClients(one, count)));
  const isHomeIn = (down: Sites, caller: Address): boolean =>
    homes
      .flatMap((sites) => base.sites[sites.get(nodeOfAddress(caller)) ?? -1] ?? [])
      .some((node) => down.flat().includes(node));
  return withNote(survivedWith(isHomeIn), exceptHomes);
}

/** The run in which the sites crash in this order, and some request succeeds after each. It repeats the run without the last. */
function servedCrashes(testbed: Testbed, sites: number) {
  const paces = isBounded(testbed, sites) ? [0] : [roundsPerCaller, 5 * roundsPerCaller];
  const start = { ...optionsOf(testbed, testbed.seeds[0] ?? 1, []), horizonMs: readyMsOf(testbed) };
  const known = new Map<string, ReturnType<typeof servedAfter>>();
  return function servedOf(crashed: Sites): ReturnType<typeof servedAfter> {
    const [victims = [], down] = [crashed.at(-1), crashed.flat()];
    if (known.has(down.join())) return known.get(down.join());
    const last = crashed.length > 1 ? servedOf(crashed.slice(0, -1))?.options : start;
    let served: ReturnType<typeof servedAfter>;
    for (const rounds of paces)
      served ??= last && servedAfter(testbed, last, { victims, down, rounds });
    known.set(down.join(), served);
    return served;
  };
}

/** Each run adds the crash of the current leader, or else of the first site that is left. */
function leaderFirstRuns(
  testbed: Testbed,
  domains: Sites,
  first: NodeId | undefined,
  servedOf: ReturnType<typeof servedCrashes>,
  isFullyServed: (down: Sites) => boolean,
): readonly RunOptions[] {
  const runs: RunOptions[] = [];
  const crashed: (readonly NodeId[])[] = [];
  let leader = first ?? testbed.leader;
  while (runs.length < mostCrashesOf(testbed, domains)) {
    const down = crashed.flat();
    const alive = domains.filter((nodes) => !nodes.some((node) => down.includes(node)));
    crashed.push(alive.find((nodes) => nodes.some((node) => node === leader)) ?? alive[0] ?? []);
    const served = servedOf(crashed);
    if (served === undefined || !isFullyServed(crashed)) break;
    leader = testbed.system.primaries?.(served.end).find((node) => !crashed.flat().includes(node));
    runs.push(served.options);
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
