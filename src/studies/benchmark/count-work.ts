/**
 * The messages and fsyncs of a request: those of a run with requests, minus those of the same run without. The network
 * is so fast that nothing is retransmitted, and that the requests replace hardly any heartbeat.
 */
import { nodeOfAddress } from '../../model/machine/effects.ts';
import type { Seed } from '../../simulator/kernel/random.ts';
import { RequestLog, type Response } from '../protocols/sample-requests.ts';
import { seedsOf } from '../run-until.ts';
import { watchJudged } from './judge.ts';
import { hostsOf, leaderWith, optionsOf, readyMsOf, type Testbed, traced } from './testbed.ts';

const stepMs = 0.01;

/** The time in which a request and all that follows from it end, unless they wait for a timer. */
const promptMs = 30 * stepMs;

export const costs = ['messages', 'fsyncs', 'serverFsyncs'] as const;
export type Cost = (typeof costs)[number];

interface Event {
  readonly atMs: number;
  /** The type of a message, or the process of an fsync. */
  readonly type: string;
  readonly from?: string;
  readonly to?: string;
  /** The event that the process of an fsync has handled last. */
  readonly cause?: string | undefined;
}

export type Work = ReturnType<typeof countWork>;

/** Requests are `gapMs` apart, and the last has that time for its work. Without a gap, each follows the last response. */
export function countWork(testbed: Testbed, requests: number, firstSeed: Seed, gapMs = 0) {
  const readyMs = readyMsOf(testbed);
  const fast = { regions: [], p50Ms: stepMs, p99Ms: stepMs, fsyncMs: stepMs };
  const onFastNetwork = { ...testbed, deployment: { ...testbed.deployment, ...fast } };
  // This network may elect a leader that is not beside the clients, which would add their messages.
  const seed =
    [firstSeed, ...seedsOf(firstSeed, 10 * testbed.sites.length)].find(
      (one) => testbed.leader === undefined || leaderWith(onFastNetwork, one) === testbed.leader,
    ) ?? firstSeed;
  const hosts = new Map(hostsOf(testbed).flatMap((host, at) => host.map((node) => [node, at])));
  // The warm-up defers work too, so a gap follows it.
  const gapsBefore = (index: number): number =>
    testbed.isOnce ? 0 : 1 + Math.floor(index / (testbed.cycle?.length ?? 1));
  const quietMs = readyMs + (testbed.isOnce ? 0 : gapMs);
  let clientPair: string | undefined;
  const askedSites = new Set<number | undefined>();
  const answeringSites = new Set<number | undefined>();
  const count = (length: number, knownEndMs?: number) => {
    const arrivalsMs = Array.from(
      { length },
      (_, index) =>
        readyMs + (promptMs + (testbed.spacingMs ?? 0)) * index + gapMs * gapsBefore(index),
    );
    const options = optionsOf(onFastNetwork, seed, arrivalsMs);
    const patienceMs = (options.horizonMs ?? 0) - readyMs + gapMs;
    const events: Record<Cost, Event[]> = { messages: [], fsyncs: [], serverFsyncs: [] };
    const log = new RequestLog(readyMs);
    const responses: Response[] = [];
    const handled = new Map<string, string>();
    let endMs = knownEndMs ?? readyMs + patienceMs;
    watchJudged(
      testbed,
      { ...options, horizonMs: endMs + length * patienceMs },
      (effect, atMs) => {
        if (effect.type === 'step') handled.set(effect.process, effect.event.type);
        if (atMs < readyMs || atMs > endMs) return;
        const response = log.add(effect, atMs);
        if (response && knownEndMs === undefined)
          endMs =
            atMs +
            (responses.push(response) < length ? patienceMs : Math.max(testbed.detectionMs, gapMs));
        if (effect.type === 'send') {
          const [from, to] = [
            nodeOfAddress(effect.envelope.from),
            nodeOfAddress(effect.envelope.to),
          ];
          if (effect.envelope.from === testbed.callers[0]) askedSites.add(hosts.get(to));
          if (effect.envelope.to === testbed.callers[0] && responses.length < length)
            answeringSites.add(hosts.get(from));
          if (hosts.get(from) !== hosts.get(to))
            events.messages.push({
              atMs,
              type: effect.envelope.message.type,
              from,
              to,
            });
          else if (from !== to && testbed.clients.includes(from) && testbed.clients.includes(to))
            clientPair ??= `${from} and ${to}`;
        }
        if (effect.type !== 'durable') return;
        const fsync = { atMs, type: effect.process, cause: handled.get(effect.process) };
        events.fsyncs.push(fsync);
        if (!testbed.clients.includes(nodeOfAddress(effect.process)))
          events.serverFsyncs.push(fsync);
      },
      (atMs) => atMs > endMs,
    );
    return { ...events, responses, endMs, options, arrivalsMs };
  };
  const busy = count(requests);
  const { responses, options, endMs } = busy;
  const lastMs = responses[requests - 1]?.endMs ?? Infinity;
  const promptEndMs = lastMs + promptMs;
  const lasting = (events?: readonly Event[]) => within(events, (lastMs + 2 * endMs) / 3, endMs);
  const isAtStart = readyMs === 0;
  const rests = lasting([...busy.messages, ...busy.fsyncs]).length === 0;
  const idle = isAtStart && rests ? undefined : count(0, endMs);
  /** Without a warm-up, the request can start heartbeats that the idle run lacks. They are not its cost. */
  const caused = (name: Cost): readonly Event[] => {
    const standing = new Set(lasting(idle?.[name]).map(linkOf));
    const isNew = (event: Event) => testbed.isOnce && !standing.has(linkOf(event));
    // Gossip can be silent on one link for long, so its sender stands for all.
    const endless = new Set(lasting(busy[name]).filter(isNew).map(streamOf));
    return busy[name].filter(
      (event) => event.atMs <= promptEndMs || !(isNew(event) && endless.has(streamOf(event))),
    );
  };
  /**
   * The idle events that are subtracted. A system that expects a single request can time out without it, so these are
   * only its periodic events, those before the response to a late request, and later ones that the busy run has too.
   */
  const unrelated = (name: Cost): readonly Event[] | undefined => {
    if (!testbed.isOnce) return idle?.[name];
    const keyOf = (event: Event): string => `${linkOf(event)} ${event.cause} ${event.atMs}`;
    const shared = new Set(busy[name].map(keyOf));
    const sourceOf = (event: Event): string => `${streamOf(event)} ${event.cause}`;
    const periodic = new Set(lasting(busy[name]).map(sourceOf));
    return idle?.[name].filter(
      (event) =>
        periodic.has(sourceOf(event)) ||
        (event.atMs <= promptEndMs ? !isAtStart : shared.has(keyOf(event))),
    );
  };
  const costsUntil = (untilMs: number): Record<Cost, number> => {
    const of = (name: Cost): number =>
      excessOf(within(caused(name), -1, untilMs), within(unrelated(name), -1, untilMs)) / requests;
    return { messages: of('messages'), fsyncs: of('fsyncs'), serverFsyncs: of('serverFsyncs') };
  };
  return {
    ...costsUntil(endMs),
    /** Without the work that timers defer beyond the last response. */
    prompt: costsUntil(promptEndMs),
    /** The costs of which a part has been left out as endless. */
    endless: costs.filter((name) => caused(name).length < busy[name].length),
    /** The fsyncs after the last response. */
    lateFsyncs: excessOf(
      within(caused('fsyncs'), lastMs, endMs),
      within(unrelated('fsyncs'), lastMs, endMs),
    ),
    /** The servers that send, receive or write for the requests. */
    activeServers: testbed.sites.flat().filter((node) =>
      (['messages', 'fsyncs'] as const).some((name) => {
        const own = (events: readonly Event[] = []) =>
          events.filter(({ type, from = nodeOfAddress(type), to }) => from === node || to === node);
        return excessOf(own(caused(name)), own(unrelated(name))) > requests / 10;
      }),
    ),
    /** The sites to which the caller sends. */
    askedSites,
    /** The site to which the caller sends all its messages, or else the only one of those asked that answers. */
    entrySite: onlyOf(askedSites) ?? onlyOf(answeringSites.intersection(askedSites)),
    idlePerSecond: isAtStart
      ? 0
      : (1000 * within(idle?.messages, quietMs, endMs).length) / (endMs - quietMs),
    /** Two supposed clients of which one sends to the other. */
    clientPair,
    hasFsyncs: busy.fsyncs.length > 0,
    isAnswered: responses.length === requests,
    successShare: responses.filter(({ isAborted }) => !isAborted).length / requests,
    latenciesMs: responses.map(({ ms }) => ms),
    /** The wait of each request for its success, if that is longer than a prompt one. That of an abort has no end. */
    waitsMs: Array.from({ length: requests }, (_, at) =>
      responses[at]?.isAborted === false ? Math.max(promptMs, responses[at].ms) : Infinity,
    ),
    /** The time from the nth arrival to the nth response, which includes waits for a busy client. That of an abort has no end. */
    lagsMs: busy.arrivalsMs.map((atMs, at) =>
      responses[at]?.isAborted === false ? responses[at].endMs - atMs : Infinity,
    ),
    /** On this network, the latency is the wait for timers. */
    timerWaitMs: responses.reduce((sum, { ms }) => sum + ms, 0) / requests,
    run: () => traced(testbed, options, responses[3]?.endMs ?? endMs),
  };
}

const onlyOf = <T>(set: ReadonlySet<T>): T | undefined =>
  set.size === 1 ? [...set][0] : undefined;

const streamOf = ({ type, from }: Event): string => `${type} ${from}`;
const linkOf = (event: Event): string => `${streamOf(event)} ${event.to}`;

const within = (events: readonly Event[] | undefined, afterMs: number, untilMs: number) =>
  events?.filter(({ atMs }) => afterMs < atMs && atMs <= untilMs) ?? [];

/** Each type counts by itself, so that a request gets no credit for the heartbeats that it postpones. */
function excessOf(busy: readonly Event[], idle: readonly Event[]): number {
  const counts = new Map<string, number>();
  for (const { type } of busy) counts.set(type, (counts.get(type) ?? 0) + 1);
  for (const { type } of idle) counts.set(type, (counts.get(type) ?? 0) - 1);
  return [...counts.values()].reduce((sum, count) => sum + Math.max(0, count), 0);
}
