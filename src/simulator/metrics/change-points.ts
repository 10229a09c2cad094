/** Divides a series of Bernoulli trials into the segments in which their probability is steady. */

/** From the index `from` up to, and without, `to`. */
export interface Segment {
  readonly from: number;
  readonly to: number;
}

/** With a fixed set of probabilities, the search takes linear time. */
const probabilities = [0, 0.003, 0.01, 0.03, 0.06, 0.1, 0.15, 0.25, 0.4, 0.6, 0.8, 0.95, 1];

interface Path {
  readonly from: number;
  readonly earlier?: Path;
}

/**
 * The most likely segments, by the Viterbi algorithm. A change costs the penalty of the Bayesian information criterion,
 * so a cluster that chance explains gets no segment of its own.
 */
export function steadySegments(trials: readonly boolean[]): readonly Segment[] {
  const penalty = Math.log(trials.length);
  const states = probabilities.map((probability) => ({
    costIfTrue: -Math.log(probability),
    costIfFalse: -Math.log(1 - probability),
    cost: 0,
    path: { from: 0 } as Path,
  }));
  const cheapest = () => states.reduce((best, state) => (state.cost < best.cost ? state : best));
  for (const [from, trial] of trials.entries()) {
    const { cost, path: earlier } = cheapest();
    const changed = { from, earlier };
    for (const state of states) {
      if (cost + penalty < state.cost) state.path = changed;
      state.cost = Math.min(state.cost, cost + penalty);
      state.cost += trial ? state.costIfTrue : state.costIfFalse;
    }
  }
  const segments: Segment[] = [];
  for (let path: Path | undefined = cheapest().path; path; path = path.earlier)
    segments.push({ from: path.from, to: segments.at(-1)?.from ?? trials.length });
  return segments.reverse();
}
