/** The transition table has a bounded size. Discarding it in the middle of a run must not change any step. */
import seedrandom from 'seedrandom';
import { expect, test } from 'vitest';
import { createMachine } from 'xstate';
import { createStepper } from '../../src/model/machine/local-step.ts';
import { defineProcess } from '../../src/model/machine/process.ts';

test('a machine with more configurations than its table holds keeps stepping correctly', () => {
  // A configuration includes the order in which its states were entered, so nearly every step of this machine adds a
  // table entry.
  const regions = [...'abcdefg'];
  const toggle = (type: string) => ({
    initial: 'off',
    states: { off: { on: { [type]: 'on' } }, on: { on: { [type]: 'off' } } },
  });
  const machine = createMachine({
    id: 'switches',
    type: 'parallel',
    states: Object.fromEntries(regions.map((region) => [region, toggle(region)])),
  });
  const stepper = createStepper(defineProcess({ machine }), 'p');
  const random = seedrandom.alea('1');
  const expected = Object.fromEntries(regions.map((region) => [region, 'off']));
  let { state } = stepper.start(undefined);
  for (let step = 1; step <= 22_000; step++) {
    const type = regions[Math.floor(random() * regions.length)] as string;
    expected[type] = expected[type] === 'on' ? 'off' : 'on';
    ({ state } = stepper.step(state, { type }));
    if (step % 100 === 0) expect(state.snapshot.value).toEqual(expected);
  }
});
