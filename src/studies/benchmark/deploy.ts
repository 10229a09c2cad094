/** Makes the testbed of a system. Trial runs find what it does not declare: its time scale, its leader and its request. */
import { UserError } from '../../model/data/errors.ts';
import { callOf, type Operation } from '../../model/situation/loops.ts';
import { declaredOperations } from '../../model/situation/workload.ts';
import type { Instance } from '../../model/system/instance.ts';
import type { AnySystem } from '../../model/system/system.ts';
import type { Seed } from '../../simulator/kernel/random.ts';
import { prepareSystem } from '../../simulator/prepared.ts';
import { highQuantileMs } from '../../simulator/topology/declared-timers.ts';
import { topologyOf } from '../../simulator/topology/topology.ts';
import { slowRoundMs } from '../protocols/deployment.ts';
import { declaredTimeoutMs, placementOf, type Values } from '../protocols/placement.ts';
import { callersOf, repeating } from './callers.ts';
import { countWork, type Work } from './count-work.ts';
import { firstWork, quietGapMs } from './lone-work.ts';
import { type Mix, withMix } from './mix.ts';
import { needsTurn } from './needs-release.ts';
import { orderedByWork, withCallerPlaced, withLeaderFirst } from './order-sites.ts';
import { withTimers } from './running-timers.ts';
import { withAcceptingCaller, withDirectCaller } from './server-callers.ts';
import { takesLateRequest, withRequestTime } from './single-request.ts';
import { isLocal, lateWindow, readyMsOf, responsesTo, roundAt, type Testbed } from './testbed.ts';

/** A kind of request, and the testbed that makes it. */
export interface Requests {
  readonly name: string;
  readonly testbed: Testbed;
  /** Why it cannot be repeated, if the system does not declare that. */
  readonly obstacle?: string;
  /** Whether another kind costs as much, and the system names none. */
  readonly isTied?: boolean;
}

/** The testbeds of all kinds of requests. The first is the one to compare. */
export function deploy(
  original: AnySystem,
  parameters: Values,
  settings: Pick<Testbed, 'deployment' | 'given' | 'seeds' | 'clientMs' | 'countsEvents'>,
  mix?: Mix,
): readonly [Requests, ...Requests[]] {
  const { scenarios: _, ...system } = original;
  const { instance } = prepareSystem(system, parameters);
  const { deployment } = settings;
  const declared = [...declaredOperations(instance).values()].flat();
  if (declared.length === 0) throw unmeasurable('no process declares `operations`');
  const { once = false, operation } = system.benchmark ?? {};
  const ownTimeoutMs = hasWorkDelays(instance) ? undefined : declaredTimeoutMs(instance);
  const types = [
    ...new Set([...(operation ? [operation(0)] : []), ...declared].map(({ type }) => type)),
  ];
  const placed: Testbed = {
    ...settings,
    ...placementOf(instance, deployment.nodes),
    system,
    instance,
    clockRate: (ownTimeoutMs ?? deployment.timeoutMs) / deployment.timeoutMs,
    detectionMs: deployment.timeoutMs,
    callers: [],
    operation: () => declared[0] as Operation,
    isOnce: once,
    startUpMs: 0,
  };
  const asking = withType(placed, types[0] as string);
  const detectionMs = ownTimeoutMs === undefined ? timeScaleMs(asking) : deployment.timeoutMs;
  const kindOf = (testbed: Testbed, index: number): Testbed =>
    withAcceptingCaller({
      ...withType(testbed, types[index] as string),
      ...(index === 0 &&
        operation && {
          operation: (_caller, nth) => operation(nth),
          repeated: undefined,
          areRequestsDistinct: true,
        }),
    });
  const atStart = { ...asking, detectionMs };
  const isLate = !once || types.every((_, index) => takesLateRequest(kindOf(atStart, index)));
  const startUpMs = isLate ? lateWindow.from * detectionMs : 0;
  const base = withLeaderFirst({ ...atStart, startUpMs });
  const tried = types.map((type, index) => tryOut(type, kindOf(base, index)));
  // A write does more than a read, whichever is declared first.
  if (operation === undefined)
    tried.sort((a, b) => b.weight - a.weight || b.successShare - a.successShare);
  const [main, ...others] = tried as [Tried, ...Tried[]];
  const whole = triedInTurn(base, main);
  // The keys of a workload can meet where the declared ones do not.
  const drawn = whole && mix?.fields && !mix.mix ? [withMix(whole.testbed, mix)] : [];
  const isDependent = ({ name, testbed }: Tried): boolean =>
    whole?.testbed.cycle?.includes(name) === true &&
    [whole.testbed, ...drawn].some((inTurn) => needsTurn(testbed, inTurn));
  if (whole && operation === undefined && (main.obstacle || isDependent(main)))
    return [
      { ...whole, testbed: withTimers(orderedByWork(whole.testbed)) },
      ...others
        .filter(({ name }) => !whole.testbed.cycle?.includes(name))
        .map((other) => ({ ...other, obstacle: 'is not tried, since others are made in turn' })),
    ];
  if (main.weight < 0)
    throw unmeasurable(
      `${main.name} gets no response without faults; its process must emit mark('returned')`,
    );
  const isTied = operation === undefined && others.some(({ weight }) => weight === main.weight);
  const testbed = withTimers(withCallerPlaced(orderedByWork(main.testbed)));
  const { sites, positions, clients } = testbed;
  return [
    { ...main, isTied, testbed },
    ...others.map((other) => ({
      ...other,
      ...(!other.obstacle &&
        isDependent(other) && { obstacle: 'fails or waits without the other operations' }),
      testbed: withDirectCaller({ ...other.testbed, sites, positions, clients }),
    })),
  ];
}

