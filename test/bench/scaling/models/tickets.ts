// Three windows sell tickets, and each holds one while its customer pays. There are about 27 states for each ticket.
import { defineTransitionSystem, integer } from 'counterpoint';

interface Office {
  readonly left: number;
  readonly sold: number;
  readonly windows: readonly ('idle' | 'holding' | 'paid')[];
}

export const system = defineTransitionSystem({
  name: 'tickets',
  parameters: { tickets: integer(10, { min: 1, max: 1_000_000 }) },
  initial: ({ tickets }): Office[] => [
    { left: tickets, sold: 0, windows: ['idle', 'idle', 'idle'] },
  ],
  *next({ left, sold, windows }) {
    for (const [index, window] of windows.entries()) {
      const step = (next: typeof window, taken: number, handedOut: number) => ({
        label: `window ${index} ${next}`,
        state: { left: left - taken, sold: sold + handedOut, windows: windows.with(index, next) },
      });
      if (window === 'idle' && left > 0) yield step('holding', 1, 0);
      if (window === 'holding') yield* [step('paid', 0, 0), step('idle', -1, 0)];
      if (window === 'paid') yield step('idle', 0, 1);
    }
  },
  properties: ({ invariant }) => [invariant('never oversold', ({ left }) => left >= 0)],
});
