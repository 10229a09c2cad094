/** A system in a deployment, as the options of its runs. Its clients never fail. */

import { constant } from '../../model/data/distribution.ts';
import type { Random } from '../../model/data/random-choice.ts';
import { type Address, type NodeId, nodeOfAddress } from '../../model/machine/effects.ts';
import type { Fault } from '../../model/situation/faults.ts';
import type { Operation } from '../../model/situation/loops.ts';
import type { Workload } from '../../model/situation/scenario.ts';
import { declaredOperations } from '../../model/situation/workload.ts';
import type { Instance } from '../../model/system/instance.ts';
import type { PropertyVerdict } from '../../model/system/property.ts';
import type { AnySystem } from '../../model/system/system.ts';
import type { Seed } from '../../simulator/kernel/random.ts';
import type { Run, RunOptions } from '../../simulator/options.ts';
import { simulate } from '../../simulator/run.ts';
import { type Deployment, latencyOf, slowRoundMs } from '../protocols/deployment.ts';
import { idleGapMs } from '../protocols/experiment.ts';
import type { Placement, Sites, Values } from '../protocols/placement.ts';
import { RequestLog, type Response } from '../protocols/sample-requests.ts';
import { watch } from '../protocols/watch.ts';
import { runUntil } from '../run-until.ts';
import { randomOf, turnsOf } from './turns.ts';

type DrawRequests = (placed: Testbed, seed: Seed, arrivalsMs: readonly number[]) => Workload;

export interface OwnKeys {
  /** The least number of clients, whose keys are then a fair sample. */
  readonly clients: number;
  /** The further rounds of the warm-up, after which a client has used each of its keys. */
  readonly rounds: number;
  /** For each home and each server, the caller that uses this server most. */
  readonly extremes: readonly Address[];
}

export interface Testbed extends Placement {
  /** The system without its scenarios. */
  readonly system: AnySystem;
  readonly instance: Instance;
  readonly deployment: Deployment;
  /** The parameters that the user has set. */
  readonly given: Values;
  /** Whether an added fault has a point, which counts events from the start of a run. */
  readonly countsEvents?: boolean;
  /** The site beside which each client is. Default: the first. */
  readonly clientSites?: ReadonlyMap<NodeId, number>;
  /** The site that each client asks in all its requests, if clients differ in that. */
  readonly homes?: ReadonlyMap<NodeId, number>;
  /** The speed of all clocks. It scales every timer and lease alike, wherever they are defined. */
  readonly clockRate: number;
  /** The order of the time in which the system notices a failure. */
  readonly detectionMs: number;
  /** How long service can go on after a fault before it stops, if that is longer than a few `detectionMs`. */
  readonly graceMs?: number;
  /** The caller of a single request, if it is a machine of the first site only because it may be a coordinator. */
  readonly coordinator?: NodeId;
  /** Whether a server has become the first site only because the requests go to it. */
  readonly isEntryMoved?: boolean;
  /** The latency between a client and its site. */
  readonly clientMs: number;
  /** The processes that share the requests. */
  readonly callers: readonly Address[];
  /** The servers that declare the requests, but refuse them. */
  readonly refusers?: readonly Address[];
  /** The rounds after which a caller repeats itself. Default: 1. */
  readonly callerPeriod?: number;
  /** Whether every run replays the same hashed keys, so that only a longer run samples more of them. */
  readonly isHashed?: boolean;
  /** Set if each client has a few keys of its own that choose its servers. */
  readonly ownKeys?: OwnKeys | undefined;
  /** The request with the number `nth` in the run, and the number `turn` at its caller. */
  readonly operation: (caller: Address, nth: number, turn: number) => Operation;
  /** Selects the declared operations that `operation` repeats, unless the system makes its own. */
  readonly repeated?: ((operation: Operation) => boolean) | undefined;
  /** The types of the operations that only work in turn, such as an acquire and its release. No long gap parts them. */
  readonly cycle?: readonly string[];
  /** The fields that a workload gives to all operations in a round of a cycle. */
  readonly roundFields?: ((seed: Seed, caller: Address, round: number) => object) | undefined;
  /** Whether the caller of a cycle leaves an operation waiting until the one before has ended. */
  readonly queues?: boolean;
  /** Replaces `operation`: the share of each type that was asked for, and the requests of a run with its warm-up. */
  readonly mix?: {
    readonly shares: ReadonlyMap<string, number>;
    /** For each type, the processes that declare it and do not refuse it. */
    readonly takersIn: (instance: Instance) => readonly (readonly Address[])[];
    readonly operations: DrawRequests;
    /** The same with equal shares, since a trial run must see the rare operations too. */
    readonly trialOperations: DrawRequests;
  };
  /** Whether the user has said how requests differ, so that their repetition explains no violation. */
  readonly areRequestsDistinct?: boolean;
  /** Takes the verdicts of each run. Trial runs have none. */
  readonly judge?: (verdicts: readonly PropertyVerdict[], rerun: () => Run) => void;
  /** Whether a missed deadline is a violation, as it is at the requested load and with the declared faults. */
  readonly owesDeadlines?: boolean;
  /** Collects the nodes at which a timer fires. */
  readonly fired?: Set<NodeId>;
  /** Whether a run has only one request, and so no warm-up request. */
  readonly isOnce: boolean;
  /** For a caller that takes concurrent requests: the time that keeps them apart on a network without latency. */
  readonly spacingMs?: number;
  /** The time that the system gets to start, and to elect a leader. */
  readonly startUpMs: number;
  /** The only request of a run comes up to this much later, so that the runs meet every phase of a timer. */
  readonly spreadMs?: number;
  /** The longest period of a timer that runs without any request, or 0. With a single request, also of one that it starts. */
  readonly periodMs?: number;
  /** The longest period or length of any other timer that fires after the start-up, or 0. */
  readonly otherTimerMs?: number;
  /** The node that leads after the warm-up, with each of the `seeds`. */
  readonly leader?: NodeId;
  readonly seeds: readonly Seed[];
}

