import type { CheckResult } from './check-contract.ts';
import type { Remark } from './remarks.ts';

/** The result with a remark that is about no particular process. */
export function withNote(result: CheckResult, kind: Remark['kind'], message: string): CheckResult {
  return { ...result, remarks: [...(result.remarks ?? []), { kind, processes: [], message }] };
}

/** The result with a remark on what the call level did. */
export const withRemark = (result: CheckResult, message: string): CheckResult =>
  withNote(result, 'call-level', message);
