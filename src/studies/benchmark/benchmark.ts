/** Measures one system in a deployment. The result depends on no other system of the comparison. */

import { isUserError, UserError } from '../../model/data/errors.ts';
import { memoize } from '../../model/data/memoize.ts';
import { nodeOfAddress } from '../../model/machine/effects.ts';
import type { RunFile } from '../../model/relation/trace.ts';
import type { Schedule } from '../../model/situation/faults.ts';
import type { AnySystem } from '../../model/system/system.ts';
import { ZeroDelayLoop } from '../../simulator/events/simulation.ts';
import type { Seed } from '../../simulator/kernel/random.ts';
import type { Run } from '../../simulator/options.ts';
import { runFileOf } from '../../simulator/replay/run-file.ts';
import { quantile } from '../../statistics/order-statistics.ts';
import type { Deployment } from '../protocols/deployment.ts';
import type { Values } from '../protocols/placement.ts';
import { seedsOf } from '../run-until.ts';
import { hasPoint } from './audit.ts';
import { type Budget, benchmarkSizes, leastOf, withLeast } from './budget.ts';
import { caveatsOf, clientTimersOf } from './caveats.ts';
import { deploy, type Requests } from './deploy.ts';
import { deployedParameters } from './deployed-parameters.ts';
import { medianWithFewerClients } from './fewer-clients.ts';
import { type Figure, hasValue, type Shown, violatedIn } from './figure.ts';
import { isDefect, RunVerdicts } from './judge.ts';
import { loadCurve } from './load-curve.ts';
import { measureWork } from './lone-work.ts';
import { measureLatency } from './measure-latency.ts';
import { measureOutages, noOutages, type Outages } from './measure-outages.ts';
import { type Latency, measureRequests } from './measure-requests.ts';
import type { CellName, FigureName, Measurement } from './measurement.ts';
import { type Mix, ofType, weightOf } from './mix.ts';
import { withCallersAtHome } from './place-clients.ts';
import { areDrawn } from './preset-faults.ts';
import { serversOf } from './server-callers.ts';
import { survivedCrashes } from './survived-crashes.ts';
import { patienceMsOf, regionOf, type Testbed } from './testbed.ts';
import { keysOf, withWorkload } from './with-keys.ts';

export interface BenchmarkSettings {
  readonly deployment: Deployment;
  /** The parameters that the user has set. */
  readonly parameters: Values;
  readonly faults?: string | Schedule | undefined;
  readonly mix?: Mix | undefined;
  readonly seed: Seed;
  readonly quick: boolean;
  /** The least number of requests in a run for latency or for the work under load. */
  readonly requests?: number | undefined;
}

export interface BenchmarkResult {
  readonly measurement: Measurement | { readonly reason: string };
  readonly runs: Readonly<Partial<Record<CellName | 'verdict', RunFile>>>;
}

/** For a client that asks again at once, which would stop time on a link without latency. */
const nearbyClientMs = 0.25;
const needsClientLatency = (error: Error, clientMs: number): boolean =>
  clientMs === 0 && error instanceof ZeroDelayLoop;

export function benchmark(
  system: AnySystem,
  settings: BenchmarkSettings,
  clientMs = 0,
): BenchmarkResult {
  const { deployment, seed, quick } = settings;
  try {
    const parameters = { ...deployedParameters(system, deployment.nodes), ...settings.parameters };
    const seeds = seedsOf(seed, benchmarkSizes[quick ? 'quick' : 'usual'].seeds);
    const countsEvents = typeof settings.faults === 'object' && settings.faults.some(hasPoint);
    const [main, ...others] = deploy(
      system,
      parameters,
      { deployment, seeds, clientMs, given: settings.parameters, countsEvents },
      settings.mix,
    );
    return measure(main, others, settings);
  } catch (error) {
    if (!isUserError(error)) throw error;
    if (isDefect(error))
      throw new UserError(
        `"${system.name}" fails while it is measured: ${error.message}`,
        error.code,
      );
    if (needsClientLatency(error, clientMs)) return benchmark(system, settings, nearbyClientMs);
    return { measurement: { reason: error.message }, runs: {} };
  }
}

