// The example is a test itself; importing it registers its tests here, where vitest looks for them.
import { expect, test } from 'vitest';
import { expectConformance, sequences } from '../../docs/examples/model-based.test.ts';
import { Participant } from '../../docs/examples/participant.ts';

test('the generated tests cover five states and catch a participant that aborts while in doubt', () => {
  class Impatient extends Participant {
    override handle(event: string): readonly string[] {
      if (event === 'INQUIRE' && this.state === 'prepared') this.state = 'aborted';
      return super.handle(event);
    }
  }
  expect(sequences).toHaveLength(5 * 6);
  expect(() => {
    for (const sequence of sequences) expectConformance(new Impatient(), sequence);
  }).toThrow();
});
