/**
 * The bursts of a run that has ended. Only its end tells a loop over rows, which stops changing data, from a poll or a
 * heartbeat, which goes on.
 */
import type { Bursts } from './bursts.ts';
import { keyOfItem, requestOf } from './names.ts';
import { kindOf, type Point, type Step } from './plan.ts';

/** Of a loop that comes to an end, so many rounds are disturbed, and the last. */
export const maxRounds = 32;

export interface Round {
  /** The indices of its first point, and of its quiescent one. */
  readonly from: number;
  readonly end: number;
  /** A `poll` has only steps that idle time has too, and a `silent` timer has none. */
  readonly kind: 'operation' | 'work' | 'poll' | 'silent';
  /** Equal for rounds with the same messages, apart from times. */
  readonly content: string;
  /** For each step: equal for that step of the same poll. */
  readonly places: readonly string[];
}

export interface Rounds {
  /** Those that are not idle. */
  readonly rounds: readonly Round[];
  /** The idle ones that have changed a store with new values. */
  readonly undisturbed: number;
}

/** A loop has ended if its last round precedes `endedByMs`. */
export function roundsOf(points: readonly Point[], bursts: Bursts, endedByMs: number): Rounds {
  const all = burstsIn(points).map(({ from, end, indices }) => {
    const steps = points.slice(from, end) as Step[];
    const writes = steps.some((step) => step.writes !== undefined);
    const names = indices.map((at) => nameOfStep(points, at));
    const signatures = steps.map((step, at) => {
      // What a poll asks a store may have a counter or a token. What it finds must not differ.
      const isQuery = !writes && (step.protocol === 'sql' || step.protocol === 'redis');
      return `${names[at]} ${isQuery ? keyOfItem(points, from + at) : bursts.data[from + at]}`;
    });
    const content = kindOf(...steps.map(({ data }, at) => names[at] + bursts.withoutTimes(data)));
    return { from, end, steps, writes, names, signatures, content };
  });
  const lastEnds = new Map(all.flatMap(({ names, end }) => names.map((name) => [name, end])));
  const hasEnded = (name: string) => (points[lastEnds.get(name) ?? 0] as Point).atMs < endedByMs;
  const polled = new Set(
    all.flatMap(({ end, names, signatures }) =>
      bursts.isIdle[end] && !names.some(hasEnded) ? signatures : [],
    ),
  );
  const [counts, contents] = [new Map<string, number>(), new Set<string>()];
  const rounds: Round[] = [];
  let undisturbed = 0;
  for (const { from, end, steps, writes, names, signatures, content } of all) {
    const isNew = contents.size < contents.add(content).size;
    const loops = writes || isNew ? [...new Set(names)].filter(hasEnded) : [];
    for (const name of loops) counts.set(name, (counts.get(name) ?? 0) + 1);
    const isWork = (name: string) =>
      (counts.get(name) ?? 0) <= maxRounds || lastEnds.get(name) === end;
    if (bursts.isIdle[end] && !loops.some(isWork)) {
      if (writes && (loops.length > 0 || isNew)) undisturbed++;
      continue;
    }
    const isPoll = signatures.every((signature) => polled.has(signature));
    const kind = kindOfRound(points[end] as Point, steps, isPoll);
    rounds.push({ from, end, kind, content, places: placesOf(steps, signatures) });
  }
  return { rounds, undisturbed };
}

/** A run may end within a burst. */
function burstsIn(points: readonly Point[]) {
  const ends = [...points.keys()].filter(
    (at) => points[at]?.kind === 'quiescent' || at === points.length - 1,
  );
  return ends.map((end, index) => {
    const from = (ends[index - 1] ?? -1) + 1;
    return { from, end, indices: Array.from({ length: end - from }, (_, at) => from + at) };
  });
}

function kindOfRound(last: Point, steps: readonly Step[], isPoll: boolean): Round['kind'] {
  if (last.kind !== 'quiescent' || last.cause === 'disturbance') return 'work';
  if (last.cause === 'operation') return 'operation';
  if (steps.length === 0) return 'silent';
  return isPoll ? 'poll' : 'work';
}

function nameOfStep(points: readonly Point[], at: number): string {
  const { from, to, name, writes } = points[at] as Step;
  return `${from} ${to} ${name} ${writes} ${requestOf(points, at)?.name}`;
}

/** Polls whose timers fire together share a burst, so a step is known by those before it on its connection. */
function placesOf(steps: readonly Step[], signatures: readonly string[]): string[] {
  const paths = new Map<string, string>();
  let connection = '';
  return steps.map(({ from, to, ends }, at) => {
    if (ends !== undefined) connection = [from + ends[0], to + ends[1]].sort().join();
    const path = kindOf(paths.get(connection), signatures[at]);
    paths.set(connection, path);
    return path;
  });
}
