/**
 * What a fault does to a single request depends on the messages that have been sent. Moments that are spread over time can
 * miss the gap between two of them, and never fall between those of one step.
 */
import { type NodeId, nodeOfAddress } from '../../model/machine/effects.ts';
import { watch } from '../protocols/watch.ts';
import type { Moment, SingleFault, Trial } from './fault-trial.ts';
import { optionsOf, type Testbed } from './testbed.ts';
import { runTrial } from './trial-pace.ts';

/** The moment at which the sender crashes right after a message. */
type SendPoint = Required<Moment> & { readonly to: NodeId };

/** The first message of each type on each link, from the request on. */
export function sendPointsOf(testbed: Testbed, moment: Moment): readonly SendPoint[] {
  const counts = new Map<NodeId, number>();
  const points = new Map<string, SendPoint>();
  watch(testbed, optionsOf(testbed, moment.seed, [moment.requestMs]), (effect, atMs) => {
    if (effect.type !== 'send') return;
    const { envelope } = effect;
    const [node, to] = [nodeOfAddress(envelope.from), nodeOfAddress(envelope.to)];
    const nth = (counts.get(node) ?? 0) + 1;
    counts.set(node, nth);
    const key = `${node} ${to} ${envelope.message.type}`;
    const crash = { node, point: { moment: 'after', any: 'send', nth } } as const;
    if (atMs >= moment.requestMs - 0.001 && !points.has(key))
      points.set(key, { ...moment, faultMs: atMs, crash, to });
  });
  return [...points.values()];
}

/** One moment after each step that has some of the points. */
export const afterSteps = (points: readonly SendPoint[]): readonly Moment[] => [
  ...new Map(
    points.map(({ crash: _, to: __, faultMs, ...moment }) => [
      faultMs,
      { ...moment, faultMs: faultMs + 0.001 },
    ]),
  ).values(),
];

/** Each fault follows the request and each message of its nodes, and a partition also those to them. */
export function* trialsAfterSends(
  testbed: Testbed,
  faults: readonly SingleFault[],
  moment: Moment,
): Generator<Trial> {
  const points = sendPointsOf(testbed, moment);
  const start = { ...moment, faultMs: moment.requestMs + 0.001 };
  for (const fault of faults) {
    const { kind, nodes } = fault;
    const sent = points.filter(({ crash }) => nodes.includes(crash.node));
    const received = points.filter(({ to }) => nodes.includes(to));
    for (const at of [start, ...(kind === 'crashed' ? sent : afterSteps([...sent, ...received]))])
      yield runTrial(testbed, fault, at);
  }
}
