/** Trial requests that meet no other request and lose no message. */
import type { Schedule } from '../../model/situation/faults.ts';
import type { Testbed } from './testbed.ts';
import { type TimedRequest, timeRequests } from './time-requests.ts';

/** A request that waits behind one without a response is never made, and is left out. */
export const loneRequests = (
  { judge: _, fired: __, ...testbed }: Testbed,
  count: number,
  faults: Schedule = [],
  arrivalsMs?: readonly number[],
): readonly TimedRequest[] =>
  timeRequests(
    { ...testbed, deployment: { ...testbed.deployment, perSecond: 0, lossPercent: 0 } },
    count,
    testbed.seeds[0] ?? 1,
    faults,
    { arrivalsMs },
  );

export const isSuccess = ({ ms, isAborted }: TimedRequest): boolean => ms < Infinity && !isAborted;