type Tried = Requests & Record<'weight' | 'successShare', number>;

/** The most of a caller's first operations that work in their declared order, as acquire and release do, but no renewal after them. */
function triedInTurn(base: Testbed, { name, obstacle, testbed }: Tried): Tried | undefined {
  if (obstacle === noWork || base.isOnce) return undefined;
  const { callers } = testbed;
  const types = (declaredOperations(base.instance).get(callers[0] ?? '') ?? []).map(
    ({ type }) => type,
  );
  for (const names = [...new Set(types)]; names.length > 1 && names.includes(name); names.pop()) {
    const cycle = types.filter((type) => names.includes(type));
    const inTurn = repeating({ ...base, callers, cycle }, ({ type }) => cycle.includes(type));
    const whole = tryOut(`${names.join(', ')} in turn`, withQueueing(inTurn));
    if (whole.obstacle === undefined) return whole;
  }
  return undefined;
}

const unmeasurable = (reason: string) => new UserError(reason, 'invalid-system');

/** A slow clock would stretch processing times too. */
export const hasWorkDelays = ({ nodes }: Instance): boolean =>
  nodes.some(({ processes, families }) =>
    [...processes, ...families.values()].some(({ process }) => process.work?.length),
  );

function withType(testbed: Testbed, type: string): Testbed {
  const callers = callersOf(testbed.instance, type);
  const caller = callers.find((address) => isLocal(testbed, address)) ?? callers[0];
  if (caller === undefined)
    throw unmeasurable(
      `benchmark.operation gives ${type}, which is in the \`operations\` of no process`,
    );
  return repeating({ ...testbed, callers: [caller] }, (declared) => declared.type === type);
}

/** A caller without a busy state takes operations that arrive together at once, so they do not each get a response. */
function withQueueing(testbed: Testbed): Testbed {
  if (isConcurrent(testbed)) return testbed;
  const queued = { ...testbed, queues: true };
  const arrivalsMs = roundAt(queued, testbed.callers[0] ?? '', readyMsOf(queued));
  return responsesTo(queued, testbed.seeds[0] ?? 1, arrivalsMs) ? queued : testbed;
}