/** The time between two requests without load. */
export const gapMsOf = ({ deployment, spacingMs }: Testbed): number =>
  spacingMs === undefined ? 3 * slowRoundMs(deployment) : spacingMs + idleGapMs(deployment);

/**
 * The arrivals of a caller's round: its whole cycle, or else one request. A lease would end in a pause, so they come
 * together if the caller queues them. Otherwise gaps keep them from overlapping.
 */
export function roundAt(testbed: Testbed, caller: Address, atMs: number): readonly number[] {
  const { cycle, mix, instance, queues } = testbed;
  if (cycle === undefined || mix) return [atMs];
  const gapMs = queues ? 0 : gapMsOf(testbed);
  return (declaredOperations(instance).get(caller) ?? [])
    .filter(({ type }) => cycle.includes(type))
    .map((_, at) => atMs + at * gapMs);
}

/** The requests in one round of each caller. */
export const lapOf = (testbed: Testbed): number =>
  testbed.callers.reduce((sum, caller) => sum + turnSizeOf(testbed, caller), 0);

const firstRoundGapsOf = (testbed: Testbed): number =>
  lapOf(testbed) + (testbed.mix?.shares.size ?? 1) - 1;

/** The most rounds by which the warm-up puts one caller ahead of another. */
export const longestPeriod = 20;

/** Only the requests of several callers under load can meet. */
const staggeredPeriodOf = ({ deployment, callers, callerPeriod = 1 }: Testbed): number =>
  deployment.perSecond > 0 && callers.length > 1 ? Math.min(callerPeriod, longestPeriod) : 1;

/** The end of the warm-up, in which each caller makes a round, or one request of each type of a mix, and then its extra rounds. */
export function readyMsOf(testbed: Testbed): number {
  const { isOnce, startUpMs, detectionMs } = testbed;
  const extraRounds = (testbed.ownKeys?.rounds ?? 0) + staggeredPeriodOf(testbed) - 1;
  const gaps = firstRoundGapsOf(testbed) + extraRounds * lapOf(testbed);
  return isOnce ? startUpMs : Math.ceil(startUpMs + gaps * gapMsOf(testbed) + detectionMs);
}

/** How long a response is awaited. As in the protocol table, each node in turn can be suspected twice. */
export const patienceMsOf = ({ deployment, detectionMs }: Testbed): number =>
  (2 * deployment.nodes + 6) * Math.max(detectionMs, deployment.timeoutMs);

/** The times of a run's only request if it comes late, in units of `detectionMs`. */
export const lateWindow = { from: 3, length: 4 };

/** The end of the wait for a response to the last of them. */
export const lateHorizonMsOf = (testbed: Testbed): number =>
  (lateWindow.from + lateWindow.length) * testbed.detectionMs + patienceMsOf(testbed);

/** How long work is awaited that a timer defers beyond a response. */
export const deferralMsOf = ({ detectionMs }: Testbed): number => 2 * detectionMs;

/** The groups of nodes between which messages take time, can be lost and are counted. */
export const hostsOf = ({ sites, clients, clientSites }: Testbed): Sites =>
  (sites.length > 0 ? sites : [[]]).map((site, at) => [
    ...site,
    ...clients.filter((client) => (clientSites?.get(client) ?? 0) === at),
  ]);

export function siteIn(testbed: Testbed): (address: Address) => number {
  const hosts = hostsOf(testbed);
  return (address) => hosts.findIndex((host) => host.includes(nodeOfAddress(address)));
}

export function regionOf(testbed: Testbed, address: Address): string | undefined {
  const { regions } = testbed.deployment;
  return regions[(testbed.positions[siteIn(testbed)(address)] ?? 0) % regions.length];
}

export const isLocal = (testbed: Testbed, caller: Address): boolean =>
  hostsOf(testbed)[0]?.includes(nodeOfAddress(caller)) === true;

export const areCallersServers = ({ callers, clients }: Testbed): boolean =>
  callers.every((caller) => !clients.includes(nodeOfAddress(caller)));

