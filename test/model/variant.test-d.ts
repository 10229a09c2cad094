/** The rules of a variant compile under `strict`, with or without annotations. */
import { and, assign, enqueueActions, not } from 'xstate';
import { variant } from '../../src/index.ts';
import { raft } from '../../src/protocols/index.ts';

variant(raft, 'typed', {
  provide: {
    server: {
      guards: {
        inferred: ({ context, event }, params) => context.term === event.term + params.offset,
        annotated: ({ context }: { context: { term: number } }) => context.term > 0,
        combined: and(['inferred', not('annotated'), ({ context }) => context.term > 0]),
        named: 'inferred',
      },
      actions: {
        plain: ({ context, event }) => void [context.term, event.term],
        whole: assign(({ context, event }) => ({ term: context.term + event.term })),
        field: assign({ term: ({ event }) => event.term }),
        queued: enqueueActions(({ context, enqueue }) => enqueue.assign({ term: context.term })),
      },
      delays: { fixed: 5, computed: ({ context }) => context.term },
    },
  },
});
