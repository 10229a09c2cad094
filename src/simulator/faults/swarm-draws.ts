/** The random streams of a swarm profile, and its latencies, which need no rehearsal of the system. */
import { Digest } from '../../model/data/digest.ts';
import type { Distribution } from '../../model/data/distribution.ts';
import type { Instance } from '../../model/system/instance.ts';
import { createStreams, type Seed, validateSeed } from '../kernel/random.ts';

export function profileLatencies(instance: Instance, seed: Seed) {
  const random = profileRandom(validateSeed(seed));
  // Scale the delays down if the system assumes bounded delays.
  const delayScale = hasTimingBounds(instance) ? 0.1 : 1;
  return {
    latency: drawDistribution(random, 'latency', 40 * delayScale, 10 * delayScale),
    forceLatency: drawDistribution(random, 'disk', 30 * delayScale, 5 * delayScale),
  };
}

export const hasTimingBounds = (instance: Instance): boolean =>
  (instance.system.pairedWith ?? instance).timing !== 'asynchronous';

export type ProfileRandom = ReturnType<typeof profileRandom>;

/**
 * One random stream for each kind of draw, so that adding a kind of fault does not change the draws for other kinds.
 */
export function profileRandom(seed: Seed) {
  const streams = createStreams(seed, new Digest());
  const draw = (feature: string) => streams.stream('swarm', feature);
  return {
    draw,
    between: (feature: string, min: number, max: number): number =>
      min + draw(feature)() * (max - min),
    happens: (feature: string, probability: number): boolean => draw(`${feature}?`)() < probability,
  };
}

function drawDistribution(
  random: ProfileRandom,
  feature: string,
  meanMs: number,
  minMs: number,
): Distribution {
  const mean = roundToTenths(random.between(feature, 0.05 * meanMs, meanMs));
  const min = roundToTenths(random.between(feature, 0, Math.min(minMs, mean)));
  const kind = random.draw(`${feature} law`)();
  if (kind < 0.7) return { kind: 'exponential', meanMs: mean, minMs: min };
  if (kind < 0.85) return { kind: 'uniform', minMs: min, maxMs: roundToTenths(2 * mean) };
  return { kind: 'logNormal', medianMs: roundToTenths(mean / 2), sigma: 1.2, offsetMs: min };
}

export function roundToTenths(value: number): number {
  return Math.round(value * 10) / 10;
}