function measure(
  main: Requests,
  others: readonly Requests[],
  settings: BenchmarkSettings,
): BenchmarkResult {
  const [fired, firedInCrash] = [new Set<string>(), new Set<string>()];
  const { testbed } = main;
  const { deployment, faults = [], quick } = settings;
  const sizes = benchmarkSizes[quick ? 'quick' : 'usual'];
  /** An experiment that does not fit the system leaves the figures of the others. */
  const attempt = <T>(experiment: () => T, failed: (reason: string) => T): T => {
    try {
      return experiment();
    } catch (error) {
      if (!isUserError(error) || isDefect(error) || needsClientLatency(error, testbed.clientMs))
        throw error;
      return failed(error.message);
    }
  };
  const verdicts = new RunVerdicts<CellName>();
  // A deadline is made for the system's own timers, and is not scaled with them.
  const owesDeadlines = testbed.clockRate === 1;
  const declared = { ...testbed, ...keysOf(testbed, attempt) };
  const mixed = settings.mix ? withWorkload(testbed, settings.mix, attempt) : declared;
  // The runs for costs and faults have no load, and their callers need no phases.
  const unloaded = { ...declared, callerPeriod: 1 };
  const { latency, underLoad, least } = measureLatency(
    { ...verdicts.judging({ ...mixed, owesDeadlines }, 'p50Ms'), fired, deployment },
    sizes.table,
    { faults, least: Math.max(settings.requests ?? 0, leastOf(mixed)), attempt },
  );
  const requestsAt = (base: Testbed, name: CellName, perSecond: number, budget: Budget) =>
    measureRequests(
      { ...verdicts.judging(base, name), deployment: { ...deployment, perSecond } },
      withLeast(budget, Math.max(least, leastOf(base))),
      faults,
    );
  const local = withCallersAtHome(unloaded);
  const outages = (kind: 'crash' | 'partition'): Outages => {
    const name = `${kind}${testbed.isOnce ? 'Settled' : 'Outage'}Ms` as const;
    const watched = { ...local, fired: kind === 'crash' ? firedInCrash : fired };
    return attempt(() => measureOutages(verdicts.judging(watched, name), kind), noOutages);
  };
  const orReason = (experiment: () => Shown): Shown =>
    attempt(experiment, (reason) => ({ reason }));
  const { messages, fsyncs, work } = measureWork(
    verdicts.judging(local, 'messages'),
    sizes.costRuns,
  );
  const [crash, partition] = [outages('crash'), outages('partition')];
  const askedServers = serversOf(testbed).map(nodeOfAddress);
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
    survivedCrashes: orReason(() =>
      survivedCrashes(verdicts.judging(unloaded, 'survivedCrashes'), crash.fatal, others),
    ),
    crashFailoverMs: crash.failover,
    crashOutageMs: crash.outage,
    crashSettledMs: crash.settled,
    partitionFailoverMs: partition.failover,
    partitionOutageMs: partition.outage,
    partitionSettledMs: partition.settled,
  };
  const runs: Partial<Record<CellName | 'verdict', RunFile>> = {};
  const fileOf = memoize((run: Run) => runFileOf(run));
  const record = (name: CellName, { run, ...figure }: Shown, source: Testbed): Figure => {
    if (run === undefined) return figure;
    runs[name] = fileOf(run);
    // The run that is shown lasts a little longer than the one that was measured.
    verdicts.judging(source, name).judge?.(run.properties, () => run);
    const property = violatedIn(run);
    return property === undefined ? figure : { reason: `violates ${property}` };
  };
  const figures = {} as Record<FigureName, Figure>;
  for (const name of Object.keys(shown) as FigureName[])
    figures[name] = record(
      name,
      shown[name],
      ['p50Ms', 'p99Ms', 'abortRate'].includes(name) ? mixed : testbed,
    );
  const otherOperations = others.map(({ name: operation, obstacle, testbed: other }) => {
    const none = (reason: string): Measurement['otherOperations'][number] => ({
      operation,
      byRegion: [],
      p50Ms: { reason },
      messages: { reason },
      fsyncs: { reason },
    });
    if (obstacle) return none(`a repeated one ${obstacle}`);
    return attempt(() => {
      const keyed = { ...other, ...keysOf(other, attempt), callerPeriod: 1 };
      const cost = measureWork(
        verdicts.judging(withCallersAtHome(keyed), `${operation} messages`),
        1,
      );
      const run = cost.work.run();
      const timed = requestsAt({ ...keyed, owesDeadlines }, `${operation} p50Ms`, 0, sizes.point);
      const cell = (name: FigureName, shown: Shown) => record(`${operation} ${name}`, shown, other);
      return {
        operation,
        byRegion: timed.byRegion(),
        p50Ms: cell('p50Ms', timed.shownPercentile(0.5)),
        messages: cell('messages', { ...cost.messages, run }),
        fsyncs: cell('fsyncs', { ...cost.fsyncs, run }),
      };
    }, none);
  });
  const load = loadCurve(mixed, latency, (perSecond, isLong) =>
    attempt<Latency | string>(
      () =>
        requestsAt(
          mixed,
          `${perSecond}/s p50Ms`,
          perSecond,
          isLong ? { ...sizes.point, long: 2 * sizes.point.long } : sizes.point,
        ),
      (reason) => reason,
    ),
  );
  const fewerClientsP50Ms = attempt(
    () => medianWithFewerClients(mixed, latency),
    () => undefined,
  );
  const percentilesOf = (operation: string) => ({
    p50Ms: latency.percentile(0.5, ({ type }) => type === operation),
    p99Ms: latency.percentile(0.99, ({ type }) => type === operation),
  });
  const inTurn = [...new Set(mixed.mix ? [] : testbed.cycle)].map((operation) => ({
    operation,
    ...percentilesOf(operation),
  }));
  const { violation, undecided, rerun } = verdicts;
  if (rerun) runs.verdict = fileOf(rerun());
  const measurement: Measurement = {
    operation: main.name,
    ...(testbed.cycle && { cycle: testbed.cycle }),
    ...(main.isTied && { isTied: true }),
    parameters: testbed.instance.parameters,
    sites: testbed.sites.map((nodes) => ({
      nodes,
      region: regionOf(testbed, nodes[0] ?? '') ?? null,
    })),
    caller: nodeOfAddress(testbed.callers[0] ?? ''),
    isOnce: testbed.isOnce,
    ...(testbed.startUpMs === 0 && { isAtStart: true }),
    requests: latency.sortedMs.length,
    latencyRuns: latency.runs,
    ...(fewerClientsP50Ms !== undefined && { fewerClientsP50Ms }),
    ...(latency.trend && { trend: latency.trend }),
    unanswered: latency.unanswered,
    figures,
    isOverloaded: latency.isOverloaded,
    byRegion: latency.byRegion(),
    ...(latency.hasTimedFault && { hasTimedFault: true }),
    ...(areDrawn(testbed, faults) && { hasDrawnFaults: true }),
    ...(latency.missedTimerMs && { missedTimerMs: latency.missedTimerMs }),
    ...(latency.mismatch && { mismatch: latency.mismatch }),
    mix: [...(mixed.mix?.shares ?? [])].map(([operation, share]) => ({
      operation,
      percent: Number((100 * share).toPrecision(3)),
      ...(settings.mix?.mix && { weight: weightOf(ofType(settings.mix.mix, operation)) }),
      ...percentilesOf(operation),
      byRegion: latency.byRegion(operation),
    })),
    ...(inTurn.length > 0 && { inTurn }),
    ...(underLoad && { underLoad }),
    crashTimers: {
      any: firedInCrash.size > 0,
      client: local.clients.some((client) => firedInCrash.has(client)),
    },
    patienceMs: patienceMsOf(testbed),
    ...(askedServers.length > 0 && { askedServers }),
    ...(crash.sparseMs !== undefined && { sparseOutageMs: crash.sparseMs }),
    ...(crash.longestMs !== undefined && { longestSettledMs: crash.longestMs }),
    claims: testbed.instance.properties
      .filter(({ kind }) => kind !== 'reachable')
      .map(({ name }) => name),
    clientTimersMs: clientTimersOf(testbed).map(({ ms }) => ms),
    ...(undecided && { undecided }),
    caveats: caveatsOf(main, work, latency, [crash, partition], [...fired, ...firedInCrash]),
    ...(violation && { violation }),
    distribution: hasValue(figures.p50Ms) ? distributionOf(latency.sortedMs) : [],
    load,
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
