/** Proves a design and lists its end states, with which those of real services are compared. */
import { validateCheckOptions } from '../../checker/check.ts';
import type { CheckOptions } from '../../checker/check-contract.ts';
import type { Search } from '../../checker/own-search.ts';
import { UserError } from '../../model/data/errors.ts';
import type { AnySystem } from '../../model/system/system.ts';
import { withFullCaches } from '../../patterns/calls/caches.ts';
import { searchEndStates } from '../../patterns/calls/end-states.ts';
import { Unsupported } from '../../patterns/calls/semantics/policies.ts';
import { recoverDesign } from '../origin.ts';
import type { AnyDesignView } from '../view.ts';
import { prepareCheck } from './prepare.ts';

export interface EndStates {
  readonly views: readonly AnyDesignView[];
  readonly bounds: {
    readonly timeouts: number;
    readonly crashes: number;
    readonly callsWithinMs?: number;
  };
  /** The services that are a `database`, whose tables have no order. */
  readonly databases: readonly string[];
}

/** What the field `search` of a design's system offers, so that its callers need not import the checker. */
export interface HasEndStates {
  /** `whyUnknown` completes a sentence about the design. Throws a UserError if one of its properties is violated. */
  endStates(
    system: AnySystem,
    options: Pick<CheckOptions, 'parameters' | 'scope' | 'maxStates'>,
  ): EndStates | { readonly whyUnknown: string };
}

export const endStates: HasEndStates['endStates'] = (system, options) => {
  try {
    return provedEndStates(system, options);
  } catch (error) {
    if (!(error instanceof Unsupported)) throw error;
    return { whyUnknown: `has no call level, because ${error.message}` };
  }
};

function provedEndStates(system: AnySystem, options: CheckOptions) {
  const design = recoverDesign(system);
  if (design === undefined || 'whyNot' in design) throw new Unsupported(design?.whyNot ?? '');
  // This search comes first, since only its number of states is limited. The proof may use sets.
  const validated = validateCheckOptions({ ...options, stopAtGrowth: true });
  const { request } = prepareCheck(system, design, validated);
  const { views, timeouts, result, growth } = withFullCaches(request.model, (model) =>
    searchEndStates({ ...request, model }),
  );
  const { crashes, durations } = request.faults;
  if (!result.complete) {
    const hint = growth ? `${growth.value} keeps growing` : 'lower its scope, or raise maxStates';
    const states = Math.min(result.distinct, validated.maxStates).toLocaleString('en');
    return { whyUnknown: `has more than ${states} states, so its search is unfinished; ${hint}` };
  }
  if (result.outside > 0)
    return { whyUnknown: 'has executions that its constraint cuts off before their end' };
  const { maxStates: _, scope, ...others } = options;
  const proof = { ...others, scope: { ...scope, timeouts }, randomWalks: true };
  const { properties, parameters } = (system.search as Search).run(system, proof, () => false);
  const [violated, open] = ['violated', 'unknown'].map((wanted) =>
    properties.find(({ verdict }) => verdict === wanted),
  );
  if (violated !== undefined)
    throw new UserError(
      `the design "${design.name}" violates "${violated.name}" with these parameters and bounds, so nothing can conform to it; \`check\` it, and correct it first`,
      'invalid-system',
    );
  if (open !== undefined) return { whyUnknown: `is not proved: "${open.name}" is unknown` };
  if (views.length === 0) return { whyUnknown: 'has no end state' };
  const databases = Object.values(design.build(parameters).services)
    .filter(({ isComponent, state }) => isComponent && 'openTransactions' in (state as object))
    .map(({ name }) => name);
  const bounds = {
    timeouts,
    crashes,
    ...(durations && { callsWithinMs: durations.callsWithinMs }),
  };
  return { views: views as AnyDesignView[], bounds, databases };
}
