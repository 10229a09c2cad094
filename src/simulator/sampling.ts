/** Samples durations from distributions, in whole microseconds of virtual time. */
import type { Distribution } from '../model/data/distribution.ts';

/** Heavy tails are truncated here (about 31 years), so that times remain exact integers. */
const longestMs = 1e12;

/**
 * Samples a duration by inverse transform from uniform draws in [0, 1). It is rounded at once, because engines may
 * differ in the last bit of a logarithm or a power.
 */
export function sample(law: Distribution, draw: () => number): number {
  switch (law.kind) {
    case 'constant':
      return microseconds(law.ms);
    case 'uniform':
      return microseconds(law.minMs + draw() * (law.maxMs - law.minMs));
    case 'exponential':
      return microseconds(Math.max(law.minMs, -law.meanMs * Math.log(1 - draw())));
    case 'logNormal': {
      // Box and Muller (1958): the cosine half of the pair.
      const radius = Math.sqrt(-2 * Math.log(1 - draw()));
      const normal = radius * Math.cos(2 * Math.PI * draw());
      return microseconds(law.offsetMs + law.medianMs * Math.exp(law.sigma * normal));
    }
    case 'pareto':
      return microseconds(law.minMs * (1 - draw()) ** (-1 / law.shape));
    case 'empirical': {
      const { samplesMs } = law;
      return microseconds(samplesMs[Math.floor(draw() * samplesMs.length)] ?? 0);
    }
  }
}

/** Converts milliseconds to whole microseconds. */
export function microseconds(ms: number): number {
  return Math.round(Math.min(ms, longestMs) * 1000);
}
