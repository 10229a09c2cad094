/** A check that stops early proves nothing, whatever it has finished. */
import { expect, test } from 'vitest';
import { createMachine } from 'xstate';
import { defineProcess, defineSystem } from '../../src/index.ts';
import { Searcher } from '../../src/verify/searcher.ts';
import { verifyInStages } from '../../src/verify/stages.ts';

test('a check that is stopped between two stages is unknown, although the first holds', () => {
  const system = defineSystem({
    name: 'idle',
    nodes: () => ({ node: defineProcess({ machine: createMachine({}) }) }),
    properties: ({ invariant }) => [invariant('true', () => true)],
  });
  let hasFinishedStage = false;
  const searcher: Searcher = new Searcher({
    onProgress: () => !hasFinishedStage,
    // The stop arrives too late to change the result of the stage.
    onStage() {
      hasFinishedStage = true;
      searcher.mayContinue({ distinct: 1, generated: 1, depth: 0, queued: 0 });
    },
  });
  const stages = [{ description: 'first' }, { description: 'second' }];
  expect(verifyInStages(system, stages, searcher)).toMatchObject({
    result: { verdict: 'unknown' },
    stages: [{ description: 'first', verdict: 'holds' }],
  });
});
