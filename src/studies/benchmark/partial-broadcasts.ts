/** A node can crash between two messages of one step, and no choice of a time hits that point. */
import { nodeOfAddress } from '../../model/machine/effects.ts';
import { watch } from '../protocols/watch.ts';
import type { Moment, SingleFault, Trial } from './fault-trial.ts';
import { optionsOf, type Testbed } from './testbed.ts';
import { runTrial } from './trial-pace.ts';

/** The crashes within a broadcast, up to one after which the system never settles. There are none if another crash has shown that. */
export function broadcastTrialsOf(
  testbed: Testbed,
  faults: readonly SingleFault[],
  worst: readonly Trial[],
): readonly Trial[] {
  const [first] = worst;
  if (first === undefined || worst.some(({ waitMs }) => waitMs === Infinity)) return [];
  const trials: Trial[] = [];
  for (const moment of partialBroadcastsOf(testbed, first.moment))
    for (const fault of faults.filter(({ nodes }) => nodes.includes(moment.crash?.node ?? '')))
      if (trials.at(-1)?.waitMs !== Infinity) trials.push(runTrial(testbed, fault, moment));
  return trials;
}

/** For a single request: a moment after each message of each node's first broadcast of each type. */
function partialBroadcastsOf(testbed: Testbed, moment: Moment): readonly Moment[] {
  const counts = new Map<string, number>();
  const steps: { readonly key: string; readonly moment: Moment }[][] = [];
  const options = optionsOf(testbed, moment.seed, [moment.requestMs]);
  watch(testbed, options, (effect, atMs) => {
    if (effect.type === 'step' || effect.type === 'durable') steps.push([]);
    if (effect.type !== 'send') return;
    const node = nodeOfAddress(effect.envelope.from);
    const nth = (counts.get(node) ?? 0) + 1;
    counts.set(node, nth);
    const crash = { node, point: { moment: 'after', any: 'send', nth } } as const;
    const key = `${node} ${effect.envelope.message.type}`;
    if (atMs >= moment.requestMs - 0.001)
      steps.at(-1)?.push({ key, moment: { ...moment, faultMs: atMs, crash } });
  });
  const broadcasts = Map.groupBy(
    steps.filter(({ length }) => length > 1),
    ([first]) => first?.key,
  );
  return [...broadcasts.values()].flatMap(([first = []]) => first.map(({ moment }) => moment));
}
