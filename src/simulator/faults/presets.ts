/** Fault presets: named generators of fault schedules, deterministic in the seed. */
import { Digest } from '../../model/data/digest.ts';
import { suggestion, UserError } from '../../model/data/errors.ts';
import { shuffled } from '../../model/data/random-choice.ts';
import type { Fault, PartitionShape, Schedule, Span } from '../../model/situation/faults.ts';
import type { Instance } from '../../model/system/instance.ts';
import { createStreams, type Seed } from '../kernel/random.ts';
import { failingNodes } from './failing-nodes.ts';
import { type Profile, profileFaults, profileSettings } from './swarm.ts';

/** Makes a schedule for a system from a seed. */
export interface Preset {
  readonly description: string;
  /** Set if the preset exceeds the fault model of most protocols, so that a violation may not be a bug. */
  readonly isBeyond?: true;
  readonly make: (instance: Instance, seed: Seed) => Schedule;
  /** Latencies and other settings that the preset draws, if any. */
  readonly settings?: (instance: Instance, seed: Seed) => PresetSettings;
}

/** The settings of a run that a preset draws in addition to faults. */
export type PresetSettings = Partial<Omit<Profile, 'faults'>>;

/** The presets by name. Most faults last at most 1 s, so that the system has time to recover. */
export const presets: Readonly<Record<string, Preset>> = {
  none: { description: 'no faults', make: () => [] },
  loss: {
    description: 'a fifth of all messages is lost for a second',
    make: () => [{ fault: 'loss', probability: 0.2, atMs: 0, forMs: 1000 }],
  },
  duplication: {
    description: 'a third of all messages arrives twice for a second',
    make: () => [{ fault: 'duplication', probability: 0.33, atMs: 0, forMs: 1000 }],
  },
  'loss-and-duplication': {
    description: '`loss` and `duplication` together',
    make: () => [
      { fault: 'loss', probability: 0.2, atMs: 0, forMs: 1000 },
      { fault: 'duplication', probability: 0.33, atMs: 0, forMs: 1000 },
    ],
  },
  crash: {
    description: 'a node crashes and restarts',
    make: (instance, seed) => {
      const { draw, node } = presetRandom(instance, seed, 'crash');
      return [
        {
          fault: 'crash',
          node: node(),
          atMs: roundMs(100 * draw()),
          forMs: roundMs(50 + 500 * draw()),
        },
      ];
    },
  },
  'crash-for-ever': {
    description: 'a node crashes and stays down',
    make: (instance, seed) => {
      const { draw, node } = presetRandom(instance, seed, 'crash');
      return [{ fault: 'crash', node: node(), atMs: roundMs(100 * draw()) }];
    },
  },
  partition: {
    description: 'a node is disconnected, and reconnected later',
    make: (instance, seed) => {
      const { draw, node } = presetRandom(instance, seed, 'partition');
      const isolated = node();
      return [
        {
          fault: 'partition',
          groups: [[isolated]],
          atMs: roundMs(100 * draw()),
          forMs: roundMs(50 + 500 * draw()),
        },
      ];
    },
  },
  'one-way': {
    description: 'a one-way partition: for a while a node receives messages, but its own are lost',
    make: (instance, seed) => {
      const { node, soon } = presetRandom(instance, seed, 'one-way');
      return [{ fault: 'partition', groups: [[node()]], direction: 'out', ...soon() }];
    },
  },
  halves: shapePreset('halves', 'two random halves are disconnected from each other'),
  bridge: shapePreset(
    'bridge',
    'two halves are disconnected from each other, and one node can reach both',
  ),
  'majorities-ring': shapePreset(
    'majorities-ring',
    'each node can reach a majority, but no two nodes see the same majority',
  ),
  primaries: shapePreset('primaries', 'the current coordinators or leaders are disconnected'),
  flapping: {
    description: 'a node is disconnected and reconnected repeatedly for a second',
    make: (instance, seed) => {
      const { draw, node } = presetRandom(instance, seed, 'flapping');
      const everyMs = roundMs(40 + 100 * draw());
      const times = Math.floor(1000 / everyMs);
      const forMs = roundMs(everyMs * (0.1 + 0.5 * draw()));
      return [
        { fault: 'partition', groups: [[node()]], atMs: 0, forMs, repeat: { everyMs, times } },
      ];
    },
  },
  hold: {
    description: 'the messages of a node are held for a while and delivered late',
    make: (instance, seed) => {
      const { node, soon } = presetRandom(instance, seed, 'hold');
      return [{ fault: 'hold', groups: [[node()]], ...soon() }];
    },
  },
  'swizzle-clog': {
    description:
      'half of the nodes have their messages held, one node after another, and released in a different order',
    make: (instance, seed) => swizzle(instance, seed),
  },
  delay: {
    description: 'messages take up to 100 ms longer for a second',
    make: () => [
      { fault: 'delay', by: { kind: 'uniform', minMs: 0, maxMs: 100 }, atMs: 0, forMs: 1000 },
    ],
  },
  'packet-loss': {
    description: 'a tenth of all packets is lost for a second, and sent again after 200 ms (TCP)',
    make: () => [{ fault: 'packet-loss', probability: 0.1, atMs: 0, forMs: 1000 }],
  },
  pause: {
    description: 'a node is paused for a while, and then handles everything that has arrived',
    make: (instance, seed) => {
      const { node, soon } = presetRandom(instance, seed, 'pause');
      return [{ fault: 'pause', node: node(), ...soon() }];
    },
  },
  slow: {
    description:
      'the work of a node takes ten times as long for a second, and each event 5 ms more',
    make: (instance, seed) => {
      const { node } = presetRandom(instance, seed, 'slow');
      return [{ fault: 'slow', node: node(), factor: 10, handlingMs: 5, atMs: 0, forMs: 1000 }];
    },
  },
  'slow-disk': {
    description: 'forced writes of a node take fifty times as long for a second',
    make: (instance, seed) => {
      const { node } = presetRandom(instance, seed, 'slow-disk');
      return [{ fault: 'slow-disk', node: node(), factor: 50, atMs: 0, forMs: 1000 }];
    },
  },
  clocks: {
    description:
      'one clock has an offset, one drifts by up to 10 %, one jumps, one jumps forwards and back',
    make: (instance, seed) => {
      const { draw, node } = presetRandom(instance, seed, 'clocks');
      const randomSign = (value: number): number => roundMs(draw() < 0.5 ? value : -value);
      const forMs = 1000;
      return [
        { fault: 'clock-offset', node: node(), byMs: randomSign(1000 * draw()), atMs: 0, forMs },
        {
          fault: 'clock-drift',
          node: node(),
          rate: roundToHundredths(0.9 + 0.2 * draw()),
          atMs: 0,
          forMs,
        },
        {
          fault: 'clock-jump',
          node: node(),
          byMs: randomSign(200 * draw()),
          atMs: roundMs(200 * draw()),
        },
        {
          fault: 'clock-strobe',
          node: node(),
          byMs: randomSign(100 * draw()),
          periodMs: roundMs(5 + 50 * draw()),
          atMs: 0,
          forMs,
        },
      ];
    },
  },
  'torn-record': {
    description: 'a node crashes with a torn write of its last record',
    make: (instance, seed) => {
      const { node, soon } = presetRandom(instance, seed, 'torn-record');
      return [{ fault: 'crash', node: node(), tail: 'torn', ...soon() }];
    },
  },
  'disk-loss': {
    description: 'a node crashes and restarts without its disk',
    isBeyond: true,
    make: (instance, seed) => {
      const { node, soon } = presetRandom(instance, seed, 'disk-loss');
      return [{ fault: 'crash', node: node(), loseDisk: true, ...soon() }];
    },
  },
  'full-disk': {
    description: 'forced writes of a node fail for a while',
    make: (instance, seed) => {
      const { node, soon } = presetRandom(instance, seed, 'full-disk');
      return [{ fault: 'failed-write', node: node(), ...soon() }];
    },
  },
  'read-error': {
    description: 'a node crashes and cannot read its disk for a while',
    make: (instance, seed) => {
      const { node, soon } = presetRandom(instance, seed, 'read-error');
      const unreadableNode = node();
      const { atMs, forMs } = soon();
      return [
        { fault: 'crash', node: unreadableNode, atMs, forMs: roundMs(forMs / 2) },
        { fault: 'read-error', node: unreadableNode, atMs, forMs },
      ];
    },
  },
  'lost-force': {
    description: 'a node crashes and loses writes that its disk had acknowledged',
    isBeyond: true,
    make: (instance, seed) => {
      const { node, soon } = presetRandom(instance, seed, 'lost-force');
      const lyingNode = node();
      const { atMs, forMs } = soon();
      return [
        { fault: 'lost-force', node: lyingNode, atMs: 0, forMs: atMs },
        { fault: 'crash', node: lyingNode, atMs, forMs, tail: 'lost' },
      ];
    },
  },
  swarm: {
    description:
      'a random profile: latencies, some kinds of faults, then healing and time to recover',
    make: profileFaults,
    settings: profileSettings,
  },
  chaos: {
    description: 'random loss, duplication, crashes with restart and a partition',
    make: (instance, seed) => {
      const { draw, node } = presetRandom(instance, seed, 'chaos');
      const maybeFault = (probability: number, create: () => Fault): Fault[] =>
        draw() < probability ? [create()] : [];
      return [
        ...maybeFault(0.5, () => ({
          fault: 'loss',
          probability: 0.3 * draw(),
          atMs: 0,
          forMs: 1000,
        })),
        ...maybeFault(0.5, () => ({
          fault: 'duplication',
          probability: 0.5 * draw(),
          atMs: 0,
          forMs: 1000,
        })),
        ...maybeFault(0.7, () => ({
          fault: 'crash',
          node: node(),
          atMs: roundMs(100 * draw()),
          forMs: roundMs(50 + 700 * draw()),
        })),
        ...maybeFault(0.3, () => ({
          fault: 'crash',
          node: node(),
          atMs: roundMs(800 * draw()),
          forMs: roundMs(50 + 700 * draw()),
        })),
        ...maybeFault(0.5, () => ({
          fault: 'partition',
          groups: [[node()]],
          atMs: roundMs(100 * draw()),
          forMs: roundMs(50 + 500 * draw()),
        })),
      ];
    },
  },
};

