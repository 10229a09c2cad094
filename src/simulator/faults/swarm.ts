/**
 * Swarm testing (Groce et al. 2012; TigerBeetle's VOPR, FoundationDB): each seed draws a profile in which most kinds of
 * faults are absent, so that single faults are tested as well as many together. A profile has a phase with faults, then
 * heals the system, then leaves time to recover.
 */

import type { Distribution } from '../../model/data/distribution.ts';
import { validateOptions } from '../../model/data/fields.ts';
import { memoize } from '../../model/data/memoize.ts';
import { pick, shuffled } from '../../model/data/random-choice.ts';
import type { Fault, Schedule, Span } from '../../model/situation/faults.ts';
import type { LinkRule } from '../../model/situation/latency.ts';
import type { Instance } from '../../model/system/instance.ts';
import type { AnySystem, GivenParameters } from '../../model/system/system.ts';
import { type Seed, validateSeed } from '../kernel/random.ts';
import { runOptionFields } from '../options.ts';
import { everyQueueOrder, situationOf } from '../run-settings.ts';
import { recoveryMs } from '../topology/topology.ts';
import { catalogue, type Field, faultKinds } from './catalogue.ts';
import { type FaultModel, faultModelOf } from './fault-model.ts';
import {
  hasTimingBounds,
  type ProfileRandom,
  profileLatencies,
  profileRandom,
  roundToTenths,
} from './swarm-draws.ts';

/** The options of `run` that a seed draws. */
export interface Profile {
  readonly latency: Distribution;
  readonly forceLatency: Distribution;
  readonly links: readonly LinkRule[];
  /** The last fault is `heal`, which ends all others. */
  readonly faults: Schedule;
  readonly horizonMs: number;
  /** Present if the system has a message queue. */
  readonly queueOrder?: 'any';
}

/**
 * Draws a profile with the faults that the system declares it tolerates:
 *
 *     run(system, { seed, ...swarm(system, seed) }).outcome   // 'recovered', 'blocked' or 'stuck'
 *
 * - Loss and partitions, or duplication, if the network declares them.
 * - Crashes of nodes whose processes all define crash recovery.
 * - Disk faults if the system's own scope has failed writes, lost forces or disk losses.
 * - Faults that only change times (pauses, held links, slow nodes, wrong clocks) if the timing is asynchronous.
 * - Healing of only some nodes if the system declares when it may be blocked.
 *
 * Throws a UserError for an invalid parameter.
 */
export function swarm<TSystem extends AnySystem>(
  system: TSystem,
  seed: Seed,
  options?: {
    /** Values for the system's parameters. The others have those of the scenario, or else their defaults. */
    readonly parameters?: GivenParameters<TSystem>;
    /** The scenario whose parameters are used. Default: the first that the system declares, if any. */
    readonly scenario?: string;
  },
): Profile;
export function swarm(
  system: AnySystem,
  seed: Seed,
  options: { readonly parameters?: object; readonly scenario?: string } = {},
): Profile {
  // Accept all options of `run`, so that callers can pass the same object to both functions.
  validateOptions<object>('swarm', options, runOptionFields);
  return profileOf(situationOf(system, options).instance, seed);
}

/** The profile of a seed for an instantiated system. */
export function profileOf(instance: Instance, seed: Seed): Profile {
  const { latency, forceLatency, links, ...others } = profileSettings(instance, seed);
  return { latency, forceLatency, links, faults: profileFaults(instance, seed), ...others };
}

export function profileFaults(instance: Instance, seed: Seed): Schedule {
  const random = profileRandom(validateSeed(seed));
  const phaseMs = faultPhaseMs(random);
  return [...drawFaultPhase(instance, random, phaseMs), drawHeal(instance, random, phaseMs)];
}

const faultPhaseMs = (random: ProfileRandom): number =>
  Math.round(random.between('hostile', 150, 900));

