// Two brokers each get a lease of 10 s, campaign with it, and are stopped after 30 s as the leader.
// `--set fixed=false`: only a leader keeps its lease alive, so a follower is elected with one that
// has expired. The fix keeps it alive during the campaign too. A broker exits if that fails.
import { constant } from 'counterpoint';
import {
  block,
  defineDesign,
  job,
  race,
  reject,
  service,
  sleep,
  withPolicies,
} from 'counterpoint/designs';
import { timeout } from 'counterpoint/patterns';

const etcd = service({
  state: { lastId: 0, leader: 0, renewals: {} as Record<string, number> },
  operations: {
    grant(state) {
      state.renewals[++state.lastId] = 0;
      return state.lastId;
    },
    keepAlive({ renewals }, id: number) {
      renewals[id] = (renewals[id] ?? reject('expired')) + 1;
    },
    campaign(state, id: number) {
      if (state.leader in state.renewals) block();
      state.leader = id;
    },
    revoke: ({ renewals }, id: number) => void delete renewals[id],
  },
  timers: ({ renewals }) =>
    Object.entries(renewals).map(([id, count]) => ({
      name: `lease ${id} expires after ${count} renewals`,
      afterMs: 10_000,
      fire: (state) => delete state.renewals[id],
    })),
});

export const system = defineDesign({
  name: 'campaign',
  parameters: { fixed: true },
  services: { etcd },
  processes({ etcd }, { fixed }) {
    const campaign = withPolicies(etcd.campaign, [timeout({ after: constant(120_000) })]);
    function* keepAlive(id: number) {
      while (true) {
        yield* sleep(7000);
        yield* etcd.keepAlive(id);
      }
    }
    const broker = job(
      function* (_name, memory) {
        const id = yield* etcd.grant();
        function* lead() {
          yield* campaign(id);
          memory.leadsWith = id;
          yield* fixed ? sleep(30_000) : race([sleep(30_000), keepAlive(id)]);
        }
        try {
          yield* fixed ? race([lead(), keepAlive(id)]) : lead();
        } finally {
          memory.leadsWith = 0;
        }
        yield* etcd.revoke(id);
      },
      { memory: { leadsWith: 0 } },
    );
    return { a: broker, b: broker };
  },
  scope: { callsWithinMs: 200, startsWithinMs: 'any' },
  properties: ({ invariant, reachable }) => [
    invariant('a leader has a live lease', ({ a, b, etcd }) =>
      [a, b].every(({ memory }) => memory.leadsWith === 0 || memory.leadsWith in etcd.renewals),
    ),
    reachable(
      'both lead in turn',
      ({ a, b }) => a.status === 'completed' && b.status === 'completed',
    ),
  ],
});
