/** The bound on elections is no defect of the protocol, so a run that reaches it is blocked and not stuck. */
import { expect, test } from 'vitest';
import { run } from '../../../src/index.ts';
import { threePhaseCommit } from '../../../src/protocols/index.ts';

test.each([
  ['stays down', {}],
  ['restarts', { forMs: 1000 }],
])('participants without an election left are blocked if the coordinator %s', (_, repair) => {
  const point = { moment: 'before', nth: 1, any: 'receive' } as const;
  const outcomeWith = (epochs: number) =>
    run(threePhaseCommit, {
      seed: 1,
      parameters: { votes: 'yes', epochs },
      faults: [{ fault: 'crash', node: 'coordinator', point, ...repair }],
    });
  expect(outcomeWith(0)).toMatchObject({
    outcome: 'blocked',
    reason: 'p1 is in doubt and has no election left (epochs=0)',
  });
  expect(outcomeWith(1).outcome).toBe('recovered');
});
