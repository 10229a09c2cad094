/** Random walks through timed states. They cover the whole time of a check, where a large search ends in its first ticks. */
import { pick, type Random, shuffled } from '../../../model/data/random-choice.ts';
import type { Stage } from '../../../model/system/stage.ts';
import type { TimedBounds } from '../../../model/system/timed-scope.ts';
import { type CheckConfig, isSafetyClaim } from '../../config.ts';
import { confirmWitness } from '../../representations/witnesses.ts';
import { measureWork, pollBudget } from '../../search/budget.ts';
import type { Decisions } from '../../search/space.ts';
import { cachedPredicate } from '../../states/decision-trees.ts';
import { timedSpace } from '../../timed/timed-space.ts';
import type { WalkViolation } from '../walks.ts';
import { Forks } from './forks.ts';
import { isTick, TimedGraph, type TimedPath } from './graph.ts';
import { probe } from './probe.ts';
import { randomStrategy } from './random-strategy.ts';
import { shrinkTimedPath } from './shrinking.ts';

type Violation = WalkViolation<Decisions>;

interface TimedWalkOptions {
  readonly random: Random;
  readonly milestones: NonNullable<Stage['reaches']>;
  /** A violation that does not count only ends its walk. */
  readonly counts: (violation: Violation) => boolean;
}

interface TimedWalks {
  count: number;
  steps: number;
  readonly reached: Set<string>;
  readonly found?: Violation;
}

/** Budgets in work and steps, not in time, so that the result is the same on every machine. */
const workPerRound = 2_000_000;
const probesPerWalk = 3;
const workPerReplayedStep = 100;
/** The walks of a small system soon repeat themselves, so a round has steps in proportion to the states that it sees. */
const stepBudget = { fixed: 2000, perState: 2 };

/**
 * Crashes give many changes of role, which would crowd out the other forks, and a path that has spent its operations
 * shows nothing. So the first round only tries operations without going on, and only the last has crashes.
 */
const rounds = [
  { startsOperations: false, hasCrashes: false },
  { startsOperations: true, hasCrashes: false },
  { startsOperations: true, hasCrashes: true },
];

/** Throws `RepresentationMismatch` if a violation rests on merged key orders. */
export function timedWalks(
  config: CheckConfig,
  bounds: TimedBounds,
  { random, milestones, counts }: TimedWalkOptions,
): TimedWalks {
  const { instance, scope, applicable } = config;
  const total: TimedWalks = { count: 0, steps: 0, reached: new Set() };
  for (const { startsOperations, hasCrashes } of rounds) {
    const space = timedSpace(instance, hasCrashes ? scope : { ...scope, crashes: 0 }, bounds);
    const graph = new TimedGraph(space, applicable.filter(isSafetyClaim));
    const goals = Object.entries(milestones).map(
      ([name, goal]) => [name, cachedPredicate(space.queries, goal, `property "${name}"`)] as const,
    );
    const violationOn = ({ violated, start, steps }: TimedPath): Violation | undefined => {
      if (violated === undefined) return undefined;
      const path = steps.map(({ label }) => label);
      const violation = { property: violated, from: space.startOf(start), path };
      pollBudget(workPerReplayedStep * path.length);
      // The space merges values that differ in key order, and no audit has compared them.
      confirmWitness(config, violated, violation);
      return counts(violation) ? violation : undefined;
    };
    const isViolation = (path: TimedPath) => violationOn(path) !== undefined;
    for (const { path, newSteps } of walksIn(graph, bounds, startsOperations, random)) {
      total.count++;
      total.steps += newSteps;
      const found = isViolation(path) && violationOn(shrinkTimedPath(graph, path, isViolation));
      if (found) return { ...total, found };
      for (const [name, isReachedIn] of goals)
        if (!total.reached.has(name) && statesOf(path).some((at) => isReachedIn(space.view(at))))
          total.reached.add(name);
    }
  }
  return total;
}

const statesOf = ({ start, steps }: TimedPath) => [start, ...steps.map(({ target }) => target)];

/** The walks of one round. */
function* walksIn(graph: TimedGraph, bounds: TimedBounds, hasOperations: boolean, random: Random) {
  const forks = new Forks(graph.space);
  const work = measureWork();
  let spentSteps = 0;
  const hasSteps = () => spentSteps < stepBudget.fixed + stepBudget.perState * graph.space.size;
  while (graph.starts.length > 0 && work() < workPerRound && hasSteps()) {
    const fork = random() < 0.8 ? forks.draw(random) : undefined;
    const prefix: TimedPath = fork ?? { start: pick(graph.starts, random), steps: [] };
    const ticks =
      bounds.ticks === undefined
        ? pick([5, 20, 20, 100, 500], random)
        : Math.max(1, bounds.ticks - prefix.steps.filter(isTick).length);
    const startsOperations = hasOperations && random() < 0.75;
    const strategy = randomStrategy(
      graph,
      { ticks, changed: fork?.node, startsOperations },
      random,
    );
    const path = graph.extend(prefix, (enabled) =>
      work() < workPerRound ? strategy(enabled) : undefined,
    );
    const newSteps = path.steps.length - prefix.steps.length;
    // A long walk may circle in a few states, and must not use up the steps of the others.
    spentSteps += 1 + Math.min(newSteps, 20 + new Set(statesOf(path)).size);
    pollBudget(path.steps.length);
    yield { path, newSteps };
    if (path.violated !== undefined) continue;
    const changes = forks.add(path).filter((length) => length > prefix.steps.length);
    for (const length of shuffled(changes, random).slice(0, probesPerWalk)) {
      const upToChange = { start: path.start, steps: path.steps.slice(0, length) };
      const probed = graph.extend(upToChange, probe(graph, 2 * bounds.latency.min, random));
      if (probed.steps.length > length)
        yield { path: probed, newSteps: probed.steps.length - length };
    }
  }
}
