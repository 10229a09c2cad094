/** What the benchmark could not make equal for a system. */

import { nodeOfAddress } from '../../model/machine/effects.ts';
import { highQuantileMs } from '../../simulator/topology/declared-timers.ts';
import { topologyOf } from '../../simulator/topology/topology.ts';
import { formatMs } from '../protocols/protocol-cells.ts';
import { rolesOf } from './callers.ts';
import { countWork, type Work } from './count-work.ts';
import { hasWorkDelays, type Requests } from './deploy.ts';
import { variantParameters } from './deployed-parameters.ts';
import { hasValue } from './figure.ts';
import { confirmingLaps } from './home-sites.ts';
import { deferral } from './lone-work.ts';
import type { Outages } from './measure-outages.ts';
import type { Latency } from './measure-requests.ts';
import { needsLayout } from './order-sites.ts';
import { serversOf } from './server-callers.ts';
import { isStartSpecial, meetsOnePhase } from './single-request.ts';
import { slowTimerMsOf } from './survived-crashes.ts';
import { isLocal, longestPeriod, regionOf, siteIn, type Testbed } from './testbed.ts';

export interface Caveat {
  readonly kind: keyof ReturnType<typeof textsOf>;
  /** A sentence without its subject, which is the system. */
  readonly text: string;
}

/** `outages` are those of a crash and a partition. `fired` has the nodes at which a timer has fired in the runs of a latency or an outage. */
export function caveatsOf(
  requests: Requests,
  work: Work,
  latency: Latency,
  outages: readonly Outages[],
  fired: readonly string[],
): readonly Caveat[] {
  return Object.entries(textsOf(requests, work, latency, outages, fired)).flatMap(([kind, text]) =>
    text ? [{ kind: kind as Caveat['kind'], text }] : [],
  );
}

/** The timers of a caller that is a client, with their scaled lengths where these are known. */
export function clientTimersOf({ instance, callers, clients, clockRate }: Testbed) {
  return topologyOf(instance)
    .timers.filter(({ node }) => node === nodeOfAddress(callers[0] ?? '') && clients.includes(node))
    .map(({ name, length }) => ({
      name,
      ms:
        length.kind === 'constant' || length.kind === 'uniform'
          ? Number((highQuantileMs(length) / clockRate).toPrecision(6))
          : null,
    }));
}

/** The testbed with the system's own timeout. */
function unscaled(testbed: Testbed): Testbed {
  const { clockRate, detectionMs, startUpMs } = testbed;
  return {
    ...testbed,
    clockRate: 1,
    detectionMs: clockRate * detectionMs,
    startUpMs: clockRate * startUpMs,
  };
}

/**
 * The servers that share a position by a guess, and all work for a request. A primary is one of the nodes and a coordinator is
 * not, but both have the same structure. Only the caller of a single request is known to be a coordinator.
 */
function doubledServersOf({ system, sites, positions, isOnce, callers }: Testbed, work: Work) {
  if (system.benchmark?.sites) return [];
  const active = work.activeServers.filter(
    (node) => !isOnce || node !== nodeOfAddress(callers[0] ?? ''),
  );
  const groups = positions.map((position) =>
    sites
      .flatMap((site, at) => (positions[at] === position ? site : []))
      .filter((node) => active.includes(node)),
  );
  // A declared size settles the question, unless idle servers have taken the other positions.
  if (system.benchmark?.parameters && groups.every(({ length }) => length > 0)) return [];
  return groups.find(({ length }) => length > 1) ?? [];
}

const layoutOf = (testbed: Testbed): string =>
  testbed.sites.map((site) => `${site.at(-1)} in ${regionOf(testbed, site[0] ?? '')}`).join(', ');

const lowerBoundAfter = (fault: string, outages: Outages | undefined) =>
  outages?.isIntermittent === true &&
  `fails or holds up requests between successes after a ${fault}, so its longest wait is a lower bound of that outage.`;

