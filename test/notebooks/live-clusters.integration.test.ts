/** Every live cluster of the site, after the reader has crashed or isolated one node: it continues or blocks as theory says. */
import { expect, test } from 'vitest';
import { type ClusterOptions, clusterHandler } from '../../src/explorer/cluster/handler.ts';
import type { ClusterAction, Frame } from '../../src/explorer/cluster/protocol.ts';
import type { AnySystem } from '../../src/index.ts';
import { deepSampled, isDeep } from '../sizes.ts';
import { theories } from './cluster-theories.ts';
import { isInitial, linksOf, siteClusters } from './clusters/site-clusters.ts';

// The switches plant bugs, which no theory covers.
const clusters = siteClusters.filter(
  isDeep
    ? ({ choice }) => Object.values(choice).every((value) => typeof value !== 'boolean')
    : isInitial,
);

test('the pages with a theory are those with a live cluster', () => {
  expect(new Set(clusters.map(({ page }) => page))).toEqual(new Set(Object.keys(theories)));
});

for (const { page, name, system, options } of clusters) {
  const theory = theories[page];
  if (theory === undefined) continue;
  const nodes = readerOf(system, options)
    .playTo(0)
    .nodes.map(({ id }) => id);
  const faults = nodes.flatMap((node) =>
    theory.momentsMs.flatMap((atMs) =>
      (['crash', 'isolation'] as const).map((kind) => [kind, node, atMs] as const),
    ),
  );
  test.each(deepSampled(faults, 17))(`${name}: %s of %s at %i ms`, (kind, node, atMs) => {
    const reader = readerOf(system, options);
    const isUp = (frame: Frame) => frame.nodes.some((one) => one.id === node && one.isUp);

    const before = reader.playTo(atMs);
    if (kind === 'isolation') reader.act({ type: 'cut', links: linksOf(node, nodes) });
    else if (isUp(before)) reader.act({ type: 'crash', node });
    const during = reader.playTo(atMs + theory.waitMs);

    if (during.cuts.length > 0) reader.act({ type: 'heal', links: during.cuts });
    if (!isUp(during)) reader.act({ type: 'restart', node });
    const after = reader.playTo(atMs + 2 * theory.waitMs);
    theory.expect({ kind, node, before, during, after });
  });
}

/** Sends the requests of the view's controls. */
function readerOf(system: AnySystem, options: ClusterOptions) {
  const handle = clusterHandler(system, { ...options, atMs: 0, untilMs: 0 });
  let response = handle({ type: 'continue', step: 0 });
  return {
    playTo(ms: number): Frame {
      response = handle({ type: 'frames', atUs: ms * 1000 });
      expect(response.end?.words ?? '').not.toMatch(/fails|limit/);
      return response.frames.find(({ step }) => step === response.step) as Frame;
    },
    act(action: ClusterAction): void {
      response = handle({ type: 'act', step: response.step, atUs: response.atUs, action });
    },
  };
}
