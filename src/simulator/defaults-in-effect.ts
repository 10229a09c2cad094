/** Finds the defaults that have shaped the figures of a run under a workload. */
import { describeDistribution } from '../model/data/distribution.ts';
import type { DefaultInEffect } from '../model/system/caveats.ts';
import { enginesOf } from '../model/system/engine-parameters.ts';
import type { Simulation } from './events/simulation.ts';
import type { Metrics } from './metrics/metrics.ts';
import { defaultSettings, type RunOptions } from './options.ts';
import { hasEndlessLoop } from './run-length.ts';
import type { RunSettings } from './run-settings.ts';

export function defaultsInEffect(
  simulation: Simulation,
  settings: RunSettings,
  given: readonly (Partial<RunOptions> | undefined)[],
  metrics: Metrics,
): readonly DefaultInEffect[] {
  const { latency, forceLatency, answerWithinMs } = defaultSettings;
  const hasBacklog = Object.values(metrics.services ?? {}).some(({ backlog }) => backlog?.left);
  const unlessGiven = (option: keyof RunOptions, text: string, more?: Partial<DefaultInEffect>) =>
    given.every((one) => one?.[option] === undefined) ? [{ option, text, ...more }] : [];
  return [
    ...coldStart(simulation),
    ...(metrics.writes.forced > 0
      ? unlessGiven(
          'forceLatency',
          `A disk makes one forced write at a time, in ${describeDistribution(forceLatency)}`,
        )
      : []),
    ...simulation.meteredDefaults(metrics),
    ...[...simulation.orderedQueues].map((node) => ({
      option: 'queueOrder',
      text: `The queue ${node} delivers its oldest message first; fuzz tries other orders`,
    })),
    ...(hasEndlessLoop(settings)
      ? unlessGiven('horizonMs', 'A loop has no end, so it stops at the default horizon')
      : []),
    ...(hasBacklog && !hasEndlessLoop(settings)
      ? unlessGiven('horizonMs', 'The run does not wait for a backlog that has stopped draining', {
          leavesBacklog: true,
        })
      : []),
    ...(metrics.operations.inTime < metrics.operations.returned || metrics.endToEnd?.late
      ? unlessGiven('answerWithinMs', `A response is late after ${answerWithinMs} ms`)
      : []),
    ...(Object.values(metrics.services ?? {}).some(({ backlogIncidents }) => backlogIncidents)
      ? unlessGiven('answerWithinMs', `A message in a queue is late after ${answerWithinMs} ms`)
      : []),
    ...unlessGiven('latency', `The latency of a message is ${describeDistribution(latency)}`),
  ];
}

/** The longest election timeout by default. */
const usualElectionMs = 300;

/** Raft and Paxos begin without a leader. A load that does not wait for one counts that against them. */
function coldStart(simulation: Simulation): readonly DefaultInEffect[] {
  const waitUs =
    (simulation.firstMarkUs('took-over') ?? 0) - (simulation.firstMarkUs('invoked') ?? Infinity);
  if (waitUs <= 1000 * usualElectionMs || enginesOf(simulation.instance.nodes).length === 0)
    return [];
  const text = `The load begins over ${usualElectionMs} ms before the first orchestrator leads, and the figures include that wait`;
  return [{ option: 'fromMs', text }];
}