/** The first request can come just before a periodic timer. The operations of a cycle must not overlap at any phase. */
function withSpacing(testbed: Testbed, first: Work, seed: Seed): Testbed {
  const spaced = { ...testbed, spacingMs: 4 * first.timerWaitMs };
  if (testbed.cycle === undefined) return spaced;
  const waitMs = Math.max(first.timerWaitMs, countWork(spaced, 20, seed).timerWaitMs);
  return { ...testbed, spacingMs: 4 * waitMs };
}

const isConcurrent = ({ operation, callers }: Testbed): boolean =>
  callOf(operation(callers[0] ?? '', 0, 0)) !== undefined;

const noWork = 'does not repeat the work of the first';

function tryOut(name: string, given: Testbed): Tried {
  const [seed = 1] = given.seeds;
  let single = { ...given, isOnce: true };
  let first = firstWork(single, seed);
  if (first.successShare === 0 && single.startUpMs > 0) {
    // The participants of a single transaction give up if it does not begin at once.
    single = { ...single, startUpMs: 0 };
    first = firstWork(single, seed);
  }
  const testbed = isConcurrent(given) ? withSpacing(given, first, seed) : given;
  if (first.clientPair !== undefined && testbed.system.benchmark?.sites === undefined)
    throw unmeasurable(
      `${first.clientPair} have operations like clients, but exchange messages like servers; list the servers in benchmark.sites`,
    );
  const weight = first.isAnswered ? Math.max(0, 1000 * first.serverFsyncs + first.messages) : -1;
  const tried = { name, weight, successShare: first.successShare };
  if (testbed.isOnce) return { ...tried, testbed: withRequestTime(single) };
  if (testbed.system.benchmark?.once === false) return { ...tried, testbed };
  const obstacle = obstacleOf(first, testbed, seed);
  return { ...tried, ...(obstacle ? { obstacle, testbed: withRequestTime(single) } : { testbed }) };
}

/** A server that takes a repeated request for a duplicate responds from its memory, which is no figure of the protocol. */
function obstacleOf(first: Work, testbed: Testbed, seed: Seed): string | undefined {
  const repeated = countWork(testbed, 20, seed);
  if (!repeated.isAnswered) return 'gets no response';
  // Operations do not work in turn if one of them always fails.
  const leastShare = testbed.cycle ? 1 - 0.5 / testbed.cycle.length : 0.2;
  if ((testbed.cycle || first.successShare > 0) && repeated.successShare < leastShare)
    return 'fails';
  // A request that a rate limiter refuses skips nothing.
  const perSuccess = (testbed.cycle?.length ?? 1) / (repeated.successShare || 1);
  const isSkipped = (name: 'messages' | 'serverFsyncs'): boolean => {
    const skips = (once: Work['prompt'], again: Work['prompt'], floor = 0.9): boolean =>
      once[name] >= 1 && again[name] * perSuccess < Math.max(floor, once[name] / 8);
    // Requests in a row share the work that a timer defers, so only requests far apart show whether it is skipped.
    const isPrompt = skips(first.prompt, repeated.prompt);
    const isDeferred = (): boolean =>
      skips(first, repeated) && skips(first, countWork(testbed, 2, seed, quietGapMs(testbed)));
    if (!isPrompt && !isDeferred()) return false;
    // The keys of a few requests can hash to the client's own site, but duplicates stay without work.
    const later = countWork(testbed, 200, seed);
    return (
      !later.isAnswered ||
      (isPrompt ? skips(first.prompt, later.prompt, 0) : skips(first, later, 0))
    );
  };
  return isSkipped('messages') || isSkipped('serverFsyncs') ? noWork : undefined;
}

/** The longest timer, but for those that are too long to detect failures. */
function timeScaleMs({ instance, deployment }: Testbed): number {
  const lengthsMs = topologyOf(instance)
    .timers.map(({ length }) => highQuantileMs(length))
    .filter((ms) => ms <= 10 * deployment.timeoutMs);
  return Math.ceil(Math.max(5 * slowRoundMs(deployment), ...lengthsMs));
}