/**
 * The preset's faults as they are drawn: at random nodes, at the start of a run. `optionsOfRun` moves them into the
 * system's work. Throws a {@link UserError} for an unknown name.
 */
export function presetSchedule(instance: Instance, name: string, seed: Seed): Schedule {
  const schedule = presetOf(name).make(instance, seed);
  const crashableNodes = failingNodes(instance);
  if (crashableNodes.length === instance.nodes.length) return schedule;
  // A crash of a node that cannot fail is moved to another node, if there is one.
  return schedule.flatMap((fault): Schedule => {
    if (fault.fault !== 'crash' || crashableNodes.includes(fault.node)) return [fault];
    const index = instance.nodes.findIndex(({ id }) => id === fault.node);
    const node = crashableNodes[index % crashableNodes.length];
    return node === undefined ? [] : [{ ...fault, node }];
  });
}

/** The settings that the preset draws in addition to faults. Most presets draw none. */
export function presetSettings(instance: Instance, name: string, seed: Seed): PresetSettings {
  return presetOf(name).settings?.(instance, seed) ?? {};
}

export function presetOf(name: string): Preset {
  const preset = Object.hasOwn(presets, name) ? presets[name] : undefined;
  if (preset === undefined)
    throw new UserError(
      `there is no fault preset "${name}" and no such file${suggestion(name, Object.keys(presets))}`,
      'invalid-faults',
    );
  return preset;
}

