/** Every live cluster of the site, after the reader has crashed or isolated one node: it continues or blocks as theory says. */
import { JSDOM, VirtualConsole } from 'jsdom';
import { expect, test } from 'vitest';
import { lessonNames, textOf } from '../../notebooks/kit/course.ts';
import { homeRun } from '../../notebooks/kit/home-cluster.ts';
import type { Control } from '../../notebooks/kit/run-cells.ts';
import { type ClusterOptions, clusterHandler } from '../../src/explorer/cluster/handler.ts';
import type { ClusterAction, Frame } from '../../src/explorer/cluster/protocol.ts';
import type { AnySystem } from '../../src/index.ts';
import { patternDisplay } from '../../src/patterns/display.ts';
import { raft } from '../../src/protocols/index.ts';
import { deepSampled, isDeep } from '../sizes.ts';
import { lessonOf } from './choices/lesson.ts';
import { theories } from './cluster-theories.ts';

type Arguments = [AnySystem, ClusterOptions & { readonly title: string }];

const { document } = new JSDOM('', { virtualConsole: new VirtualConsole() }).window;
Object.assign(globalThis, { document });

const clusters: [page: string, ...Arguments, choice: string][] = [
  ['home', raft as AnySystem, { ...homeRun, title: 'Raft' }, ''],
];
for (const name of lessonNames()) {
  const lesson = lessonOf(textOf(`notebooks/${name}.md`));
  for (const cell of lesson.cells.filter((code) => /\bcluster\(/.test(code))) {
    for (const choice of [{}, ...(isDeep ? otherChoices(await lesson.controlsOf(cell)) : [])]) {
      // The cell displays the arguments of the view in its place.
      const { shown } = await lesson.run(cell.replaceAll(/\bcluster\(/g, 'Array.of('), choice);
      for (const [system, options] of shown.filter(Array.isArray) as unknown as Arguments[])
        clusters.push([
          name,
          { ...system, display: system.display ?? patternDisplay },
          options,
          Object.entries(choice).flat().join('='),
        ]);
    }
  }
}

test('the pages with a theory are those with a live cluster', () => {
  expect(new Set(clusters.map(([page]) => page))).toEqual(new Set(Object.keys(theories)));
});

for (const [page, system, { title, ...options }, choice] of clusters) {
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
  const name = [page, title, choice].filter(Boolean).join(', ');
  test.each(deepSampled(faults, 17))(`${name}: %s of %s at %i ms`, (kind, node, atMs) => {
    const reader = readerOf(system, options);
    const isUp = (frame: Frame) => frame.nodes.some((one) => one.id === node && one.isUp);
    const links = nodes
      .filter((other) => other !== node)
      .flatMap((other) => [[node, other] as const, [other, node] as const]);

    const before = reader.playTo(atMs);
    if (kind === 'isolation') reader.act({ type: 'cut', links });
    else if (isUp(before)) reader.act({ type: 'crash', node });
    const during = reader.playTo(atMs + theory.waitMs);

    if (during.cuts.length > 0) reader.act({ type: 'heal', links: during.cuts });
    if (!isUp(during)) reader.act({ type: 'restart', node });
    const after = reader.playTo(atMs + 2 * theory.waitMs);
    theory.expect({ kind, node, before, during, after });
  });
}

/** Moves one control to each other entry of its menu, or to an end of its slider. The switches plant bugs, so they stay. */
function otherChoices(controls: ReadonlyMap<string, Control>) {
  return [...controls].flatMap(([name, { value, entries, extent }]) =>
    (entries ?? extent ?? [])
      .filter((other) => other !== value && typeof other !== 'boolean')
      .map((other) => ({ [name]: other })),
  );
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
