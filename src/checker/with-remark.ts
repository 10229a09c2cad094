import type { CheckResult } from './check-contract.ts';

/** The result with a remark on what the call level did. */
export function withRemark(result: CheckResult, message: string): CheckResult {
  return {
    ...result,
    remarks: [...(result.remarks ?? []), { kind: 'call-level', processes: [], message }],
  };
}
