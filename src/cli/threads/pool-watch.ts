/** Follows the heartbeats of a pool's threads, so that a command that is stopped can name a step that does not return. */
import { shareHeartbeat } from '../../model/data/heartbeat.ts';
import type { Io } from '../io.ts';
import { tickMs, Watchdog } from './watchdog.ts';

/** Element 0 counts the threads that have begun. Each has one of the others, which is 0 until a task's first step. */
export type PoolBeats = Int32Array;

export type Terminal = Partial<Pick<Io, 'err' | 'isLive'>>;

export function watchPool(threads: number, io: Terminal) {
  const beats: PoolBeats = new Int32Array(new SharedArrayBuffer(4 * (threads + 1)));
  const watchdogs = Array.from({ length: threads }, () => new Watchdog());
  const ticker = setInterval(() => {
    for (const [index, watchdog] of watchdogs.entries()) {
      const count = Atomics.load(beats, index + 1);
      if (count === 0) watchdogs[index] = new Watchdog();
      else watchdog.tick(count);
    }
  }, tickMs).unref();
  return {
    beats,
    /** To be called before the pool is destroyed. */
    end(): void {
      clearInterval(ticker);
      const silent = watchdogs.find(({ isSilent }) => isSilent);
      if (silent === undefined) return;
      io.err?.(`${io.isLive ? '\r\u001b[K' : ''}warning: a thread was ended${silent.clause}\n`);
    },
  };
}

let slot: number | undefined;

/** Executes a task in a thread of the pool. */
export function watched<T>(beats: PoolBeats | undefined, task: () => T): T {
  if (beats === undefined) return task();
  slot ??= Atomics.add(beats, 0, 1) + 1;
  shareHeartbeat(beats.subarray(slot));
  try {
    return task();
  } finally {
    beats[slot] = 0;
  }
}
