/** The counterexample of a transition system, as the rows of a page. */
import type { StatePath } from '../../index.ts';

export function statePathRows({ initial, steps, loopsFrom }: StatePath) {
  const rows = steps.map(({ label, state }, index) => ({
    when: `${index + 1}.`,
    text: `${label}: ${JSON.stringify(state)}`,
  }));
  if (loopsFrom !== undefined) {
    const text =
      loopsFrom < steps.length ? 'The rest repeats forever:' : 'Nothing more has to happen.';
    rows.splice(loopsFrom, 0, { when: '', text });
  }
  return [{ when: '', text: `Initially: ${JSON.stringify(initial)}` }, ...rows];
}
