/**
 * One budget for all the memory of a check. The operating system and V8 end a process at their limits without a word,
 * so the check stops a little before them.
 */
import { existsSync, readFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { resourceLimits } from 'node:worker_threads';
import type { MemoryLimit } from '../../reports/verdict/evidence.ts';

type Gauge = MemoryLimit & { usedBytes(): number };

const megabyte = 2 ** 20;
const intervalMs = 20;

/** The shares of a limit at which garbage is collected, and the check then stops. The rest is for a table that doubles. */
const shares = { collect: 0.85, stop: 0.8 };

export class MemoryBudget {
  /** The limit that has ended the check, if one has. */
  reached: MemoryLimit | undefined;
  readonly #gauges: readonly Gauge[];
  #measuredAt = performance.now();

  constructor(megabytes: number | undefined) {
    const resident: Gauge = {
      kind: megabytes === undefined ? 'machine' : 'option',
      megabytes: megabytes ?? machineBytes() / megabyte,
      // The pages of files, such as Node's own code, are dropped when memory is short.
      usedBytes: () =>
        process.memoryUsage.rss() - 1024 * numberIn('/proc/self/status', /^RssFile:\s+(\d+)/m),
    };
    this.#gauges = [resident, heapGauge(), ...dataGauges()];
  }

  /** Cheap enough for every poll of a search. */
  isExhausted(): boolean {
    if (this.reached === undefined && performance.now() - this.#measuredAt >= intervalMs) {
      if (this.#above(shares.collect)) {
        collectGarbage();
        this.reached = this.#above(shares.stop);
      }
      this.#measuredAt = performance.now();
    }
    return this.reached !== undefined;
  }

  #above(share: number): MemoryLimit | undefined {
    const full = this.#gauges.find((one) => one.usedBytes() > share * one.megabytes * megabyte);
    return full && { kind: full.kind, megabytes: Math.round(full.megabytes) };
  }
}

/** The memory of the container, or else of the machine. */
export const machineBytes = (): number =>
  Math.min(totalmem(), process.constrainedMemory() || Infinity);

/** The old generation of this thread, which is the part of the heap that fills up. */
export function heapLimit(): MemoryLimit {
  const total = getHeapStatistics().heap_size_limit / megabyte;
  const young = resourceLimits.maxYoungGenerationSizeMb ?? 0;
  return { kind: 'heap', megabytes: Math.round(young < total ? total - young : total) };
}

function heapGauge(): Gauge {
  return {
    ...heapLimit(),
    usedBytes: () =>
      getHeapSpaceStatistics()
        .filter(({ space_name }) => !space_name.startsWith('new_'))
        .reduce((sum, space) => sum + space.space_used_size, 0),
  };
}

const numberIn = (file: string, pattern: RegExp): number =>
  existsSync(file) ? Number(pattern.exec(readFileSync(file, 'utf8'))?.[1] ?? 0) : 0;

/** Linux also counts pages that were never touched against this limit. */
function dataGauges(): readonly Gauge[] {
  const megabytes = numberIn('/proc/self/limits', /^Max data size +(\d+)/m) / megabyte;
  const usedBytes = () => 1024 * numberIn('/proc/self/status', /^VmData:\s+(\d+)/m);
  return megabytes > 0 ? [{ kind: 'data', megabytes, usedBytes }] : [];
}

function collectGarbage(): void {
  setFlagsFromString('--expose-gc');
  // The second collection waits until the first has released its pages and buffers.
  runInNewContext('gc(); gc();');
}
