/** Why the rising bounds have proved nothing about a protocol, and what its author can bound instead. */
import { isSafety } from '../../checker/config.ts';
import type { CheckResult } from '../../checker/index.ts';
import type { StageResult } from '../../verify/index.ts';

export function whyNoBoundedProof(
  { scope, timing, calls, properties, growth }: CheckResult,
  stages: readonly StageResult[],
): string | false {
  if (scope === undefined || calls !== undefined || properties.length === 0) return false;
  if (properties.some(({ provedWithin }) => provedWithin)) return false;
  const value = growth?.value ?? 'the counters and lists';
  if (timing === 'timed')
    return `rising bounds do not apply to timed timing, so bound ${value} in the machines, or the time with --scope ticks=${Math.ceil((scope.ticks ?? 40) / 2)}`;
  if (properties.every(({ kind }) => !isSafety(kind) || kind === 'reachable'))
    return `rising bounds apply only to safety properties, so bound ${value} in the machines, or use fuzz`;
  return (
    stages.some((stage) => stage.scope?.timeouts !== undefined) &&
    `even the smallest of the rising bounds is too large, so bound ${value} in the machines, or use fewer nodes`
  );
}