export function profileSettings(instance: Instance, seed: Seed): Omit<Profile, 'faults'> {
  const { pairedWith } = instance.system;
  const random = profileRandom(validateSeed(seed));
  return {
    ...profileLatencies(instance, seed),
    links: random.happens('bandwidth', hasTimingBounds(instance) ? 0 : 0.2)
      ? [{ msPerByte: roundToTenThousandths(random.between('bandwidth', 0.0005, 0.05)) }]
      : [],
    horizonMs: faultPhaseMs(random) + (pairedWith?.recoveryMs ?? recoveryMs(instance)),
    ...everyQueueOrder(instance),
  };
}

/**
 * A kind of fault that a swarm profile enables with its own probability. Crashes at crash points and crashes with disk
 * loss count as separate kinds.
 */
type Feature = Fault['fault'] | 'crash point' | 'disk loss';

/**
 * The original kinds of faults, in a fixed order. New kinds come after these, so that adding one does not change the
 * profile of a seed.
 */
const originalFeatures: readonly Feature[] = [
  ...(['loss', 'duplication', 'partition', 'hold', 'delay', 'crash', 'crash point'] as const),
  ...(['pause', 'slow', 'slow-disk', 'failed-write', 'read-error', 'lost-force'] as const),
  ...(['disk loss', 'clock-offset', 'clock-drift', 'clock-jump', 'clock-strobe'] as const),
];
/** These are never drawn: crashed nodes restart by themselves, and the profile ends with its own `heal`. */
const repairFeatures: readonly Feature[] = ['restart', 'heal'];
const features = [...new Set([...originalFeatures, ...faultKinds])].filter(
  (feature) => !repairFeatures.includes(feature),
);

/** The fault model of a system, and the kinds of faults that it allows. */
const allowedFaults = memoize((instance: Instance) => {
  const faultModel = faultModelOf(instance);
  const { tolerates, recovering, losesDisks } = faultModel;
  const allowed = features.filter((feature) => {
    if (feature === 'crash point') return recovering.length > 0;
    return feature === 'disk loss' ? losesDisks : tolerates(feature);
  });
  return { faultModel, allowed };
});

/** Draws the faults that the system tolerates. Each kind is enabled with its own probability. */
function drawFaultPhase(instance: Instance, random: ProfileRandom, phaseMs: number): Schedule {
  const { faultModel, allowed } = allowedFaults(instance);
  const { recovering } = faultModel;
  const createFault = (feature: Feature, { atMs, forMs }: DrawnSpan): Fault => {
    const node = (): string => pick(recovering, random.draw(feature));
    if (feature === 'crash point') return drawCrashPoint(node(), random, feature, forMs);
    if (feature === 'disk loss')
      return { fault: 'crash', node: node(), loseDisk: true, atMs, forMs };
    const fields = drawFields(feature, instance, faultModel, random);
    // A clock jump has no duration: the clock stays wrong until it is healed.
    const span = feature === 'clock-jump' ? { atMs } : { atMs, forMs };
    return { fault: feature, ...fields, ...span } as unknown as Fault;
  };
  return allowed
    .filter((feature) => random.happens(feature, 0.3))
    .flatMap((feature) =>
      drawSpans(random, feature, phaseMs).map((span) => createFault(feature, span)),
    );
}

/** Values for the fields of a fault, as the catalogue describes them. */
function drawFields(
  kind: Fault['fault'],
  instance: Instance,
  { nodesFor }: FaultModel,
  random: ProfileRandom,
): object {
  const fields: Readonly<Record<string, Field>> = catalogue[kind].fields;
  if ('shape' in fields) return drawLinks(instance, random, kind);
  const drawn: Record<string, unknown> = {};
  for (const [key, { kind: fieldKind, draws }] of Object.entries(fields)) {
    if (fieldKind === 'node') drawn[key] = pick(nodesFor(kind), random.draw(kind));
    if (draws === undefined) continue;
    const { mildest, step, steps, swarm: range } = draws;
    const min = range?.[0] ?? mildest + steps[0] * step;
    const max = range?.[1] ?? mildest + steps[1] * step;
    const sampled = random.between(kind, min, max);
    const rounded = step < 0.1 ? roundToHundredths(sampled) : roundToTenths(sampled);
    drawn[key] = fieldKind === 'law' ? { kind: 'exponential', meanMs: rounded, minMs: 0 } : rounded;
  }
  return drawn;
}

