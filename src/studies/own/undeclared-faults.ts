/** Tells a hang under a fault that nobody has declared, which is a measured fact, from a violation. */
import { isSafety } from '../../checker/config.ts';
import { attempt, errorFailure, stuckFailure, violationsOf } from '../../fuzzing/attempt.ts';
import type { Failure } from '../../fuzzing/strategy.ts';
import { followWalk, instanceOf } from '../../fuzzing/walks.ts';
import { spuriousTest } from '../../fuzzing/withheld-operations.ts';
import { nodeOfAddress } from '../../model/machine/effects.ts';
import type { Fault, Schedule } from '../../model/situation/faults.ts';
import { callOf } from '../../model/situation/loops.ts';
import { type Instance, instantiate } from '../../model/system/instance.ts';
import type { AnySystem } from '../../model/system/system.ts';
import { presetSchedule } from '../../simulator/faults/presets.ts';
import { defaultSettings, type RunOptions } from '../../simulator/options.ts';
import { run } from '../../simulator/run.ts';
import { highQuantileMs } from '../../simulator/topology/declared-timers.ts';
import { topologyOf } from '../../simulator/topology/topology.ts';
import { stuckStateOf } from '../../simulator/verdicts/progress.ts';
import type { BenchmarkSettings } from '../benchmark/benchmark.ts';
import type { Values } from '../protocols/placement.ts';
import { seedsOf } from '../run-until.ts';

export type FaultKinds = readonly Fault['fault'][];

/** A preset such as `chaos` has only some of its kinds in each schedule. */
const presetDraws = 50;

/** The kinds that neither the system nor the command declares. Delays and pauses need no declaration. */
export function undeclaredFaults(
  instance: Instance,
  { faults = [], deployment }: Pick<BenchmarkSettings, 'faults' | 'deployment'>,
): FaultKinds {
  const { network, system } = instance;
  const scopes = [system.scope, ...(system.stages ?? []).map(({ scope }) => scope)];
  const limits = [...scopes, system.fuzz?.limits];
  const added =
    typeof faults === 'string'
      ? seedsOf(1, presetDraws).flatMap((seed) => presetSchedule(instance, faults, seed))
      : faults;
  const isDeclared = {
    loss: deployment.lossPercent > 0 || [network, ...scopes].some((one) => one?.loss),
    duplication: [network, ...scopes].some((one) => one?.duplication),
    crash: limits.some((one) => one?.crashes),
    partition: limits.some((one) => one?.partitions),
  };
  return (Object.keys(isDeclared) as (keyof typeof isDeclared)[]).filter(
    (kind) => !isDeclared[kind] && !added.some(({ fault }) => fault === kind),
  );
}

/** A stuck run has its violations, and any other hang the time for which a request must be open to count. */
type Hang = { readonly broken: readonly string[] } | { readonly boundMs: number };

export const isStuck = (hang: Hang) => 'broken' in hang;

export function hangOf(instance: Instance, options: RunOptions): Hang | undefined {
  const ending = endingOf(instance, options);
  return ending === 'fails' || ending === 'finishes' ? undefined : ending;
}

/** The hang of a run that does better without its undeclared faults. */
export function hangByUndeclared(
  instance: Instance,
  options: RunOptions,
  undeclared: FaultKinds,
): Hang | undefined {
  const { faults: all = [] } = options;
  const faults = withoutKinds(all, undeclared);
  if (faults.length === all.length) return undefined;
  const ending = hangOf(instance, options);
  if (ending === undefined) return undefined;
  const without = endingOf(instance, { ...options, faults });
  const isBetter =
    without === 'finishes' || (without !== 'fails' && isStuck(ending) && !isStuck(without));
  return isBetter ? ending : undefined;
}

/** A run is not prolonged beyond about this many effects. */
const maxEffects = 100_000;

