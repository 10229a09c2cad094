import { matchers } from 'counterpoint/vitest';
import { expect, test } from 'vitest';
import { system } from './outbox.ts';

expect.extend(matchers);

test('with an outbox no event is lost, with a crash at any moment', () => {
  expect(system).toHold();
});

test('a dual write can lose it', () => {
  expect(system).not.toHold({ parameters: { publish: 'dual-write' } });
});
