/** Measures one system in a deployment. The result depends on no other system of the comparison. */
import { isUserError } from '../../model/data/errors.ts';
import { memoize } from '../../model/data/memoize.ts';
import { nodeOfAddress } from '../../model/machine/effects.ts';
import type { RunFile } from '../../model/relation/trace.ts';
import type { Schedule } from '../../model/situation/faults.ts';
import type { AnySystem } from '../../model/system/system.ts';
import type { Seed } from '../../simulator/kernel/random.ts';
import type { Run } from '../../simulator/options.ts';
import { runFileOf } from '../../simulator/replay/run-file.ts';
import { quantile } from '../../statistics/order-statistics.ts';
import { type Deployment, slowRoundMs } from '../protocols/deployment.ts';
import { scalingOf, type Values } from '../protocols/placement.ts';
import { seedsOf } from '../run-until.ts';
import { type Caveat, caveatsOf } from './caveats.ts';
import { deploy, type Requests } from './deploy.ts';
import { type Figure, hasValue, type Shown, violatedIn } from './figure.ts';
import { measureOutages, noOutages, type Outages } from './measure-outages.ts';
import { measureRequests, measureWork, underLoad } from './measure-requests.ts';

export interface BenchmarkSettings {
  readonly deployment: Deployment;
  /** The parameters that the user has set. */
  readonly parameters: Values;
  readonly faults?: string | Schedule | undefined;
  readonly seed: Seed;
  readonly quick: boolean;
}

export type FigureName =
  | 'p50Ms'
  | 'p99Ms'
  | 'messages'
  | 'fsyncs'
  | 'abortRate'
  | `${'crash' | 'partition'}${'Failover' | 'Outage' | 'Settled'}Ms`;

/** A figure of the compared operation, or of the other operation that precedes its name. */
export type CellName = FigureName | `${string} ${FigureName}`;

export interface Measurement {
  readonly operation: string;
  readonly parameters: Values;
  readonly sites: readonly { readonly nodes: readonly string[]; readonly region: string | null }[];
  readonly caller: string;
  readonly isOnce: boolean;
  readonly requests: number;
  readonly unanswered: number;
  readonly figures: Readonly<Record<FigureName, Figure>>;
  readonly caveats: readonly Caveat[];
  /** A property that the run of a figure violates. It is not certain if a repeated request may be the cause. */
  readonly violation?: {
    readonly property: string;
    readonly figure: CellName;
    readonly isCertain: boolean;
  };
  readonly distribution: readonly { readonly percent: number; readonly ms: number }[];
  readonly load: readonly { readonly perSecond: number; readonly p50Ms: Figure }[];
  readonly waits: Readonly<Record<'crash' | 'partition', Outages['waits']>>;
  readonly otherOperations: readonly ({ readonly operation: string } & Record<
    'p50Ms' | 'messages' | 'fsyncs',
    Figure
  >)[];
}

export interface BenchmarkResult {
  readonly measurement: Measurement | { readonly reason: string };
  readonly runs: Readonly<Partial<Record<CellName, RunFile>>>;
}

const benchmarkSizes = {
  quick: { requests: 120, seeds: 6, costRuns: 2, perPoint: 60 },
  usual: { requests: 500, seeds: 20, costRuns: 4, perPoint: 120 },
} as const;

/** For a client that asks again at once, which would stop time on a link without latency. */
const nearbyClientMs = 0.25;
const stopsTime = ({ message }: Error): boolean => message.includes('time does not advance');

export function benchmark(
  system: AnySystem,
  settings: BenchmarkSettings,
  clientMs = 0,
): BenchmarkResult {
  const { deployment, seed, quick } = settings;
  try {
    const parameters = { ...scalingOf(system)(deployment.nodes), ...settings.parameters };
    const seeds = seedsOf(seed, benchmarkSizes[quick ? 'quick' : 'usual'].seeds);
    const [main, ...others] = deploy(system, parameters, { deployment, seeds, clientMs });
    return measure(main, others, settings);
  } catch (error) {
    if (!isUserError(error)) throw error;
    if (clientMs === 0 && stopsTime(error)) return benchmark(system, settings, nearbyClientMs);
    return { measurement: { reason: error.message }, runs: {} };
  }
}

