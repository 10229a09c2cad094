import { boundsOf } from '../../model/system/ticks.ts';
import type { RequestObservation } from '../../simulator/metrics/requests.ts';
import type { Parts } from '../design.ts';

const minRepetitions = 5;

/** Watches a run for calls that time out within the shortest `time` of their service. */
export function forcedTimeouts({ services }: Parts) {
  const streaks = new Map<string, number>();
  return {
    listener: {
      request({ caller, service = '', operation, code, startedUs, atUs }: RequestObservation) {
        const time = services[service]?.options.time;
        const minMs = typeof time === 'object' ? boundsOf(time)[0] : 0;
        const call = `${caller} to ${service}.${operation}`;
        if (code !== 'timeout' || atUs - startedUs > 1000 * minMs) streaks.delete(call);
        else streaks.set(call, (streaks.get(call) ?? 0) + 1);
      },
    },
    /** A caller and an operation whose latest calls have all ended so. */
    repeatedCall: () => [...streaks].find(([, count]) => count >= minRepetitions)?.[0],
  };
}
