// Blocking reasons and traces name every cut link, and each pair of nodes once.
import { expect, test } from 'vitest';
import { needsAllNodes } from '../../src/index.ts';

/** The blocking reason for nodes a, b and c when the given links are cut. */
const blockingReason = (...cut: readonly string[]) =>
  needsAllNodes({
    all: ['a', 'b', 'c'].map((node) => ({ node })),
    isUp: () => true,
    isConnected: (from: string, to: string) => !cut.includes(`${from}${to}`),
  } as unknown as Parameters<typeof needsAllNodes>[0]);

test.each([
  [['ab'], 'the link from a to b is cut'],
  [['ab', 'ba'], 'the links between a and b are cut'],
  [['ab', 'ba', 'ac', 'ca'], 'the links between a and b and c are cut'],
  [['ab', 'ba', 'ac'], 'the links between a and b; from a to c are cut'],
])('%j', (cut, text) => {
  expect(blockingReason(...cut)).toBe(text);
});
