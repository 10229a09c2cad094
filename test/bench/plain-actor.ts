/** The cost of an event when two machines exchange a counter: in a whole simulated run, and as plain XState actors. */
import { assign, createActor, emit, setup } from 'xstate';
import { constant, defineProcess, defineSystem, type Effect, run, send } from '../../src/index.ts';

type Ball = { type: 'BALL'; count: number };

const player = (peer: string, serves: boolean) =>
  setup({
    types: { context: {} as { count: number }, events: {} as Ball, emitted: {} as Effect<Ball> },
    actions: {
      count: assign({ count: ({ event }) => event.count + 1 }),
      hit: emit(({ context }) => send<Ball>(peer, { type: 'BALL', count: context.count })),
    },
  }).createMachine({
    context: { count: 0 },
    entry: serves ? ['hit'] : [],
    initial: 'left',
    states: {
      left: { on: { BALL: { target: 'right', actions: ['count', 'hit'] } } },
      right: { on: { BALL: { target: 'left', actions: ['count', 'hit'] } } },
    },
  });

const events = 50_000;

/** `npm run bench -- actor`: medians of five alternating rounds. */
export function besidePlainActors(): void {
  const [a, b] = [player('b', true), player('a', false)];
  const nodes = () => ({ a: defineProcess({ machine: a }), b: defineProcess({ machine: b }) });
  const system = defineSystem({ name: 'rally', nodes });
  const simulated = () =>
    run(system, { seed: 1, horizonMs: events, latency: constant(1) }).metrics.events;
  const asActors = () => {
    const actors = [createActor(a).start(), createActor(b).start()];
    for (let count = 0; count < events; count++) actors[count % 2]?.send({ type: 'BALL', count });
    return events;
  };
  const rounds = Array.from({ length: 5 }, () => [simulated, asActors].map(microsecondsPerEvent));
  const median = (at: number) =>
    rounds
      .map((round) => round[at] as number)
      .sort((x, y) => x - y)[2]
      ?.toFixed(1);
  console.log(
    `CPU µs per event: ${median(0)} in a simulated run, ${median(1)} in a plain XState actor`,
  );
}

function microsecondsPerEvent(play: () => number): number {
  const before = process.cpuUsage();
  const count = play();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / count;
}
