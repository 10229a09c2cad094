/**
 * The steps of a call whose breakers and rate limits have state; see ../policy-state.ts. An attempt asks each of them for
 * admission, outermost first, before it is sent. They learn of its end within the step that ends it.
 */

import type { Result } from '../../../model/data/call-data.ts';
import type { Call, CallerModel, Gate, ServiceModel } from '../model.ts';
import type { Admission, PolicyEvent } from '../policy-state.ts';
import { gateOf, withOpen } from './attempts.ts';
import type { CallerContext } from './caller-context.ts';
import type { CallerState, OpenCall } from './caller-state.ts';
import { conclude } from './conclusions.ts';
import { passUp, rejectionsOf } from './policies.ts';
import { advances, type CallerStep } from './step.ts';

/** After so many rejections without a wait, the next takes time like a call. So no loop of them can stop the time. */
const maxInstantRejections = 20;

/** The arrival of the attempt at its next gate, if it is due. */
export function admissions({ caller }: CallerContext, state: CallerState, open: OpenCall) {
  const [gate, { call }] = [gateOf(open), open];
  if (gate === undefined || open.isRefused || open.idle !== undefined) return [];
  const steps = (result: Result): readonly CallerStep[] => {
    const { output } = result as { readonly output: Admission };
    const isRefused = output !== 'admitted';
    const passed = open.passed + Number(!isRefused);
    const next = withOpen(state, { ...open, isRefused, passed });
    const isApproximate = output === 'perhaps refused';
    return [{ type: 'admit', call, key: call.key, gate, isRefused, isApproximate, next }];
  };
  return [{ call: policyCall(gate.service, [{ type: 'call', ...at(gate, caller, call) }]), steps }];
}

/** The steps in which the policies above a gate get its refusal. */
export function refusals(
  context: CallerContext,
  state: CallerState,
  open: OpenCall,
  gate: Gate,
): readonly CallerStep[] {
  const rejections = Math.min((state.rejections ?? 0) + 1, maxInstantRejections);
  const end = { type: 'reject', result: refusalOf(gate), gate } as const;
  return conclude(context, state, open, gate.layer, end).map((step) =>
    context.isTimed && advances(step) ? { ...step, next: { ...step.next, rejections } } : step,
  );
}

const refusalOf = ({ policy }: Gate) => ({ error: rejectionsOf(policy)[0] as string });

/**
 * With declared durations: whether the next step of the attempt takes no time. An orchestrator logs the end of a call,
 * and its breaker can have seen a result that it has yet to log.
 */
export function isInstant(caller: CallerModel, state: CallerState, open: OpenCall): boolean {
  const gate = gateOf(open);
  if (gate === undefined || open.idle !== undefined) return false;
  if (caller.kind !== 'workflow')
    return !open.isRefused || state.rejections !== maxInstantRejections;
  if (!open.isRefused) return gate.policy.kind === 'rate-limit';
  return passUp(open, gate.layer, refusalOf(gate)).every((next) => 'route' in next);
}

/** What the policies of the caller learn in a step. A result comes before the cancellations that it causes. */
export function policyEventsOf(
  caller: CallerModel,
  from: CallerState,
  step: CallerStep,
): readonly PolicyEvent[] {
  if (step.type === 'crash') return [{ type: 'crash', node: caller.id }];
  const events: PolicyEvent[] = [];
  for (const { call, passed } of from.open) {
    const after = step.next.open.find((one) => one.call.key === call.key);
    for (const gate of call.gates?.slice(after?.passed ?? 0, passed) ?? []) {
      const place = at(gate, caller, call);
      const { key, result, timeoutLayer = Infinity } = step;
      if (key !== call.key || result === undefined)
        events.push({ type: 'cancel', ...place, cancelledAt: -1 });
      else if (timeoutLayer < gate.layer)
        events.unshift({ type: 'cancel', ...place, cancelledAt: timeoutLayer });
      else if ('error' in result) events.unshift({ type: 'failed', ...place, error: result.error });
      else events.unshift({ type: 'reply', ...place });
    }
  }
  return events;
}

const at = ({ name }: Gate, { id }: CallerModel, { key }: Call) => ({ name, key: `${id} ${key}` });

export const policyCall = (service: ServiceModel, request: readonly PolicyEvent[]): Call => ({
  key: '',
  service,
  request,
  text: '',
  policies: [],
  keys: 'none',
  executesDuplicates: false,
  isReadOnly: false,
  isLocal: true,
});
