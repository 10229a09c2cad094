/** A single request can get its response long before or after the system has settled, and a protocol is the same either way. */
import { type Moment, shareOf, trialAt } from './fault-trial.ts';
import { gapMsOf, type Testbed } from './testbed.ts';

/** The moments, spread over the time that the system takes to settle without a fault. One that this does not move is kept. */
export function untilSettled(
  { judge: _, fired: __, ...testbed }: Testbed,
  moments: readonly Moment[],
): readonly Moment[] {
  return moments.map((moment, index) => {
    const { requestMs } = moment;
    const noFault = { kind: 'crashed', nodes: [] } as const;
    const start = { ...moment, faultMs: requestMs };
    const { waitMs } = trialAt(testbed, noFault, start, gapMsOf(testbed), 0);
    const faultMs = requestMs + (1 - shareOf(index)) * waitMs;
    const isMoved = waitMs > 0 && waitMs < Infinity && Math.abs(faultMs - moment.faultMs) > 0.001;
    return isMoved ? { ...moment, faultMs } : moment;
  });
}
