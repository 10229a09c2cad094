/**
 * A proof lets most resends come before `resendAfter`, which saves a clock. If a counterexample has such a resend,
 * the search for a better witness has that clock.
 */
import { boundsOf } from '../../../../model/system/ticks.ts';
import type { CallerModel, CallFaults, Durations } from '../../model.ts';
import { type CallerState, isLoss } from '../../semantics/caller-state.ts';
import { hasOwnResendTimer } from '../../semantics/timed-steps.ts';
import type { CallerEdge } from '../../tables.ts';
import type { PathStep } from '../explicit/space.ts';
import { startsOf } from './clock-starts.ts';
import { clockName, type Wait } from './clocks.ts';

/** One for each request that an orchestrator can resend. */
export function resendWaits(
  { kind }: CallerModel,
  { open }: CallerState,
  { resendAfter }: Durations,
): readonly Wait[] {
  if (kind !== 'workflow') return [];
  const [minMs] = boundsOf(resendAfter);
  return open
    .filter(({ idle }) => idle === undefined || isLoss(idle))
    .map(({ call }) => ({
      kind: 'sent',
      name: clockName('sent', call.key),
      minMs,
      maxMs: Infinity,
    }));
}

/** The wait that must be over if the step is a resend. The network makes its copies at any time. */
export function resendGuard(
  { caller, step }: CallerEdge,
  duplication: boolean,
): string | undefined {
  if (caller.kind !== 'workflow' || step.type !== 'resend' || step.isJoined) return undefined;
  return duplication && step.cost !== undefined ? undefined : clockName('sent', step.call.key);
}

/** The timer of an earlier attempt can resend the current one sooner than its own clock says. */
export const sharesResendTimer = (step: PathStep): boolean =>
  step.of === 'caller' && !step.from.open.every(hasOwnResendTimer);

/** Whether the times of a path fail to show that each of its resends is due. */
export function hasEarlyResend(
  path: readonly PathStep[],
  { durations, duplication }: Pick<CallFaults, 'durations' | 'duplication'>,
): boolean {
  if (durations === undefined) return false;
  return path.some((resend, at) => {
    if (resend.of !== 'caller') return false;
    const [{ caller }, clock] = [resend, resendGuard(resend, duplication)];
    if (clock === undefined) return false;
    const startsClock = ({ from, step }: CallerEdge) =>
      !resendWaits(caller, from, durations).some(({ name }) => name === clock) ||
      startsOf(caller, [from, step.next], step).has(clock);
    const sending = path
      .slice(0, at)
      .findLast((one) => one.of === 'caller' && one.caller === caller && startsClock(one));
    return (resend.atMs ?? 0) - (sending?.atMs ?? 0) < boundsOf(durations.resendAfter)[0];
  });
}
