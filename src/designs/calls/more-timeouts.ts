/**
 * Looks beyond the default bound on timeouts after a quick `holds`. The budget is counted in states, so the result does
 * not depend on the machine, and nothing here changes a verdict.
 */
import type { CheckResult } from '../../checker/check-contract.ts';
import { isUserError } from '../../model/data/errors.ts';
import type { Property } from '../../model/system/property.ts';
import { withFullCaches } from '../../patterns/calls/caches.ts';
import type { PathStep } from '../../patterns/calls/engines/explicit/space.ts';
import { searchCalls } from '../../patterns/calls/search.ts';
import { Unsupported } from '../../patterns/calls/semantics/policies.ts';
import { type CallCheck, decide } from '../../patterns/calls/verdicts.ts';
import { limited } from './rising-bounds.ts';

type Properties = readonly Property<unknown>[];

/** A larger search is not quick. */
const maxQuickStates = 5000;

/** The search with more timeouts may take twice the states of the check, and so many more. */
const extraStates = 1000;

export function withMoreTimeouts(
  check: CallCheck,
  properties: Properties,
  result: CheckResult,
): CheckResult {
  const { distinct, calls } = result;
  if (distinct > maxQuickStates || !calls?.timeouts) return result;
  const invariants = properties.filter(({ kind }) => kind === 'invariant');
  const isClosed = invariants.length > 0 && holdAlways(limited(check, 2 * distinct), invariants);
  const closed = isClosed ? invariants : [];
  // A goal that was reached stays reachable.
  const open = properties.filter((one) => one.kind !== 'reachable' && !closed.includes(one));
  const remark =
    open.length > 0 &&
    remarkBeyond(limited(check, 2 * distinct + extraStates), open, calls.timeouts);
  return {
    ...result,
    properties: result.properties.map((property) =>
      closed.some(({ name }) => name === property.name)
        ? { ...property, anyTimeouts: true }
        : property,
    ),
    ...(remark && {
      remarks: [...(result.remarks ?? []), { kind: 'call-level', processes: [], ...remark }],
    }),
  };
}

const withTimeouts = (check: CallCheck, timeouts: number): CallCheck => ({
  ...check,
  faults: { ...check.faults, timeouts },
});

/** Without a bound, timeouts are not counted but crashes are. So the states of a complete search are closed under timeouts. */
function holdAlways(check: CallCheck, invariants: Properties): boolean {
  try {
    const { verdict, outside } = withFullCaches(check.model, (model) =>
      decide({ ...withTimeouts(check, Infinity), model }, invariants),
    );
    return verdict === 'holds' && outside === 0;
  } catch (error) {
    if (isUserError(error) || error instanceof Unsupported) return false;
    throw error;
  }
}

function remarkBeyond(check: CallCheck, properties: Properties, proved: number) {
  const most = 2 * proved + 2;
  try {
    const { verdicts } = searchCalls(withTimeouts(check, most), properties).result;
    const { name, witness } = verdicts.find(({ verdict }) => verdict === 'violated') ?? {};
    if (witness === undefined) return undefined;
    const timeouts = Math.max(proved + 1, witness.path.filter(isTimeout).length);
    const property = properties.filter((one) => one.name === name);
    if (decide(withTimeouts(check, timeouts), property).verdict !== 'violated') return undefined;
    const message = `"${name}" is violated with ${timeouts} timeouts, which is beyond the bounds.`;
    return { message, scope: { timeouts } };
  } catch (error) {
    if (error instanceof Unsupported) return undefined;
    if (!isUserError(error)) throw error;
    const message = `The code of the design throws an error with up to ${most} timeouts, which is beyond the bounds.`;
    return { message, scope: { timeouts: most } };
  }
}

const isTimeout = (step: PathStep): boolean =>
  step.of === 'caller' ? step.timeouts > 0 : step.of === 'orchestrator' && step.cost === 'timeouts';
