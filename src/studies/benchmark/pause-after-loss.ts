/**
 * How long a request without load waits if the one before it has lost a message. A pause lets a lock be released, but it also
 * lets a lease or a cached value expire. It is right if the requests that lose nothing then fare as they do without loss.
 */
import { slowRoundMs } from '../protocols/deployment.ts';
import { clearLead } from './steady-state.ts';
import { patienceMsOf, type Testbed } from './testbed.ts';
import type { TimedRequest } from './time-requests.ts';

type Requests = readonly TimedRequest[];

export interface Pause {
  readonly ms: number;
  /** Whether a pause undoes some harm of earlier losses, but leaves or adds another. */
  readonly isPartlyCured?: boolean;
}

/** The standard errors at which a difference is worth a test, and at which it is beyond chance. */
const evidence = { some: 2, clear: 3 };

/** `hasty` has the requests without a pause, and `runsWith` makes the same runs with one. */
export function pauseAfterLoss(
  testbed: Testbed,
  lossless: Requests,
  hasty: Requests,
  runsWith: (pauseMs: number) => Iterable<Requests>,
): Pause {
  const symptomsIn = symptomsAgainst(lossless, slowRoundMs(testbed.deployment));
  const harmIn = (requests: Requests): number =>
    symptomsIn(requests).length > 0
      ? Infinity
      : slowness(
          requests.filter((one) => !meetsLoss(one)),
          lossless,
        );
  if (harmIn(hasty) < evidence.some) return { ms: 0 };
  const usualMs = patienceMsOf(testbed) / 2;
  let [ms, patient] = [usualMs, [...runsWith(usualMs)].flat()];
  // A lock whose release is never sent again lasts until it expires.
  for (const longerMs of [10 * usualMs, 100 * usualMs]) {
    const [worst] = symptomsIn(patient);
    const cured = worst && flatIfAll(runsWith(longerMs), (run) => !symptomsIn(run).includes(worst));
    if (cured) [ms, patient] = [longerMs, cured];
  }
  // Under heavy loss few requests are spared, so the others must show whether the pause harms.
  const harm = Math.max(harmIn(patient), slowness(patient, hasty));
  if (harm < Math.min(evidence.clear, harmIn(hasty))) return { ms };
  const left = symptomsIn(patient);
  // A lasting damage slows the rest of its run, so most runs must agree too.
  const isPartlyCured =
    symptomsIn(hasty).some((symptom) => !left.includes(symptom)) ||
    (slowness(hasty, patient) >= evidence.clear &&
      slowness(hasty, patient, ({ rerun }) => rerun) >= evidence.some);
  return { ms: isPartlyCured ? ms : 0, isPartlyCured };
}

/** A long pause is costly, so no run is made after one that fails the test. */
function flatIfAll(runs: Iterable<Requests>, test: (run: Requests) => boolean) {
  const kept: Requests[] = [];
  for (const run of runs) {
    if (!test(run)) return undefined;
    kept.push(run);
  }
  return kept.flat();
}

const stratumOf = ({ region, type }: TimedRequest): string => `${region} ${type}`;

const meetsLoss = ({ lossMs, ms }: TimedRequest): boolean => lossMs !== undefined && lossMs <= ms;

/** A request that aborts counts as one without a response. */
const costOf = ({ ms, isAborted }: TimedRequest): number => (isAborted ? Infinity : ms);

/** What requests suffer before they lose a message themselves, and no such request does without loss. The worst comes first. */
function symptomsAgainst(lossless: Requests, roundMs: number) {
  const limitsMs = new Map<string, number>();
  for (const one of lossless)
    limitsMs.set(
      stratumOf(one),
      Math.max(limitsMs.get(stratumOf(one)) ?? 0, 2 * costOf(one) + roundMs),
    );
  return (requests: Requests): readonly ('fails' | 'stalls')[] => {
    const costs = requests.flatMap((one) => {
      const cost = meetsLoss(one) ? (one.lossMs ?? 0) : costOf(one);
      return cost > (limitsMs.get(stratumOf(one)) ?? Infinity) ? cost : [];
    });
    return [
      ...(costs.includes(Infinity) ? (['fails'] as const) : []),
      ...(costs.some(Number.isFinite) ? (['stalls'] as const) : []),
    ];
  };
}

/**
 * The strongest evidence, in standard errors, that more of these requests than of the others exceed some latency, in some
 * region and operation. It is McNemar's statistic, over the requests that come from the same draw, with independent units.
 */
function slowness(
  own: Requests,
  other: Requests,
  unitOf = (one: TimedRequest): unknown => one,
): number {
  const gradeOf = (one: TimedRequest): number =>
    Math.round(Math.log(costOf(one)) / Math.log(clearLead));
  const keyOf = (one: TimedRequest): string => `${one.draw} ${one.process} ${one.region}`;
  const twins = new Map(other.map((one) => [keyOf(one), gradeOf(one)]));
  const pairs = own.flatMap((one) => {
    const twin = twins.get(keyOf(one));
    return twin === undefined
      ? []
      : { stratum: stratumOf(one), unit: unitOf(one), grade: gradeOf(one), twin };
  });
  const statistics = [...new Set(pairs.map(({ stratum }) => stratum))].flatMap((name) => {
    const stratum = pairs.filter((pair) => pair.stratum === name);
    return [...new Set(stratum.map(({ grade }) => grade))].map((limit) => {
      const sums = new Map<unknown, number>();
      for (const { unit, grade, twin } of stratum) {
        // A lead of one grade does not count.
        const sign = Number(grade >= limit) - Number(twin >= limit - 1);
        if (sign !== 0) sums.set(unit, (sums.get(unit) ?? 0) + sign);
      }
      const [total, squares] = [1, 2].map((power) =>
        [...sums.values()].reduce((sum, one) => sum + one ** power, 0),
      ) as [number, number];
      return total / Math.sqrt(squares || 1);
    });
  });
  return Math.max(0, ...statistics);
}
