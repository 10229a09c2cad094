/** A counterexample that needs a process to stall: looks for one that does not, or else says how to exclude it. */
import type { CheckedProperty } from '../../checker/check-contract.ts';
import { isSafety } from '../../checker/config.ts';
import type { Remark } from '../../checker/remarks.ts';
import { isUserError } from '../../model/data/errors.ts';
import { formatRoughly } from '../../model/data/format-duration.ts';
import { withFullCaches } from '../../patterns/calls/caches.ts';
import type { Stall } from '../../patterns/calls/engines/zones/stalls.ts';
import { type CallCheck, type CallResult, decide } from '../../patterns/calls/verdicts.ts';
import type { Design } from '../design.ts';
import { durationsOf, slowerThan } from './durations.ts';
import { limited } from './rising-bounds.ts';

/** The budget of each search for a counterexample without a stall. */
const maxStates = 3000;

export function withStallsExplained(
  check: CallCheck,
  design: Design,
  result: CallResult,
): CallResult {
  const remarks: Remark[] = [];
  const parts = design.build(check.config.instance.parameters);
  const properties = result.properties.map((property) => {
    const { name, verdict, calls: { stall, steps = [] } = {} } = property;
    if (verdict !== 'violated' || stall === undefined) return property;
    // The stall can be the work of a slow service, which no declaration may exclude.
    if (slowerThan(parts, stall.callsWithinMs) !== undefined) return property;
    const other = withoutStall(check, design, { ...result, property, stall });
    if (other?.verdict === 'violated') return other;
    remarks.push(remarkOn(name, stall, steps, other?.verdict === 'holds'));
    return property;
  });
  const all = [...(result.remarks ?? []), ...remarks];
  return { ...result, properties, ...(all.length > 0 && { remarks: all }) };
}

/** The property's verdict if no process stalls. Undefined if short searches do not decide it. */
function withoutStall(
  check: CallCheck,
  { resendAfter }: Design,
  { timeouts, property, stall }: { timeouts: number; property: CheckedProperty; stall: Stall },
): CheckedProperty | undefined {
  if (property.kind === 'alwaysPossible' || check.options.counterexamples > 1) return undefined;
  const scope = { crashes: 0, callsWithinMs: stall.callsWithinMs };
  const durations = durationsOf({ scope, resendAfter });
  const own = check.model.properties.filter(({ name }) => name === property.name);
  if (own.length === 0) return undefined;
  const { crashes } = check.faults;
  const stages = [
    { timeouts: 0, crashes: 0 },
    { timeouts, crashes },
  ];
  try {
    for (const bounds of stages.slice(timeouts + crashes > 0 ? 0 : 1)) {
      const timed = limited(
        { ...check, faults: { ...check.faults, ...bounds, durations } },
        maxStates,
      );
      const [found] = withFullCaches(check.model, (model) =>
        decide({ ...timed, model }, own),
      ).properties;
      if (found?.verdict === 'violated') return { ...found, foundWithin: bounds };
      if (found?.verdict === 'holds' && bounds === stages.at(-1)) return found;
      // A cycle takes up to three searches, which is too much for a note if they have faults.
      if (!isSafety(property.kind)) break;
    }
  } catch (error) {
    // Durations do not cover every policy, and the counterexample at hand stands without them.
    if (!isUserError(error)) throw error;
  }
  return undefined;
}

function remarkOn(name: string, stall: Stall, steps: readonly string[], isNeeded: boolean): Remark {
  const { process, request, ms, fromStep, toStep, callsWithinMs } = stall;
  const subject = request
    ? `the request ${request} of ${process} must be delayed`
    : `${process} must stall`;
  // A printed trace has other numbers than the path of the call level.
  const [from, to] = [fromStep, toStep].map((step) => `“${steps[step - 1]}”`);
  const when = fromStep === 0 ? `before ${to}` : `between ${from} and ${to}`;
  const others = isNeeded ? '' : ' (another way may need no stall)';
  return {
    kind: 'call-level',
    processes: [],
    message: `To violate "${name}" in this way, ${subject} for ${formatRoughly(ms)} ${when}${others}. If that cannot happen, declare how long a call takes at most, as in scope: { callsWithinMs: ${callsWithinMs} }, or:`,
    scope: { callsWithinMs },
  };
}
