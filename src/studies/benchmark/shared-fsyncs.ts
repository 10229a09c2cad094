/** Whether requests need fewer fsyncs under load than far apart, with the same operations, loss and faults. */
import { clearLead, meanOf } from './steady-state.ts';
import { deferralMsOf, gapMsOf, readyMsOf, type Testbed } from './testbed.ts';
import { type AddedFaults, type TimedRequest, timeRequests } from './time-requests.ts';
import { UsageMeter } from './usage-meter.ts';

export interface Sharing {
  /** The mean fsyncs of a request that meets no other. */
  readonly singleFsyncs?: number;
  /** True if the load needs clearly fewer, false if it needs about as many, and absent if neither is certain. */
  readonly sharesFsyncs?: boolean;
}

export interface MeteredRun {
  readonly testbed: Testbed;
  readonly meter: UsageMeter;
  readonly requests: readonly TimedRequest[];
}

/** The lone requests of each type. */
const sampleSize = 30;

export function sharingOf(runs: readonly MeteredRun[], faults: AddedFaults): Sharing {
  // Fsyncs that are still deferred, or that come from a periodic timer, belong to no request.
  if (!runs.every(isDrained)) return {};
  const requests = runs.flatMap((run) => run.requests);
  const lone = loneRequests(runs[0] as MeteredRun, faults);
  const costs = new Map(
    [...new Set(requests.map(({ type }) => type))].map((type) => {
      const own = lone.filter((one) => one.type === type);
      const successes = own.filter(({ isAborted }) => !isAborted).map(({ fsyncs }) => fsyncs);
      const least = successes.length > 0 ? Math.min(...successes) : 0;
      return [type, { least, mean: meanOf(own.map(({ fsyncs }) => fsyncs)) }];
    }),
  );
  const singleFsyncs = meanOf(requests.map(({ type }) => costs.get(type)?.mean ?? Number.NaN));
  if (Number.isNaN(singleFsyncs) || lone.some(({ ms }) => ms === Infinity)) return {};
  // Costs vary by chance and payload, so a success is expected to need only as much as the cheapest, and an abort nothing.
  const least = meanOf(
    requests.map(({ type, isAborted }) => (isAborted ? 0 : (costs.get(type)?.least ?? 0))),
  );
  const fsyncs = runs.reduce((sum, { meter }) => sum + meter.read().fsyncs, 0) / requests.length;
  if (clearLead * fsyncs < least) return { singleFsyncs, sharesFsyncs: true };
  // A system that saves only a little can have the same group commit as one that saves a clear share.
  const needsAll = fsyncs >= 0.995 * least && clearLead * fsyncs >= singleFsyncs;
  return { singleFsyncs, ...(needsAll && { sharesFsyncs: false }) };
}

const isDrained = ({ meter, requests }: MeteredRun): boolean =>
  meter.isDrained(Math.max(...requests.map(({ endMs }) => endMs)));

/** The first requests of a run again, each with the fsyncs until the next. */
function loneRequests({ testbed, requests }: MeteredRun, faults: AddedFaults) {
  const { mix, callers, deployment, seeds } = testbed;
  const chosen = [...(mix?.shares.keys() ?? [undefined])]
    .flatMap((type) =>
      requests
        .flatMap((one, nth) => (one.type === (type ?? one.type) ? nth : []))
        .slice(0, sampleSize),
    )
    .sort((a, b) => a - b);
  // Without a mix, each caller takes its declared operations in turn, so a few callers get through all of them.
  const lone: Testbed = mix
    ? { ...testbed, mix: { ...mix, operations: only(chosen, requests.length, mix) } }
    : { ...testbed, callers: callers.slice(0, deployment.nodes) };
  const gapMs = deferralMsOf(lone) + gapMsOf(lone);
  const arrivalsMs = chosen.map((_, at) => readyMsOf(lone) + at * gapMs);
  const meter = new UsageMeter(lone, gapMs);
  return timeRequests(lone, chosen.length, seeds[0] ?? 1, faults, { meter, arrivalsMs }).map(
    (request, at) => ({
      ...request,
      fsyncs: meter.fsyncsBetween(arrivalsMs[at] ?? 0, arrivalsMs[at + 1] ?? Infinity),
    }),
  );
}

type Mix = NonNullable<Testbed['mix']>;

/** The warm-up of a mix, and the chosen ones of its first `count` requests. */
const only =
  (chosen: readonly number[], count: number, mix: Mix): Mix['operations'] =>
  (placed, seed, arrivalsMs) => {
    const all = mix.operations(placed, seed, Array(count).fill(0));
    const drawn = all.slice(-count).filter((_, nth) => chosen.includes(nth));
    return [
      ...all.slice(0, -count),
      ...drawn.map((one, at) => ({ ...one, atMs: arrivalsMs[at] ?? 0 })),
    ];
  };
