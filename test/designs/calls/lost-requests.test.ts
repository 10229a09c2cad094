/** Without durations: the loss of an abandoned request is a fault, so no counterexample gets it for free. */
import { describe, expect, test } from 'vitest';
import {
  all,
  block,
  defineDesign,
  job,
  race,
  reject,
  service,
  sleep,
  worker,
  workflow,
} from '../../../src/designs/index.ts';
import { constant, run, verify } from '../../../src/index.ts';

const api = service({
  state: { isTaken: false, isDone: false },
  operations: {
    take(state) {
      if (state.isTaken) block();
      state.isTaken = true;
    },
    finish(state) {
      state.isDone = true;
    },
  },
});
const mail = service({
  state: { isSent: false },
  operations: {
    send(state) {
      state.isSent = true;
      return true;
    },
  },
  time: constant(300),
});
const bank = service({ state: {}, operations: { pay: () => reject('declined') } });

describe.each(['job', 'workflow', 'worker'] as const)('a %s', (kind) => {
  const design = (how: 'race' | 'all', goal: 'sent' | 'done', timeouts: number) =>
    defineDesign({
      name: 'abandoned',
      services: { api, mail, bank },
      processes({ api, mail, bank }) {
        function* body() {
          yield* api.take();
          if (how === 'all') yield* all([mail.send(), bank.pay()]);
          else if (yield* race([mail.send(), sleep(100)])) yield* api.finish();
        }
        return {
          main: kind === 'job' ? job(body) : kind === 'worker' ? worker(body) : workflow([1], body),
        };
      },
      scope: { crashes: 0, timeouts },
      properties: ({ eventually }) => [
        eventually(goal, ({ api, mail }) => (goal === 'sent' ? mail.isSent : api.isDone)),
      ],
    });
  const checked = (...options: Parameters<typeof design>) =>
    verify(design(...options), { randomWalks: false }).result;

  test.each(['race', 'all'] as const)('loses no request of `%s` without a fault', (how) => {
    expect(run(design(how, 'sent', 0), { seed: 1 }).verdict).toBe('holds');
    const { verdict, remarks } = checked(how, 'sent', 0);
    expect(verdict).toBe('unknown');
    expect(remarks?.find(({ message }) => message.includes('mail.send'))?.scope).toEqual({
      timeouts: 1,
    });
    expect(checked(how, 'sent', 1).verdict).toBe('violated');
  });

  test('still has the violation that needs no loss', () => {
    const { verdict, properties } = checked('race', 'done', 0);
    expect(verdict).toBe('violated');
    expect(properties[0]?.calls?.lostRequests).toBeUndefined();
  });
});
