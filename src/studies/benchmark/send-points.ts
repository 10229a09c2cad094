/**
 * What a fault does to a single request depends on the messages that have been sent. Moments that are spread over time can
 * miss the gap between two of them, and never fall between those of one step.
 */
import { type NodeId, nodeOfAddress } from '../../model/machine/effects.ts';
import { windDownMs } from '../protocols/sample-requests.ts';
import { watch } from '../protocols/watch.ts';
import type { Moment, SingleFault, Trial } from './fault-trial.ts';
import { optionsOf, type Testbed } from './testbed.ts';
import { runTrial } from './trial-pace.ts';

/** The moment at which the sender crashes right after a message. */
type SendPoint = Required<Moment> & { readonly to: NodeId };

/** Heartbeats would fill a request that waits for a timer, so only this many rounds of one message count. */
const maxRounds = 10;

/** The first message of each type on each link from the request on, and its later rounds until the request is over. */
export function sendPointsOf(testbed: Testbed, moment: Moment): readonly SendPoint[] {
  const { seed, requestMs, latencyMs, settlingMs } = moment;
  const overMs = requestMs + Math.max(latencyMs, settlingMs) + windDownMs(testbed.deployment);
  const counts = new Map<string, number>();
  const next = (key: string): number => counts.set(key, (counts.get(key) ?? 0) + 1).get(key) ?? 0;
  const points: SendPoint[] = [];
  watch(testbed, optionsOf(testbed, seed, [requestMs]), (effect, atMs) => {
    if (effect.type !== 'send') return;
    const { envelope } = effect;
    const [node, to] = [nodeOfAddress(envelope.from), nodeOfAddress(envelope.to)];
    const crash = { node, point: { moment: 'after', any: 'send', nth: next(node) } } as const;
    if (atMs < requestMs - 0.001) return;
    if (next(`${node} ${to} ${envelope.message.type}`) <= (atMs < overMs ? maxRounds : 1))
      points.push({ ...moment, faultMs: atMs, crash, to });
  });
  return points;
}

/** One moment after each step that has some of the points. */
const afterSteps = (points: readonly SendPoint[]): readonly Moment[] => [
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
