// Partial-order reduction against the search of every interleaving, on random processes with planted defects.
import { expect, test } from 'vitest';
import { netOf } from '../../../src/workflows/bpmn/net.ts';
import { search } from '../../../src/workflows/bpmn/search.ts';
import { readBpmn } from '../../../src/workflows/index.ts';
import { deepSized } from '../../sizes.ts';
import { allBlocks, generated } from './generated.ts';

/** Concurrency is what the reduction is about. */
const blocks = [...allBlocks, 'parallel', 'parallel', 'parallel', 'parallel', 'inclusive'] as const;

test('the reduced search has the findings of the full one, in fewer states', async () => {
  const rules = new Set<string>();
  const states = { reduced: 0, full: 0 };
  for (let seed = 0; seed < deepSized(3000, 300); seed++) {
    const { text } = generated(seed, blocks, seed % 2 === 0 ? 0.1 : 0.001);
    const net = netOf((await readBpmn(text, 'generated.bpmn')).processes);
    const searched = (isReduced: boolean) =>
      search(net, { maxStates: 3000, goesOn: () => true, isReduced });
    const full = searched(false);
    if (!full.isComplete) continue;
    const reduced = searched(true);
    const summary = ({ findings }: typeof full) =>
      findings.map(({ rule, ids }) => `${rule} ${ids?.[0]}`).sort();
    expect.soft(summary(reduced), `seed ${seed}`).toEqual(summary(full));
    for (const { rule } of full.findings) rules.add(rule);
    states.reduced += reduced.distinct;
    states.full += full.distinct;
  }
  expect([...rules]).toEqual(
    expect.arrayContaining([
      'deadlock',
      'infinite-loop',
      'missing-compensation',
      'missing-join',
      'unbounded-wait',
      'uncaught-error',
    ]),
  );
  expect(states.reduced).toBeLessThan(states.full / 2);
});
