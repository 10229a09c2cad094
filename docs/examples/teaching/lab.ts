// The system that the grader checks: the ring with the rule of one submission.
import { withRule } from './ring.ts';

const { forwards } = await import(process.env.SUBMISSION ?? './solution.ts');
export const system = withRule(forwards);
