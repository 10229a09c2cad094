import {
  withAttempt,
  withEarlierRequests,
  withNextAttempt,
  withOpen,
  withoutSiblings,
} from './attempts.ts';
import type { CallerContext } from './caller-context.ts';
import type { CallerState, OpenCall } from './caller-state.ts';
import { isAffectedByRestart } from './crashes.ts';
import { type Ending, endings } from './endings.ts';
import { passUp } from './policies.ts';
import { advance } from './program-steps.ts';
import type { AttemptEnd, Conclusion, Successor } from './step.ts';

type Concluded = Conclusion & Successor & { readonly isApproximate: boolean };

/** The steps in which the policies above `layer` get the result of the current attempt. */
export function conclude<End extends AttemptEnd>(
  context: CallerContext,
  state: CallerState,
  open: OpenCall,
  layer: number,
  step: End,
): readonly (End & Concluded)[] {
  return conclusionsOf(context, state, open, layer, step).map((one) => ({ ...step, ...one }));
}

function conclusionsOf(
  context: CallerContext,
  state: CallerState,
  open: OpenCall,
  layer: number,
  step: AttemptEnd,
): readonly Concluded[] {
  const { call } = open;
  const others = state.open.filter((one) => one.call.key !== call.key);
  return passUp(open, layer, step.result).flatMap((decision): readonly Concluded[] => {
    const isApproximate = step.isApproximate === true || decision.isApproximate === true;
    const isCached = decision.isCached === true;
    const common = { cost: step.cost, call, key: call.key, isApproximate, isCached };
    if ('isDropped' in decision) {
      const [first, ...siblings] = open.siblings;
      if (first === undefined)
        throw new Error(`invariant broken: the hedge of ${call.text} has no copy to wait for`);
      const next = withOpen(state, withAttempt({ ...open, siblings }, first));
      return [{ ...common, continuation: 'wait', next }];
    }
    if ('route' in decision) {
      const next = withOpen(state, withNextAttempt(open, decision));
      const isRetry = call.policies[decision.layer]?.kind === 'retry';
      return [
        {
          ...common,
          continuation: isRetry ? 'retry' : 'reroute',
          attemptLayer: decision.layer,
          next,
        },
      ];
    }
    const { result } = decision;
    const ended = withoutSiblings(open);
    const doubts = {
      hasDuplication: context.faults.duplication,
      mayBeResumed: context.mayResume && !isAffectedByRestart(context, call),
    };
    const results: readonly Ending[] = context.isDurable
      ? endings(ended, result, doubts)
      : [{ result, copies: ended.copies }];
    return results.flatMap(({ result: continuation, copies, isFinal, ...approximation }) => {
      const position = state.position.resume(call.key, continuation);
      const late = isFinal ? state.late : withEarlierRequests(state.late, { ...ended, copies });
      return advance(context, common, position, others, late).map((successor) => ({
        ...common,
        continuation,
        ...approximation,
        ...successor,
      }));
    });
  });
}