export function optionsOf(
  testbed: Testbed,
  seed: Seed,
  arrivalsMs: readonly number[],
  faults: readonly Fault[] = [],
): RunOptions {
  const { instance, deployment, sites, positions, clockRate: rate } = testbed;
  const hosts = hostsOf(testbed);
  const byPosition = hosts.map((_, at) => hosts.filter((_, site) => positions[site] === at).flat());
  const clocks = instance.nodes.map(({ id }): Fault => ({ fault: 'clock-drift', node: id, rate }));
  return {
    seed,
    parameters: instance.parameters,
    latency: latencyOf(deployment, byPosition),
    links: [
      ...hosts.map((host) => ({ from: host, to: host, latency: constant(testbed.clientMs) })),
      ...sites.map((site) => ({ from: site, to: site, latency: constant(0) })),
    ],
    forceLatency: constant(deployment.fsyncMs),
    horizonMs: (arrivalsMs.at(-1) ?? readyMsOf(testbed)) + patienceMsOf(testbed),
    faults: [...(rate === 1 ? [] : clocks), ...faults],
    operations:
      testbed.mix?.operations(testbed, seed, arrivalsMs) ?? requestsOf(testbed, seed, arrivalsMs),
  };
}

/** The requests that a caller gets when it is its turn. Each has its own arrival. */
export const turnSizeOf = (testbed: Testbed, caller: Address): number =>
  roundAt(testbed, caller, 0).length;

/** Callers that begin together would go through their period in step, so the warm-up gives each a random phase by further rounds. They follow those for its own keys. */
export function extraRoundsOf(testbed: Testbed, seed: Seed) {
  const random = randomOf(seed, 'phases');
  const [period, gapMs] = [staggeredPeriodOf(testbed), gapMsOf(testbed)];
  let atMs = testbed.startUpMs + firstRoundGapsOf(testbed) * gapMs;
  return testbed.callers.flatMap((caller) =>
    Array.from({ length: (testbed.ownKeys?.rounds ?? 0) + Math.floor(period * random()) }, () => {
      const round = { caller, atMs };
      atMs += turnSizeOf(testbed, caller) * gapMs;
      return round;
    }),
  );
}

/** A site can be the home of more clients than another, but sends no more requests. */
export const turnsIn = (
  testbed: Testbed,
  callers: readonly Address[],
  count: number,
  random: Random,
) => turnsOf(callers, siteIn(testbed), count, random, testbed.homes !== undefined);

/** The warm-up, and a request for each arrival. */
function requestsOf(testbed: Testbed, seed: Seed, arrivalsMs: readonly number[]): Workload {
  const { callers, startUpMs } = testbed;
  const requests: Workload[number][] = [];
  const turns = new Map<Address, number>();
  const add = (process: Address, atMs: number): void => {
    const turn = turns.get(process) ?? 0;
    turns.set(process, turn + 1);
    const declared = testbed.operation(process, requests.length, turn);
    const fields = testbed.roundFields?.(
      seed,
      process,
      Math.floor(turn / turnSizeOf(testbed, process)),
    );
    requests.push({ process, operation: fields ? { ...declared, ...fields } : declared, atMs });
  };
  for (const caller of testbed.isOnce ? [] : callers)
    for (const atMs of roundAt(testbed, caller, startUpMs + requests.length * gapMsOf(testbed)))
      add(caller, atMs);
  for (const round of extraRoundsOf(testbed, seed))
    for (const atMs of roundAt(testbed, round.caller, round.atMs)) add(round.caller, atMs);
  const rounds = Math.ceil((arrivalsMs.length * callers.length) / lapOf(testbed));
  const order = turnsIn(testbed, callers, rounds, randomOf(seed, 'turns'));
  for (let [at, round] = [0, 0]; at < arrivalsMs.length; round++) {
    const caller = order[round % rounds] as Address;
    const size = turnSizeOf(testbed, caller);
    for (const atMs of arrivalsMs.slice(at, at + size)) add(caller, atMs);
    at += size;
  }
  return requests;
}

/** The responses in a run without faults, unless one is missing. */
export function responsesTo(testbed: Testbed, seed: Seed, arrivalsMs: readonly number[]) {
  const log = new RequestLog(arrivalsMs[0] ?? 0);
  const responses: Response[] = [];
  return runUntil(testbed.system, optionsOf(testbed, seed, arrivalsMs), (effect, atMs) => {
    const response = log.add(effect, atMs);
    return response && responses.push(response) === arrivalsMs.length ? responses : undefined;
  });
}

/** Repeats a run up to a time, with its trace and its properties. */
export function traced({ system }: Testbed, options: RunOptions, horizonMs: number): Run {
  const operations = (options.operations ?? []).filter(({ atMs = 0 }) => atMs <= horizonMs);
  return simulate(system, { ...options, operations, horizonMs, trace: true }, false);
}

/** The node that leads after the warm-up, if exactly one does. */
export function leaderWith(testbed: Testbed, seed: Seed): NodeId | undefined {
  const options = { ...optionsOf(testbed, seed, []), horizonMs: readyMsOf(testbed) + 0.001 };
  const leaders = testbed.system.primaries?.(watch(testbed, options, () => {})) ?? [];
  return leaders.length === 1 ? leaders[0] : undefined;
}