function textsOf(
  { name, testbed, obstacle }: Requests,
  work: Work,
  latency: Latency,
  outages: readonly Outages[],
  fired: readonly string[],
) {
  const { system, instance, deployment, sites, positions, clients, isOnce, clientMs } = testbed;
  const [caller = ''] = testbed.callers;
  const isClient = clients.includes(nodeOfAddress(caller));
  const { timers } = topologyOf(instance);
  const clientTimers = clientTimersOf(testbed).map(({ name, ms }) =>
    ms === null ? name : `${name}, ${formatMs(ms)}`,
  );
  const replaced = variantParameters(system)
    .filter(
      ([name, value]) => instance.parameters[name] !== value && !Object.hasOwn(testbed.given, name),
    )
    .map(([name, value]) => `${name}=${instance.parameters[name]} in place of its own ${value}`);
  const regions = latency.byRegion().map(({ region }) => region);
  const size = Math.max(...positions) + 1;
  const extra = sites.filter((_, at) => positions.indexOf(positions[at] ?? 0) < at);
  const doubled = doubledServersOf(testbed, work);
  const sizeAdvice = system.benchmark?.parameters
    ? 'Declare its benchmark.sites, or correct benchmark.parameters.'
    : 'Declare how it scales in benchmark.parameters, or its benchmark.sites.';
  const isAway = latency.placements.some((one) =>
    one.callers.some((client) => {
      const home = one.homes?.get(nodeOfAddress(client));
      return home !== undefined && home !== siteIn(one)(client);
    }),
  );
  const [placed = testbed] = latency.placements;
  const hasRegions = new Set(deployment.regions).size > 1;
  const homeSizes = (placed.homes && deployment.perSecond > 0 ? rolesOf(placed) : [])
    .map((role) =>
      Map.groupBy(
        role,
        hasRegions ? siteIn(placed) : (one) => placed.homes?.get(nodeOfAddress(one)),
      ),
    )
    .map((groups) => [...groups.values()].map(({ length }) => length))
    .find((sizes) => Math.max(...sizes) > Math.min(...sizes) + 1);
  const hasLoss = deployment.lossPercent > 0;
  const { loss, reliable } = instance.network;
  const abortRate = latency.abortRate();
  const slowTimerMs = slowTimerMsOf(testbed);
  const waitMs = work.timerWaitMs;
  const ownWaitMs =
    testbed.clockRate === 1
      ? waitMs
      : countWork(unscaled(testbed), work.waitsMs.length, testbed.seeds[0] ?? 1).timerWaitMs;
  const waitsForTimer = waitMs > 1 + 10 * clientMs;
  const isWaitScaled = Math.abs(waitMs - ownWaitMs) > 1 + 10 * clientMs;
  return {
    size:
      size !== deployment.nodes &&
      `has ${size} ${size === 1 ? 'site' : 'sites'}, not ${deployment.nodes}. ${sizeAdvice}`,
    resized:
      replaced.length > 0 && `is measured with ${replaced.join(', ')}. Set nodes for another size.`,
    regions:
      regions.length > 0 &&
      regions.length < new Set(deployment.regions).size &&
      `takes the measured requests only in ${regions.join(', ')}, so its latency omits the way from other regions.`,
    lateFsyncs:
      isOnce &&
      work.lateFsyncs > 0 &&
      `makes ${work.lateFsyncs} of its fsyncs after the response. They count here, and not in the protocol table.`,
    endless:
      work.endless.length > 0 &&
      `starts work with its request that still goes on after ${deferral.leastWait} timeouts. It is taken for heartbeats, and is not in its messages and fsyncs.`,
    extraSites:
      extra.length > 0 &&
      `has ${sites.length} machines, since ${extra.flat().join(', ')} ${extra.length === 1 ? 'has its' : 'have their'} own.`,
    guessedSize:
      doubled.length > 0 &&
      `has ${sites.flat().length - Number(testbed.coordinator !== undefined)} servers for ${deployment.nodes} nodes, with ${doubled.join(' and ')} in one place. ${sizeAdvice}`,
    layout: needsLayout(testbed)
      ? `has ${layoutOf(testbed)}. Declare benchmark.sites to choose their regions.`
      : testbed.isEntryMoved === true &&
        `has ${sites[0]?.at(-1)} in the first site, since ${name} goes there. Declare benchmark.sites to keep it elsewhere.`,
    mixEntry:
      placed.sites.join() !== sites.join() &&
      `has ${hasRegions ? layoutOf(placed) : `its clients beside ${placed.sites[0]?.at(-1)}`} in the runs of the mix, whose requests go to other servers.`,
    homes:
      latency.placements.some(({ homes }) => homes) &&
      (hasRegions || !isAway) &&
      `has clients that each ask a server of their own in some ${confirmingLaps + 1} trial requests, and are placed beside it where possible.`,
    unevenHomes:
      homeSizes !== undefined &&
      `has ${homeSizes.join(', ')} clients for the servers that they always ask${hasRegions ? ', but each region sends the same load' : ''}.`,
    remoteHomes: isAway && 'has clients that are away from the server which they always ask.',
    ownKeys:
      placed.ownKeys !== undefined &&
      `has clients that differ in the servers which their requests reach, so its figures are those of the keys of ${latency.clients} clients.`,
    inStep:
      deployment.perSecond > 0 &&
      latency.clients > 1 &&
      latency.placements.some(({ callerPeriod }) => callerPeriod === Infinity) &&
      `has clients that go through the same sequence of servers, and begin within ${longestPeriod} requests of each other. Give each its own keys to spread their load.`,
    once:
      isOnce &&
      (obstacle === undefined
        ? 'serves one request per run, so it has no warm-up and no outage.'
        : `is measured on the first request of each run, because a repeated ${name} ${obstacle}. Declare benchmark.operation for distinct requests, or benchmark.once: false to repeat it all the same.`),
    partedCycle:
      testbed.cycle !== undefined &&
      hasValue(abortRate) &&
      abortRate.value > 0 &&
      'gets the operations of its turn one by one, so a pause or another client between them can cause its aborts.',
    durability:
      work.serverFsyncs <= 0 &&
      !work.endless.includes('serverFsyncs') &&
      `makes no durable write on a server for ${name}.`,
    clientFsync:
      work.fsyncs > work.serverFsyncs &&
      'fsyncs at its client too, which counts in its latency and fsyncs.',
    timers:
      // Runs on shared disks do not report their timers.
      (isOnce ? timers : fired).length > 0 &&
      (hasWorkDelays(instance)
        ? 'keeps its own timers, because scaling them would stretch its processing times too.'
        : system.benchmark?.timeoutMs === undefined &&
          'keeps its own timers, which decide its recovery from loss and faults. Declare benchmark.timeoutMs to scale them.'),
    slowTimer:
      slowTimerMs !== undefined &&
      outages.some(({ fatal }) => fatal) &&
      `has a timer of ${formatMs(slowTimerMs)}, which may end an outage after the runs. Declare benchmark.timeoutMs, or raise timeoutMs.`,
    scaledWait:
      isWaitScaled &&
      `waits about ${formatMs(waitMs)} per request${isOnce ? '' : ' in a row'} for a scaled timer, and ${formatMs(ownWaitMs)} with its own. Give the system and the deployment the same timeoutMs.`,
    timerWait:
      !isWaitScaled &&
      waitsForTimer &&
      `waits about ${formatMs(waitMs)} for timers or processing ${isOnce ? 'in a sampled request' : 'per request in a row'}.`,
    onePhase:
      meetsOnePhase(testbed) &&
      'gets its request at the same time in every run, and its latency depends on that time, as with a periodic timer.',
    settlesAtOnePhase:
      outages.some(({ isOnePhase }) => isOnePhase) &&
      'gets its request at the same time in every run, and its time to settle may come from one phase of a periodic timer.',
    intermittentCrash: lowerBoundAfter('crash', outages[0]),
    intermittentPartition: lowerBoundAfter('partition', outages[1]),
    startUp:
      testbed.startUpMs === 0 &&
      isStartSpecial(testbed) &&
      'gets its request at the start of a run, which meets its start-up. A later request has another latency.',
    retry:
      isClient &&
      !isOnce &&
      clientTimers.length > 0 &&
      fired.some((node) => !sites.flat().includes(node)) &&
      `has a client, ${caller}, whose own timer has fired (${clientTimers.join('; ')}), which can decide its outage and p99.`,
    leader:
      testbed.leader === undefined &&
      !isOnce &&
      fired.some((node) => sites.flat().includes(node)) &&
      'names no single leader in its field primaries. If it elects one, that can be far from the client.',
    caller: !isLocal(testbed, caller) && `takes its requests at ${caller}, outside the first site.`,
    otherServers:
      isOnce &&
      !isClient &&
      serversOf(testbed).length > 0 &&
      `gets its request at each other server too if a fault hits ${caller}, and the longest time to settle counts.`,
    oneServer:
      (deployment.perSecond > 0 || placed.mix !== undefined) &&
      testbed.leader !== undefined &&
      !hasRegions &&
      !isOnce &&
      serversOf(placed).some(
        (one) => !placed.callers.includes(one) && !placed.refusers?.includes(one),
      ) &&
      `gets the whole load at ${placed.callers.join(' and ')}, although other servers take requests too.`,
    unevenServers:
      latency.hasFasterServer &&
      'shares its requests among servers at which they take different times.',
    clientLink:
      clientMs > 0 &&
      `has a client that asks again without a pause, so it is ${clientMs} ms away from the first site.`,
    clients:
      latency.lacksClients &&
      (isClient
        ? 'has too few clients for the load, so its requests wait for a free one.'
        : 'takes one request at a time at a server, so its requests wait there. Give it clients to measure concurrent requests.'),
    inertFaults: latency.areFaultsInert() && 'is not touched by the added faults.',
    loss: hasLoss && !loss && 'assumes a network without loss, but loses messages here.',
    reliable:
      hasLoss &&
      reliable.length > 0 &&
      `never loses ${reliable.join(', ')}, which it declares reliable.`,
  };
}