function measure(
  main: Requests,
  others: readonly Requests[],
  settings: BenchmarkSettings,
): BenchmarkResult {
  const { testbed } = main;
  const { deployment, parameters, faults, quick } = settings;
  const sizes = benchmarkSizes[quick ? 'quick' : 'usual'];
  /** An error of the system in one experiment leaves the figures of the others. */
  const attempt = <T>(experiment: () => T, failed: (reason: string) => T): T => {
    try {
      return experiment();
    } catch (error) {
      if (!isUserError(error) || (testbed.clientMs === 0 && stopsTime(error))) throw error;
      return failed(error.message);
    }
  };
  const requestsAt = (requests: Requests, perSecond: number, count: number) =>
    measureRequests(underLoad(requests.testbed, perSecond, parameters), count, faults);
  const orReason = (experiment: () => Shown): Shown =>
    attempt(experiment, (reason) => ({ reason }));
  const latency = requestsAt(main, deployment.perSecond, sizes.requests);
  const { messages, fsyncs, work } = measureWork(testbed, sizes.costRuns);
  const crash = attempt(() => measureOutages(testbed, 'crash'), noOutages);
  const partition = attempt(() => measureOutages(testbed, 'partition'), noOutages);
  const costRun = work.run();
  const idle = Number(work.idlePerSecond.toPrecision(2));
  const shown: Record<FigureName, Shown> = {
    p50Ms: latency.shownPercentile(0.5),
    p99Ms: latency.shownPercentile(0.99),
    messages: {
      ...messages,
      run: costRun,
      ...(idle > 0 && { note: `and about ${idle}/s when idle` }),
    },
    fsyncs: { ...fsyncs, run: costRun },
    abortRate: latency.aborts(),
    crashFailoverMs: crash.failover,
    crashOutageMs: crash.outage,
    crashSettledMs: crash.settled,
    partitionFailoverMs: partition.failover,
    partitionOutageMs: partition.outage,
    partitionSettledMs: partition.settled,
  };
  const runs: Partial<Record<CellName, RunFile>> = {};
  const fileOf = memoize((run: Run) => runFileOf(run));
  let violation: Measurement['violation'];
  const record = (
    name: CellName,
    { run, ...figure }: Shown,
    isCertain = testbed.isOnce,
  ): Figure => {
    if (run !== undefined) runs[name] = fileOf(run);
    const property = violatedIn(run);
    if (property === undefined) return figure;
    violation ??= { property, figure: name, isCertain };
    return { reason: `violates ${property}` };
  };
  const figures = {} as Record<FigureName, Figure>;
  const areDistinct = testbed.isOnce || testbed.system.benchmark?.operation !== undefined;
  for (const name of Object.keys(shown) as FigureName[])
    figures[name] = record(name, shown[name], areDistinct);
  const otherOperations = others.map((other) => {
    const { name: operation, obstacle } = other;
    const none = { reason: `a repeated one ${obstacle}` };
    if (obstacle) return { operation, p50Ms: none, messages: none, fsyncs: none };
    const cost = measureWork(other.testbed, 1);
    const run = cost.work.run();
    const median = orReason(() => requestsAt(other, 0, sizes.perPoint).shownPercentile(0.5));
    const cell = (name: FigureName, shown: Shown) => record(`${operation} ${name}`, shown);
    return {
      operation,
      p50Ms: cell('p50Ms', median),
      messages: cell('messages', { ...cost.messages, run }),
      fsyncs: cell('fsyncs', { ...cost.fsyncs, run }),
    };
  });
  const { regions } = deployment;
  const measurement: Measurement = {
    operation: main.name,
    parameters: testbed.instance.parameters,
    sites: testbed.sites.map((nodes, at) => ({
      nodes,
      region: regions[(testbed.positions[at] ?? 0) % regions.length] ?? null,
    })),
    caller: nodeOfAddress(testbed.callers[0] ?? ''),
    isOnce: testbed.isOnce,
    requests: latency.sortedMs.length,
    unanswered: latency.unanswered,
    figures,
    caveats: caveatsOf(main, work, latency),
    ...(violation && { violation }),
    distribution: hasValue(figures.p50Ms) ? distributionOf(latency.sortedMs) : [],
    load: ratesOf(deployment).map((perSecond) => ({
      perSecond,
      p50Ms: orReason(() => requestsAt(main, perSecond, sizes.perPoint).percentile(0.5)),
    })),
    waits: { crash: crash.waits, partition: partition.waits },
    otherOperations,
  };
  return { measurement, runs };
}

const distributionOf = (sortedMs: readonly number[]): Measurement['distribution'] =>
  Array.from({ length: 101 }, (_, percent) => ({
    percent,
    ms: quantile(sortedMs, percent / 100),
  })).filter(({ ms }) => ms < Infinity);

/** The rates at which this many requests arrive in a slow round trip. */
const ratesOf = (deployment: Deployment): readonly number[] =>
  [0.25, 1, 2.5, 5].map((count) =>
    Number(((1000 * count) / slowRoundMs(deployment)).toPrecision(1)),
  );
