// A machine of your own becomes a service by keeping this contract:
//
// - It is the process `desk` of a node with the service's name.
// - It answers `{ type: 'call', key, input, attempt }` with `{ type: 'reply', key, output, attempt }` or `{
//   type: 'failed', key, error, attempt }`, sent to `from`. It may ignore `cancel` and `probe`.
// - It forces its effect to the log before it replies. To be idempotent, it repeats its response for a known
//   `key`, also after a crash.
//
// Declare it in `defineServices`, which gives callers its address and its kind of effects, and replace its
// node.
import {
  defineNode,
  defineProcess,
  defineSystem,
  type Effect,
  type Received,
  send,
  write,
} from 'counterpoint';
import {
  type Call,
  defineClient,
  defineServices,
  type Reply,
  task,
  withOrchestrator,
} from 'counterpoint/patterns';
import { enqueueActions, setup } from 'xstate';

const mailer = setup({
  types: {} as {
    context: { sent: readonly string[] };
    input: readonly string[];
    events: Received<Call>;
    emitted: Effect<Reply, string>;
  },
}).createMachine({
  context: ({ input }) => ({ sent: input }),
  on: {
    call: {
      actions: enqueueActions(({ context: { sent }, event: { key, attempt, from }, enqueue }) => {
        if (!sent.includes(key)) {
          enqueue.assign({ sent: [...sent, key] });
          enqueue.emit(write(key, 'forced'));
        }
        enqueue.emit(
          send<Reply>(from, { type: 'reply', key, output: null, ...(attempt && { attempt }) }),
        );
      }),
    },
  },
});

const declared = defineServices({ mail: { effects: 'once' } });
const desk = defineProcess({ machine: mailer, input: [], recover: (keys) => keys, isMain: true });
const services = {
  ...declared,
  nodes: { ...declared.nodes, mail: defineNode({ processes: { desk } }) },
};
const shop = withOrchestrator(services, { notify: task('mail') });

export const system = defineSystem({
  name: 'own-service',
  nodes: () => ({
    client: defineClient(shop, [{ type: 'REQUEST', service: 'notify', call: 'k' }]),
    ...shop.nodes,
  }),
  scope: { crashes: 1 },
  properties: ({ invariant }) => [
    invariant('one mail', ({ records }) => records('mail').durable.length <= 1),
  ],
});
