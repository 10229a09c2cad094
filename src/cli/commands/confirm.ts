/** `check --confirm spin`: Spin checks the exported model, and both results are compared. */
import type { CheckResult, ExportedProperty, PromelaModel } from '../../index.ts';
import { formatCount } from '../output/formatting.ts';
import { runSpin, type SpinLimits, type SpinOutcome, type SpinResult } from './spin.ts';

/** The result of Spin, as `check --json` prints it. */
export interface Confirmation {
  readonly tool: 'spin';
  readonly version: string;
  /** Null if Spin gave no result, for the reason in `reason`. */
  readonly agreed: boolean | null;
  readonly reason?: string;
  /** Spin's state count, excluding its extra state before an initial state is chosen. */
  readonly distinct?: number;
  /** The verification time that Spin reports, excluding compilation. */
  readonly seconds?: number;
  /** Spin's verdict on each exported property. */
  readonly properties: readonly { readonly name: string; readonly verdict: 'holds' | 'violated' }[];
  readonly leftOut: PromelaModel['leftOut'];
}

export async function confirmWithSpin(
  result: CheckResult,
  model: PromelaModel | undefined,
  version: string,
  limits: SpinLimits,
): Promise<Confirmation> {
  if (model === undefined || !result.complete) {
    const reason = result.complete
      ? 'the budget ran out while the model was exported; raise --max-seconds'
      : 'this check did not visit all states, so the exported tables are incomplete';
    return { tool: 'spin', version, agreed: null, reason, properties: [], leftOut: [] };
  }
  return compareWithSpin(result, model, version, await runSpin(model, limits));
}

/** Compares the result of Spin with that of the check. */
export function compareWithSpin(
  result: CheckResult,
  model: PromelaModel,
  version: string,
  outcome: SpinOutcome,
): Confirmation {
  const checkedProperty = (name: string) =>
    result.properties.find((property) => property.name === name);
  const dependsOnLateTimers = ({ name }: ExportedProperty): boolean =>
    checkedProperty(name)?.reason === 'late timers';
  // Skip properties that are `unknown` because a timer can starve: Spin searches the same states, so it also misses the
  // states after that timer fires.
  const lateTimerProperties = model.properties.filter(dependsOnLateTimers);
  const leftOut = [
    ...model.leftOut,
    ...lateTimerProperties.map(({ name }) => ({
      name,
      reason: 'it depends on what follows a timeout',
    })),
  ];
  const common = { tool: 'spin', version, leftOut } as const;
  if (outcome.kind === 'unknown')
    return { ...common, agreed: null, reason: outcome.reason, properties: [] };
  const distinct = outcome.stored - model.extraStates;
  const properties = model.properties
    .filter((property) => !dependsOnLateTimers(property))
    .map((property) => ({ name: property.name, verdict: verdictOf(property, outcome) }));
  const differences: string[] = [];
  if (outcome.overflowError !== undefined) differences.push(outcome.overflowError);
  if (distinct !== result.distinct)
    differences.push(
      `it stores ${formatCount(distinct)} states, but this check counts ${formatCount(result.distinct)}`,
    );
  for (const { name, verdict } of properties) {
    const checked = checkedProperty(name);
    // Our `unknown` (the goal may lie outside the bounds) matches Spin's `violated`: both mean that the goal is not
    // reached within the bounds.
    const isUnreachedInBoth =
      checked?.kind === 'reachable' && checked.reason === 'bounds' && verdict === 'violated';
    if (checked?.verdict !== verdict && !isUnreachedInBoth)
      differences.push(`${name} is ${verdict} in Spin and ${checked?.verdict} in this check`);
  }
  const agreed = differences.length === 0;
  const reasonField = agreed ? {} : { reason: differences.join('; ') };
  return { ...common, agreed, ...reasonField, distinct, seconds: outcome.seconds, properties };
}

/**
 * A `reachable` property is exported as the assertion that the state is never reached, so a violation means
 * that it holds.
 */
function verdictOf(
  { kind, assertion }: ExportedProperty,
  { violated }: SpinResult,
): 'holds' | 'violated' {
  return violated.has(assertion) === (kind === 'reachable') ? 'holds' : 'violated';
}

/** Describes in words whether Spin agrees with the check. */
export function describeConfirmation(confirmation: Confirmation): string {
  const { version, agreed, reason, distinct = 0, seconds = 0, properties, leftOut } = confirmation;
  const spin = `Spin ${version}`;
  if (agreed === null) return `No confirmation from ${spin}: ${reason}.`;
  if (!agreed)
    return `${spin} does not agree: ${reason}. One of the two is wrong; this is a bug in counterpoint, please report it with the command that you ran.`;
  const agreementNote =
    properties.length === 0
      ? ''
      : `, and the same verdict on ${properties.map(({ name }) => name).join(', ')}`;
  const uncheckedNote =
    leftOut.length === 0
      ? ''
      : ` It did not check ${leftOut.map(({ name, reason: cause }) => `${name} (${cause})`).join(', ')}.`;
  return `${spin} agrees: ${formatCount(distinct)} states (in ${seconds} s)${agreementNote}.${uncheckedNote}`;
}
