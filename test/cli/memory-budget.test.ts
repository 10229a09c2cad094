/** The memory limit that a check takes from what Node reports of its container. */
import { totalmem } from 'node:os';
import { afterEach, expect, test, vi } from 'vitest';
import { MemoryBudget, machineBytes } from '../../src/cli/threads/memory-budget.ts';

afterEach(() => vi.restoreAllMocks());

test.each([
  ['no cgroup', 0, totalmem()],
  ['no cgroup on an older Node', undefined, totalmem()],
  ['no limit in cgroup v1', 2 ** 63 - 4096, totalmem()],
  ['no limit in cgroup v2', 2 ** 64, totalmem()],
  ['a limit', 2 ** 28, 2 ** 28],
])('with %s', (_, reported, expected) => {
  vi.spyOn(process, 'constrainedMemory').mockReturnValue(reported as number);
  expect(machineBytes()).toBe(expected);
});

test.runIf(process.platform === 'linux')("Node's own code does not count against it", () => {
  vi.spyOn(process, 'constrainedMemory').mockReturnValue(100 * 2 ** 20);
  const now = vi.spyOn(performance, 'now');
  const reachedAt = (megabytes: number) => {
    vi.spyOn(process.memoryUsage, 'rss').mockReturnValue(megabytes * 2 ** 20);
    now.mockReturnValue(0);
    const budget = new MemoryBudget(undefined);
    now.mockReturnValue(1000);
    return budget.isExhausted() && budget.reached;
  };
  expect([90, 900].map(reachedAt)).toEqual([false, { kind: 'machine', megabytes: 100 }]);
});