type DrawnSpan = Required<Pick<Span, 'atMs' | 'forMs'>>;

/** Draws one to three time periods for a kind of fault. They do not overlap, and each lasts at least 20 ms. */
function drawSpans(random: ProfileRandom, kind: string, phaseMs: number): readonly DrawnSpan[] {
  const feature = `${kind} times`;
  const spanCount = 1 + Math.floor(random.draw(feature)() * 3);
  const spans: DrawnSpan[] = [];
  let nextFreeMs = 0;
  for (let i = 0; i < spanCount && nextFreeMs < phaseMs; i++) {
    const atMs = roundToTenths(
      random.between(feature, nextFreeMs, nextFreeMs + (phaseMs - nextFreeMs) / 2),
    );
    const forMs = roundToTenths(random.between(feature, 20, Math.max(40, phaseMs / 2)));
    spans.push({ atMs, forMs });
    nextFreeMs = atMs + forMs + 20;
  }
  return spans;
}

/** A random choice of links: groups, single links or a shape. */
function drawLinks(instance: Instance, random: ProfileRandom, feature: string) {
  const ids = instance.nodes.map(({ id }) => id);
  const draw = random.draw(`${feature} links`);
  const order = shuffled(ids, draw);
  const side = order.slice(0, 1 + Math.floor(draw() * (ids.length - 1)));
  const hasPrimaries = instance.system.primaries !== undefined;
  const variant = Math.floor(draw() * (hasPrimaries ? 6 : 5));
  switch (variant) {
    case 0:
      return { groups: [side] };
    case 1:
      return { groups: [side], direction: draw() < 0.5 ? ('out' as const) : ('in' as const) };
    case 2: {
      const pairs = ids.flatMap((a) => ids.flatMap((b) => (a === b ? [] : [[a, b] as const])));
      return { links: shuffled(pairs, draw).slice(0, 1 + Math.floor(draw() * (pairs.length / 2))) };
    }
    case 3:
      return { shape: 'bridge' as const, nodes: order };
    case 4:
      return { shape: 'majorities-ring' as const, nodes: order };
    default:
      return { shape: 'primaries' as const };
  }
}

/**
 * Draws a crash point. Like TigerBeetle's VOPR, it prefers points at sends and writes, where a crash interrupts a
 * broadcast or loses a write.
 */
function drawCrashPoint(
  node: string,
  random: ProfileRandom,
  feature: string,
  forMs: number,
): Fault {
  const draw = random.draw(feature);
  const eventKind = pick(['send', 'send', 'write', 'write', 'receive', 'decision'] as const, draw);
  const moment = draw() < 0.5 ? 'before' : 'after';
  const point = { moment, nth: 1 + Math.floor(draw() * 6), any: eventKind } as const;
  const tail = pick(['drawn', 'lost', 'kept', 'torn'] as const, draw);
  return { fault: 'crash', node, point, forMs, tail };
}

/** Heals all nodes, or some of them if the system declares when it may be blocked. */
function drawHeal(instance: Instance, random: ProfileRandom, atMs: number): Fault {
  const ids = instance.nodes.map(({ id }) => id);
  const healsAll = instance.system.blocked === undefined || !random.happens('core', 0.25);
  if (healsAll || ids.length < 2) return { fault: 'heal', atMs };
  const draw = random.draw('core');
  const size = 1 + Math.floor(draw() * (ids.length - 1));
  const healed = shuffled(ids, draw).slice(0, size);
  return { fault: 'heal', atMs, nodes: ids.filter((id) => healed.includes(id)) };
}

function roundToHundredths(value: number): number {
  return Math.round(value * 100) / 100;
}

function roundToTenThousandths(value: number): number {
  return Math.round(value * 10_000) / 10_000;
}
