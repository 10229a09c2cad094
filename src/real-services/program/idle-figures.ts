/**
 * Installed packages measure an idle process. A user cannot keep their figures out of the output, as those in the
 * heartbeat of pg-boss. The program's own code gets the real ones, so a result that depends on them is still reported.
 */
import perfHooks from 'node:perf_hooks';
import v8 from 'node:v8';
import { currentFrames } from './call-sites.ts';
import { replace } from './incarnation.ts';

const usedBytes = 2 ** 26;
const heapLimitBytes = 2 ** 32;

export function installIdleFigures(isInstalled: (file: string) => boolean): void {
  function fix(owner: object, name: string, idle: (...args: never[]) => unknown): void {
    const apply = (real: () => unknown, self: unknown, args: unknown[]) => {
      // The first two frames are those of `currentFrames` and of this function.
      const caller = currentFrames()[2]?.getFileName() ?? '';
      return Reflect.apply(isInstalled(caller) ? idle : real, self, args);
    };
    if (name in owner) replace(owner, { [name]: new Proxy(Reflect.get(owner, name), { apply }) });
  }
  const heap = Object.fromEntries(Object.keys(v8.getHeapStatistics()).map((name) => [name, 0]));
  fix(v8, 'getHeapStatistics', () => ({
    ...heap,
    used_heap_size: usedBytes,
    total_heap_size: 2 * usedBytes,
    total_available_size: heapLimitBytes - usedBytes,
    heap_size_limit: heapLimitBytes,
  }));
  fix(process.memoryUsage, 'rss', () => 2 * usedBytes);
  fix(process, 'memoryUsage', () => ({
    rss: 2 * usedBytes,
    heapTotal: 2 * usedBytes,
    heapUsed: usedBytes,
    external: 0,
    arrayBuffers: 0,
  }));
  fix(process, 'cpuUsage', () => ({ user: 0, system: 0 }));
  for (const owner of [performance, perfHooks])
    fix(owner, 'eventLoopUtilization', () => ({ idle: 1, active: 0, utilization: 0 }));
  fix(perfHooks, 'monitorEventLoopDelay', punctualLoop);
}

/** It keeps one sample, since load shedders take a histogram without any for a blocked loop. */
function punctualLoop({ resolution = 10 } = {}) {
  const histogram = perfHooks.createHistogram();
  histogram.record(resolution * 1e6);
  return Object.assign(histogram, { enable: () => true, disable: () => true, reset() {} });
}
