/** The points of the chart of latency against load: the requested rate, a light load, and three towards saturation. */
import { slowRoundMs } from '../protocols/deployment.ts';
import { maxClients, rolesOf } from './callers.ts';
import { type Figure, hasValue } from './figure.ts';
import { abortShareOf, type Latency } from './measure-requests.ts';
import { placeClients } from './place-clients.ts';
import { meanOf } from './steady-state.ts';
import type { Testbed } from './testbed.ts';

export interface LoadPoint {
  readonly perSecond: number;
  readonly p50Ms: Figure;
  /** The throughput, if the system is overloaded. */
  readonly servedPerSecond?: number | undefined;
}

/** The rates as shares of a limit. That of the servers is crossed, to measure it. That of the clients says little about a protocol. */
const shares = { servers: [0.5, 0.75, 1.5], clients: [0.15, 0.3, 0.5] } as const;

/** `measureAt` returns a reason if the system does not fit the rate. A throughput needs long runs, since the clients finish in waves. */
export function loadCurve(
  testbed: Testbed,
  requested: Latency,
  measureAt: (perSecond: number, isLong: boolean) => Latency | string,
) {
  const { perSecond: asked } = testbed.deployment;
  const points = new Map<number, Latency | string>(asked > 0 ? [[asked, requested]] : []);
  const add = (rate: number, isLong = false): Latency | string => {
    const rounded = Number(rate.toPrecision(2));
    const point = points.get(rounded) ?? measureAt(rounded, isLong);
    points.set(rounded, point);
    return point;
  };
  const perRound = 1000 / slowRoundMs(testbed.deployment);
  const light = add(Math.min(perRound / 4, asked / 2 || Infinity));
  const clientLimit = clientLimitOf(testbed, light) ?? Math.max(8 * perRound, 3 * asked);
  for (const step of [0, 1, 2] as const) {
    const known = [...points]
      .flatMap(([rate, point]) => (typeof point === 'string' ? [] : { rate, ...point }))
      .sort((a, b) => b.rate - a.rate);
    const served =
      known.findLast(isRefused)?.rate ??
      known.find(({ servedPerSecond }) => servedPerSecond)?.servedPerSecond;
    // By the utilisation law, at the highest rate so far: group commit moves the limit as the load grows.
    const diskLimit = 1000 / (known[0]?.diskMs ?? 0);
    const rate =
      diskLimit < clientLimit
        ? diskLimit * shares.servers[step]
        : clientLimit * shares.clients[step];
    if (served !== undefined) add(served * (step === 2 ? 0.3 : shares.servers[step]));
    else if (step < 2) add(rate);
    else add(Math.max(rate, 1.5 * asked), diskLimit < clientLimit);
  }
  return [...points]
    .sort(([a], [b]) => a - b)
    .map(
      ([perSecond, point]): LoadPoint => ({
        perSecond,
        p50Ms: typeof point === 'string' ? { reason: point } : medianOf(point),
        ...(typeof point !== 'string' &&
          point.isOverloaded && { servedPerSecond: point.servedPerSecond }),
      }),
    );
}

const isRefused = ({ answered }: Latency): boolean => abortShareOf(answered) >= 0.5;

/** Refusals and timeouts would look like a system that carries the load. In a mix, they can hit only the writes. */
function medianOf(point: Latency): Figure {
  const { answered } = point;
  const median = point.percentile(0.5);
  const types = [...new Set(answered.map(({ type }) => type))].sort();
  const aborts = types.flatMap((name) => {
    const share = abortShareOf(answered.filter(({ type }) => type === name));
    const whose = types.length > 1 ? ` of ${name}` : '';
    return share < 0.05 ? [] : `${Math.round(100 * share)}\u00a0%${whose} abort`;
  });
  if (!hasValue(median) || aborts.length === 0) return median;
  return isRefused(point)
    ? { reason: aborts.join(', ') }
    : { ...median, note: [median.note, ...aborts].filter(Boolean).join(', ') };
}

/** The rate that keeps all callers of some role busy, by Little's law. Callers with concurrent requests have none. */
function clientLimitOf(testbed: Testbed, light: Latency | string): number | undefined {
  if (typeof light === 'string' || testbed.isOnce || testbed.spacingMs !== undefined)
    return undefined;
  const limits = rolesOf(placeClients(testbed, maxClients)[0] ?? testbed).map((role) => {
    const busyMs = light.answered.map(({ process, ms, clientWaitMs }) =>
      role.includes(process) ? ms - clientWaitMs : 0,
    );
    return (1000 * role.length) / meanOf(busyMs);
  });
  return Number.isFinite(Math.min(...limits)) ? Math.min(...limits) : undefined;
}
