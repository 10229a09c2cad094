// The system that the grader checks: the ring with the rule of one submission.
import { variant } from 'counterpoint';
import { withRule } from './ring.ts';

const { SUBMISSION = './solution.ts', PROPERTY } = process.env;
const submitted = withRule((await import(SUBMISSION)).forwards);
const properties = submitted.properties.filter(({ name }) => name === PROPERTY);
export const system = PROPERTY ? variant(submitted, 'part', { properties }) : submitted;
