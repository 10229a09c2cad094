// The ring election of Chang and Roberts (1979). Each member sends its number around the ring, and leads if it returns.
import {
  constant,
  defineProcess,
  defineSystem,
  integer,
  replicate,
  send,
  variant,
} from 'counterpoint';
import { emit, setup } from 'xstate';

type Member = { own: number; next: string };

const member = setup({
  types: {
    context: {} as Member,
    input: {} as Member,
    events: {} as { type: 'ELECT'; candidate: number },
  },
  guards: {
    isOwn: ({ context, event }) => event.candidate === context.own,
    forwards: ({ context, event }) => event.candidate > context.own,
  },
}).createMachine({
  id: 'member',
  context: ({ input }) => input,
  initial: 'running',
  entry: emit(({ context }) => send(context.next, { type: 'ELECT', candidate: context.own })),
  on: {
    ELECT: [
      { guard: 'isOwn', target: '.leading' },
      {
        guard: 'forwards',
        actions: emit(({ context, event: { candidate } }) =>
          send(context.next, { type: 'ELECT', candidate }),
        ),
      },
    ],
  },
  states: { running: {}, leading: {} },
});

export const system = defineSystem({
  name: 'ring',
  parameters: { members: integer(3, { min: 2, max: 5 }) },
  nodes: ({ members }) =>
    replicate('n', members, (_, own) =>
      defineProcess({ machine: member, input: { own, next: `n${(own % members) + 1}` } }),
    ),
  properties: ({ invariant, alwaysPossible }) => [
    invariant('one leader', ({ all }) => all.filter((one) => one.in('leading')).length <= 1),
    alwaysPossible('someone leads', ({ all }) => all.some((one) => one.in('leading'))),
  ],
  settled: ({ all }) => all.some((one) => one.in('leading')),
  scenarios: { calm: { description: 'No fault.', latency: constant(10) } },
});

/** The same ring with another rule for passing a candidate on. */
export const withRule = (forwards: (own: number, candidate: number) => boolean) =>
  variant(system, 'own-rule', {
    provide: {
      member: {
        guards: { forwards: ({ context, event }) => forwards(context.own, event.candidate) },
      },
    },
  });
