/** Compares two samples of the same requests under different conditions. */
import { clearLead } from './steady-state.ts';
import type { TimedRequest } from './time-requests.ts';

type Requests = readonly TimedRequest[];

/** The standard errors at which a difference is likely, and at which it is beyond chance. */
export const evidence = { some: 2, clear: 3 };

export const stratumOf = ({ region, type }: TimedRequest): string => `${region} ${type}`;

/** A request that aborts counts as one without a response. */
export const costOf = ({ ms, isAborted }: TimedRequest): number => (isAborted ? Infinity : ms);

/**
 * The strongest evidence, in standard errors, that more of these requests than of the others exceed some latency, in some
 * region and operation. It is McNemar's statistic, over the requests that come from the same draw.
 */
export function slowness(own: Requests, other: Requests): number {
  const gradeOf = (one: TimedRequest): number =>
    Math.round(Math.log(costOf(one)) / Math.log(clearLead));
  const keyOf = (one: TimedRequest): string => `${one.draw} ${one.process} ${one.region}`;
  const twins = new Map(other.map((one) => [keyOf(one), gradeOf(one)]));
  const statistics = [...new Set(own.map(stratumOf))].flatMap((stratum) => {
    const pairs = own.flatMap((one) => {
      const twin = twins.get(keyOf(one));
      return twin === undefined || stratumOf(one) !== stratum ? [] : { grade: gradeOf(one), twin };
    });
    return [...new Set(pairs.map(({ grade }) => grade))].map((limit) => {
      // A lead of one grade does not count.
      const more = pairs.filter(({ grade, twin }) => grade >= limit && twin < limit - 1).length;
      const fewer = pairs.filter(({ grade, twin }) => grade < limit && twin >= limit - 1).length;
      return (more - fewer) / Math.sqrt(more + fewer || 1);
    });
  });
  return Math.max(0, ...statistics);
}
