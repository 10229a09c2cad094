/**
 * Two threads that increment a shared number without a lock (stateright/stateright, increment.rs). If both read before
 * either writes, an update is lost, so the invariant is expected to be violated. The model has shared memory and no
 * messages, so it is a transition system.
 */
import { integer } from '../../model/data/parameters.ts';
import { defineTransitionSystem } from '../../model/system/transition-system.ts';

interface Thread {
  /** The value that the thread has read. */
  readonly t: number;
  /** The program counter: 1 before the read, 2 before the write, 3 when done. */
  readonly pc: 1 | 2 | 3;
}

interface State {
  readonly shared: number;
  readonly threads: readonly Thread[];
}

export const increment = defineTransitionSystem({
  name: 'calibration/increment',
  description: 'Threads that increment a shared number without a lock; an increment is lost.',
  parameters: {
    threads: integer(2, { min: 1, max: 8 }),
    symmetric: {
      kind: 'parameter',
      default: false,
      description: 'count states up to permutation of the threads, by sorting them',
    },
  },
  initial: ({ threads }): readonly State[] => [
    { shared: 0, threads: Array.from({ length: threads }, () => ({ t: 0, pc: 1 })) },
  ],
  *next({ shared, threads }, { symmetric }) {
    // A thread is fully described by its pair (t, pc), so a sorted list of pairs is a canonical form.
    const normalize = (unsorted: readonly Thread[]): readonly Thread[] =>
      symmetric ? unsorted.toSorted((a, b) => a.t - b.t || a.pc - b.pc) : unsorted;
    for (const [i, { t, pc }] of threads.entries()) {
      const withThread = (thread: Thread): readonly Thread[] => normalize(threads.with(i, thread));
      if (pc === 1)
        yield {
          label: `read ${i + 1}`,
          state: { shared, threads: withThread({ t: shared, pc: 2 }) },
        };
      if (pc === 2)
        yield {
          label: `write ${i + 1}`,
          state: { shared: t + 1, threads: withThread({ t, pc: 3 }) },
        };
    }
  },
  properties: ({ invariant }) => [
    invariant(
      'no increment is lost',
      ({ shared, threads }) => shared === threads.filter(({ pc }) => pc === 3).length,
      { description: 'The counter equals the number of threads that have finished.' },
    ),
  ],
});
