// A refund waits a minute for a manager's approval. The signal is a service: sending changes its state, and waiting blocks.
// With `--set closes=false`, an approval that comes too late is accepted, and nothing is paid.
import {
  block,
  defineDesign,
  job,
  race,
  reject,
  service,
  sleep,
  workflow,
} from 'counterpoint/designs';

const approvals = service({
  state: { status: 'open' },
  operations: {
    approve(state) {
      if (state.status === 'expired') reject('too-late');
      state.status = 'approved';
    },
    wait: (state) => (state.status === 'approved' ? state.status : block()),
    // Returns what has won, since an approval can arrive between the timer and this call.
    close(state) {
      if (state.status === 'open') state.status = 'expired';
      return state.status;
    },
  },
  readOnly: ['wait'],
});

const bank = service({
  state: { paid: 0 },
  operations: { pay: (state) => void state.paid++ },
  idempotent: true,
});

export const system = defineDesign({
  name: 'approval',
  parameters: { closes: true },
  services: { approvals, bank },
  processes: ({ approvals, bank }, { closes }) => ({
    refund: workflow(['a'], function* () {
      let status = yield* race([approvals.wait(), sleep(60_000)]);
      if (status === undefined && closes) status = yield* approvals.close();
      if (status === 'approved') yield* bank.pay();
    }),
    manager: job(function* () {
      yield* sleep(60_000);
      yield* approvals.approve();
    }),
  }),
  properties: ({ invariant, reachable, eventually }) => [
    invariant(
      'an accepted approval is paid',
      ({ refund, approvals, bank }) =>
        refund[0]?.status === 'running' || bank.paid === (approvals.status === 'approved' ? 1 : 0),
    ),
    eventually('the refund ends', ({ refund }) => refund[0]?.status !== 'running'),
    reachable('it is paid', ({ bank }) => bank.paid === 1),
  ],
});
