/**
 * The call level: a check in which one step is one call, for designs and for systems of built-in compositions and
 * services. `caller-steps.ts` has the semantics, `space.ts` the state space, and `replay.ts` the way back to the real
 * engine. docs/call-level.md describes it for users.
 */
import { validateCheckOptions } from '../../checker/check.ts';
import type { CheckOptions, CheckResult, ValidatedOptions } from '../../checker/check-contract.ts';
import { type CheckConfig, resolveConfig } from '../../checker/config.ts';
import { isUserError, UserError } from '../../model/data/errors.ts';
import { initialState } from '../../model/relation/relation.ts';
import { keepsDelivered } from '../../model/system/network.ts';
import type { Property } from '../../model/system/property.ts';
import type { AnySystem } from '../../model/system/system.ts';
import type { Design } from '../design.ts';
import { designOf } from '../origin.ts';
import { compositionModel, hasCompositions } from './composition-model.ts';
import { designModel } from './design-model.ts';
import { decideWithFewerFaultsFirst } from './fewer-faults.ts';
import type { CallModel } from './model.ts';
import { Unsupported } from './policies.ts';
import { NotPreserved } from './records-view.ts';
import { type CallResult, decide } from './verdicts.ts';

/**
 * Checks the system at the call level. The result has the properties that this level can decide, and names the others
 * as skipped. `whyNot` completes the sentence "The call level does not apply, because". Undefined if the system has
 * neither a design nor compositions, or the options ask for the message level.
 */
export function checkCalls(
  system: AnySystem,
  given: CheckOptions,
): { readonly result: CheckResult } | { readonly whyNot: string } | undefined {
  if (!hasCallLevel(system, given)) return undefined;
  const options = validateCheckOptions(given);
  const design = designOf(system);
  try {
    return design === undefined
      ? checkCompositions(system, options)
      : { result: checkDesign(system, design, options) };
  } catch (error) {
    if (error instanceof Unsupported) return { whyNot: error.message };
    throw error;
  }
}

/** Whether {@link checkCalls} has a result or a reason for this system and these options. */
export function hasCallLevel(system: AnySystem, given: CheckOptions): boolean {
  const options = validateCheckOptions(given);
  if (asksForMessages(options) || (system.timing ?? 'asynchronous') !== 'asynchronous')
    return false;
  return designOf(system) !== undefined || hasCompositions(system, options.parameters);
}

function asksForMessages(options: ValidatedOptions): boolean {
  const {
    timing,
    after,
    operations,
    workload,
    checkpoint,
    store,
    symmetry,
    reduce,
    exactKeyOrder,
  } = options;
  return (
    (timing ?? after ?? operations ?? workload ?? checkpoint) !== undefined ||
    store !== 'exact' ||
    symmetry === true ||
    exactKeyOrder === true ||
    reduce === false
  );
}

const orchestratorAssumption =
  'call level: the orchestrator is correct, so it logs each response once and resends each call until it has one';
const callAssumption =
  'call level: each operation is atomic and durable, and a crashed process restarts';

function checkDesign(system: AnySystem, design: Design, options: ValidatedOptions): CheckResult {
  const { timeouts: givenTimeouts, ...scope } = options.scope ?? {};
  const config = configOf(system, { ...options, scope });
  const { crashes, restarts } = config.scope;
  if (restarts < crashes) throw new Unsupported('the scope has fewer restarts than crashes');
  // This reports the mistakes that only the start of the real processes shows.
  initialState(config.instance);
  const { parameters } = config.instance;
  const model = designModel(design, parameters) as CallModel;
  const hasWorkflows = model.callers.some(({ kind }) => kind === 'workflow');
  const failover = hasWorkflows && parameters.engine !== 'central';
  const faults = {
    crashes,
    duplication: mayDuplicate(config),
    failover,
    timeouts: timeoutsOf(givenTimeouts ?? design.scope.timeouts),
  };
  const properties = applicable(config, model);
  const restricted = properties.find(
    (property) => property.kind === 'alwaysPossible' && property.without,
  );
  if (restricted !== undefined)
    throw new Unsupported(
      `"${restricted.name}" selects decisions of the message level with its option without`,
    );
  const result = decideWithFewerFaultsFirst(
    { model, faults, options, config, copies: copiesOf(system, options) },
    properties,
  );
  return published(result, config, true, hasWorkflows ? orchestratorAssumption : callAssumption);
}

/** The state budget if a resent request has its effect again. The state space is then infinite. */
const maxUnboundedStates = 50_000;

function checkCompositions(system: AnySystem, given: ValidatedOptions) {
  const config = configOf(system, given);
  const [{ crashes }, duplication] = [config.scope, mayDuplicate(config)];
  const { model, isUnbounded } = compositionModel(config.instance, duplication);
  const faults = { crashes, duplication, failover: false, timeouts: Infinity };
  const options = isUnbounded
    ? { ...given, maxStates: Math.min(given.maxStates, maxUnboundedStates) }
    : given;
  const check = { model, faults, options, config, copies: copiesOf(system, options) };
  let reason =
    'it decides only invariants, transition properties and reachable properties of such a system';
  for (let properties = applicable(config, model); properties.length > 0; ) {
    try {
      return {
        result: published(decide(check, properties), config, false, orchestratorAssumption),
      };
    } catch (error) {
      // The message level shows whether the real system can reach a state in which the user's code throws.
      if (isUserError(error)) throw new Unsupported(error.message);
      if (!(error instanceof NotPreserved)) throw error;
      properties = properties.filter(({ name }) => name !== error.property);
      reason = error.message;
    }
  }
  throw new Unsupported(reason);
}

function configOf(system: AnySystem, options: ValidatedOptions): CheckConfig {
  const config = resolveConfig(system, options);
  for (const fault of ['diskLosses', 'lostForces', 'failedWrites'] as const)
    if (config.scope[fault] > 0)
      throw new Unsupported(`the scope has ${fault}, and the call level has no disks`);
  return config;
}

const mayDuplicate = ({ scope, instance }: CheckConfig): boolean =>
  scope.duplication || keepsDelivered(instance.network);

const applicable = (config: CheckConfig, model: CallModel): readonly Property<unknown>[] =>
  model.properties.filter(({ name }) =>
    config.applicable.some((property) => property.name === name),
  );

/** Unless the user has set a limit, a replay may use as many equal messages as any check. */
const copiesOf = (system: AnySystem, { scope }: ValidatedOptions): number =>
  Number(scope?.copies ?? system.scope?.copies ?? 64);

function timeoutsOf(value: unknown): number | undefined {
  const timeouts = typeof value === 'string' && value.trim() !== '' ? Number(value) : value;
  if (timeouts === undefined || (Number.isSafeInteger(timeouts) && (timeouts as number) >= 0))
    return timeouts as number | undefined;
  throw new UserError(
    `the scope's timeouts is ${JSON.stringify(value)}; it must be a whole number, 0 or more`,
    'invalid-system',
  );
}

function published(
  { timeouts, ...result }: CallResult,
  config: CheckConfig,
  isDesign: boolean,
  assumption: string,
): CheckResult {
  const skipped = [...config.inapplicable, ...config.applicable]
    .map(({ name }) => name)
    .filter((name) => !result.properties.some((property) => property.name === name));
  const calls = { isDesign, ...(timeouts !== Infinity && { timeouts }) };
  return { ...result, skipped, notAsked: skipped, assumptions: [assumption], calls };
}
