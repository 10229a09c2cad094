/** Records what the nodes and clients of a run did, to compare it with its twin: the same seed with fewer faults. */
import { type AnySystem, type RunOptions, run } from '../../src/index.ts';
import type { RequestObservation } from '../../src/simulator/metrics/requests.ts';

export function observed(system: AnySystem, options: RunOptions) {
  const effects: string[] = [];
  const requests: RequestObservation[] = [];
  const result = run(system, {
    ...options,
    listener: {
      effect: (effect, node, atUs) => void effects.push(JSON.stringify([node, atUs, effect])),
      request: (request) => void (request.service === undefined && requests.push(request)),
    },
  });
  const { crashes, messages } = result.metrics;
  return { result, requests, activity: [crashes, messages.dropped, ...effects].join('\n') };
}
