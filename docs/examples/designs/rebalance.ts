// A partition moves from consumer a to b and back. The consumer stores its offset in memory, and a background thread commits it.
// With `--set stores=always`, an offset that is stored after the revocation survives, and is committed when the partition returns.
// `--set stores=if-assigned` fails only if one record takes as long as two rebalances.
import { oneOf } from 'counterpoint';
import { defineDesign, job, service, sleep, worker } from 'counterpoint/designs';

const records = 2;
type Heartbeat = { generation: number | null; stored: number | null };

const group = service({
  state: { owner: 'a', generation: 0, committed: 0 },
  operations: {
    assign(state, owner: string) {
      state.owner = owner;
      return ++state.generation;
    },
    // A member without a generation joins, which fences what it sent before a crash.
    heartbeat(state, { generation, stored }: Heartbeat) {
      if (generation === null) state.generation++;
      if (generation === state.generation) state.committed = stored ?? state.committed;
      return state;
    },
  },
});

export const system = defineDesign({
  name: 'rebalance',
  parameters: { stores: oneOf(['same-generation', 'if-assigned', 'always']) },
  services: { group },
  processes({ group }, { stores }) {
    const idle = { generation: null, stored: null } as Heartbeat;
    const onA = { node: 'a', memory: { ...idle, isAssigned: false, next: 0 } };
    return {
      background: worker(function* (_, own) {
        const stored = own.isAssigned ? own.stored : null;
        const now = yield* group.heartbeat({ generation: own.generation, stored });
        if (now.generation !== own.generation) {
          if (own.isAssigned) own.stored = null;
          [own.generation, own.next] = [now.generation, now.committed];
          own.isAssigned = now.owner === 'a';
        }
        yield* sleep(500);
      }, onA),
      consumer: worker(function* (_, own) {
        if (!own.isAssigned || own.next === records) return yield* sleep(100);
        const [generation, offset] = [own.generation, own.next++];
        yield* sleep(1000);
        if (stores === 'same-generation' && own.generation !== generation) return;
        if (stores === 'always' || own.isAssigned) own.stored = offset + 1;
      }, onA),
      b: job(function* () {
        yield* sleep(300);
        yield* group.heartbeat({ generation: yield* group.assign('b'), stored: records });
        yield* sleep(4000);
        yield* group.assign('a');
      }),
    };
  },
  properties: ({ transition, reachable }) => [
    transition('the offset never goes back', (x, y) => y.group.committed >= x.group.committed),
    reachable('all is committed', ({ group }) => group.committed === records),
  ],
});
