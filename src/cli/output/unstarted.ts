/** Operations that the loops of a workload had not started when the run ended. */
import type { Run } from '../../index.ts';
import { formatCount } from './formatting.ts';

/**
 * A warning if the run ended before its workload loops had started all their operations. Undefined if a loop is meant
 * to continue until the run ends.
 */
export function describeUnstarted({ workload, metrics, virtualMs }: Run): string | undefined {
  if (workload !== undefined && metrics.operations.arrived === 0)
    return 'The run ended before the first operation of its workload; raise --horizon.';
  let limit = 0;
  let started = 0;
  for (const [client, { arrived }] of Object.entries(metrics.clients)) {
    const loops = (workload ?? []).filter(({ processes }) => processes?.includes(client) ?? true);
    const limits = loops.map(({ operations, untilMs }) =>
      untilMs === undefined ? operations : undefined,
    );
    if (limits.length === 0 || limits.includes(undefined)) continue;
    limit += limits.reduce((sum: number, loopLimit) => sum + (loopLimit ?? 0), 0);
    started += arrived;
  }
  if (started >= limit) return undefined;
  return (
    `The run ended at ${formatCount(Math.round(virtualMs))} ms, after ${formatCount(started)} of the ` +
    `${formatCount(limit)} operations of its workload; raise --horizon to run all of them.`
  );
}
