/**
 * Looks for liveness violations with few faults first. A lasso is known only once all states on it are expanded, so one
 * that needs no fault would otherwise cost nearly the whole search. Faults have no fairness, so it is also a lasso within
 * the full bounds.
 */
import type { CheckedProperty } from '../../checker/check-contract.ts';
import { isTemporal, type Property } from '../../model/system/property.ts';
import { type CallCheck, type CallResult, decide } from '../../patterns/calls/verdicts.ts';

/** The state budget of each preliminary search. */
const smallSearchStates = 50_000;

const fewFaults = [
  { timeouts: 0, crashes: 0 },
  { timeouts: 0, crashes: 1 },
  { timeouts: 1, crashes: 0 },
];

export function decideWithFewerFaultsFirst(
  check: CallCheck,
  properties: readonly Property<unknown>[],
): CallResult {
  const { options } = check;
  const temporal = properties.filter(isTemporal);
  const mayStop = options.stopAtViolation !== false && options.counterexamples === 1;
  const violated = mayStop && temporal.length > 0 ? violatedWithFewFaults(check, temporal) : [];
  if (violated.length === 0) return decide(check, properties);
  // A small design still gets its shortest counterexample, and a verdict on every property.
  const result = decide(small(check), properties);
  if (result.verdict !== 'unknown') return result;
  // These two explain why a search has not finished, which no longer matters.
  const { growth: _, remarks: __, ...unfinished } = result;
  return {
    ...unfinished,
    verdict: 'violated',
    properties: result.properties.map(
      (property) => violated.find(({ name }) => name === property.name) ?? property,
    ),
  };
}

const small = ({ options, ...check }: CallCheck): CallCheck => ({
  ...check,
  options: { ...options, maxStates: Math.min(options.maxStates, smallSearchStates) },
});

export function violatedWithFewFaults(
  check: CallCheck,
  properties: readonly Property<unknown>[],
): readonly CheckedProperty[] {
  // The default bound is known only after a search. It is at least one if a call can time out or be resent.
  const { timeouts = 1, crashes } = check.faults;
  for (const bounds of fewFaults) {
    if (bounds.timeouts > timeouts || bounds.crashes > crashes) continue;
    const result = decide({ ...small(check), faults: { ...check.faults, ...bounds } }, properties);
    const violated = result.properties.filter(({ verdict }) => verdict === 'violated');
    if (violated.length > 0 || !result.complete) return violated;
  }
  return [];
}
