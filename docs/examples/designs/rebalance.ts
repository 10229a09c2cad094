// A partition moves from consumer a to b and back. The consumer stores its offset in memory, and a background thread commits it.
// With `--set checks=false`, an offset that is stored after the revocation survives, and is committed when the partition returns.
// The fix assumes that no record takes as long as two rebalances: `--scope pauses=1` shows why.
import { defineDesign, job, service, sleep, worker } from 'counterpoint/designs';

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
  parameters: { checks: true },
  services: { group },
  processes({ group }, { checks }) {
    const unknown: Heartbeat = { generation: null, stored: null };
    const onA = { node: 'a', memory: { ...unknown, isAssigned: false, next: 0 } };
    return {
      background: worker(function* (_, own) {
        yield* sleep(500);
        const stored = own.isAssigned ? own.stored : null;
        const now = yield* group.heartbeat({ generation: own.generation, stored });
        if (now.generation === own.generation) return;
        if (own.isAssigned) own.stored = null;
        own.generation = now.generation;
        own.isAssigned = now.owner === 'a';
        own.next = now.committed;
      }, onA),
      // It takes one second for the first of two records.
      consumer: job(function* (_, own) {
        yield* sleep(700);
        if (!own.isAssigned || own.next > 0) return;
        yield* sleep(1000);
        if (own.isAssigned || !checks) own.stored = 1;
      }, onA),
      b: job(function* () {
        yield* sleep(800);
        yield* group.heartbeat({ generation: yield* group.assign('b'), stored: 2 });
        yield* sleep(3000);
        yield* group.assign('a');
      }),
    };
  },
  // The sleeps are the times of one incident, so they count from a common start.
  scope: { callsWithinMs: 50, startsWithinMs: 0, timeouts: 1 },
  properties: ({ transition, reachable }) => [
    transition('the offset never goes back', (x, y) => y.group.committed >= x.group.committed),
    reachable('all is committed', ({ group }) => group.committed === 2),
  ],
});