function shapePreset(shape: PartitionShape, description: string): Preset {
  return {
    description,
    make: (instance, seed) => {
      const { soon } = presetRandom(instance, seed, shape);
      return [{ fault: 'partition', shape, ...soon() }];
    },
  };
}

/**
 * FoundationDB's "swizzle-clog": holds the messages of half of the nodes, one node after another, and releases them in
 * a different order. It is reported to find deep bugs, because the first nodes to reconnect find others still
 * disconnected.
 */
function swizzle(instance: Instance, seed: Seed): Schedule {
  const { draw } = presetRandom(instance, seed, 'swizzle-clog');
  const ids = instance.nodes.map(({ id }) => id);
  const clogged = shuffled(ids, draw).slice(0, Math.ceil(ids.length / 2));
  const unclogOrder = shuffled(clogged, draw);
  const beginsMs = roundMs(100 * draw());
  const stepMs = roundMs(5 + 25 * draw());
  const heldMs = roundMs(20 + 200 * draw());
  return clogged.map((id, index): Fault => {
    const atMs = roundMs(beginsMs + index * stepMs);
    const untilMs = beginsMs + clogged.length * stepMs + heldMs + unclogOrder.indexOf(id) * stepMs;
    return { fault: 'hold', groups: [[id]], atMs, forMs: roundMs(untilMs - atMs) };
  });
}

function presetRandom(instance: Instance, seed: Seed, preset: string) {
  const streams = createStreams(seed, new Digest());
  const draw = (): number => streams.draw('preset', preset);
  const node = (): string => instance.nodes[Math.floor(draw() * instance.nodes.length)]?.id ?? '';
  /** Draws a fault period that starts within the first 100 ms and lasts for up to 550 ms. */
  const drawEarlySpan = (): Required<Pick<Span, 'atMs' | 'forMs'>> => ({
    atMs: roundMs(100 * draw()),
    forMs: roundMs(50 + 500 * draw()),
  });
  return { draw, node, soon: drawEarlySpan };
}

/** Rounds to a tenth of a millisecond, to keep schedules readable. */
function roundMs(value: number): number {
  return Math.round(value * 10) / 10;
}

function roundToHundredths(value: number): number {
  return Math.round(value * 100) / 100;
}