/** Without `settled`, a hang shows only as a request that is open at the end. A crash of its caller ends a request. */
function endingOf(
  instance: Instance,
  options: RunOptions,
  mayProlong = true,
): 'fails' | 'finishes' | Hang {
  const open = new Map<string, { readonly caller: string; readonly atMs: number }>();
  let effects = 0;
  const listener: RunOptions['listener'] = {
    effect(effect, _node, atUs) {
      effects++;
      if (effect.type !== 'mark') return;
      const key = callOf(effect.data) ?? effect.process;
      if (effect.name === 'invoked')
        open.set(key, { caller: nodeOfAddress(effect.process), atMs: atUs / 1000 });
      if (effect.name === 'returned' || effect.name === 'failed') open.delete(key);
    },
    crashed(node) {
      for (const [key, { caller }] of open) if (caller === node) open.delete(key);
    },
  };
  const result = run(instance.system, { ...options, listener });
  const broken = violationsOf(result);
  if (!areHangs(instance, broken)) return 'fails';
  if (broken.length > 0) return { broken };
  if (open.size === 0) return 'finishes';
  // A slow retry can still be pending at the horizon.
  const virtualMs = Math.max(result.virtualMs, defaultSettings.horizonMs);
  const timersMs = topologyOf(instance).timers.map(({ length }) => highQuantileMs(length));
  const horizonMs = Math.min(
    10 * Math.max(virtualMs, ...timersMs.filter(Number.isFinite)),
    (virtualMs * maxEffects) / effects,
  );
  if (mayProlong && horizonMs > virtualMs)
    return endingOf(instance, { ...options, horizonMs }, false);
  // A loop without an end always has a request open, but only a recent one.
  const boundMs = (options.horizonMs ?? virtualMs) / 2;
  return [...open.values()].some(({ atMs }) => atMs < boundMs) ? { boundMs } : 'finishes';
}

/** A hang that the fuzzer has found is repeated without its undeclared faults. Returns the failure that remains. */
export function countedFailure(
  system: AnySystem,
  parameters: Values,
  failure: Failure,
  undeclared: FaultKinds,
): Failure | undefined {
  const instance =
    'walk' in failure
      ? instanceOf(system, failure.walk)
      : instantiate(system, failure.generated.parameters);
  if (undeclared.length === 0 || !areHangs(instance, failure.broken)) return failure;
  // As in the fuzzer itself, a run is not stuck if an operation that it omits would free it.
  const isSpurious = spuriousTest(system, { parameters });
  if ('generated' in failure) {
    const faults = withoutKinds(failure.generated.faults, undeclared);
    if (faults.length === failure.generated.faults.length) return failure;
    const { broken, generated, done } = attempt(system, instance, { ...failure.generated, faults });
    return broken.length > 0 && !isSpurious(stuckStateOf(done)) ? { broken, generated } : undefined;
  }
  // A walk loses and duplicates only as the network declares. Repairs and drops that lose their cause are skipped.
  const [hasCrashes, hasCuts] = [!undeclared.includes('crash'), !undeclared.includes('partition')];
  const { decisions, continuation } = failure.walk;
  const { cut, ...uncut } = continuation ?? { seed: 0 };
  const walk = {
    ...failure.walk,
    decisions: decisions.filter(
      (one) =>
        (hasCuts || one.type !== 'cut') &&
        (hasCrashes || !(one.type === 'crash' || 'crashAfter' in one)),
    ),
    ...(continuation && !hasCuts && { continuation: uncut }),
  };
  if (walk.decisions.length === decisions.length && (hasCuts || cut === undefined)) return failure;
  try {
    const { broken, skipped, progress } = followWalk(instance, walk, []);
    const taken = walk.decisions.filter((_, at) => !skipped.includes(at));
    return broken.length > 0 && !isSpurious(stuckStateOf(progress))
      ? { broken, walk: { ...walk, decisions: taken } }
      : undefined;
  } catch {
    return { broken: [errorFailure], walk };
  }
}

const areHangs = ({ properties }: Instance, broken: readonly string[]): boolean =>
  broken.every((name) => {
    const property = properties.find((one) => one.name === name);
    return property ? !isSafety(property.kind) : name === stuckFailure;
  });

const withoutKinds = (faults: Schedule, kinds: FaultKinds): Schedule =>
  faults.filter(({ fault }) => !kinds.includes(fault === 'restart' ? 'crash' : fault));
