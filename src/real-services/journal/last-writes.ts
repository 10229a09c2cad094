/** When the data of a run came to rest. That decides how far the trace of unfinished work reaches, and no verdict. */
import type { RealNode } from '../node/machine.ts';
import type { Output } from '../node/protocol.ts';
import { withoutIds } from './identity.ts';

export interface LastWrite {
  readonly atMs: number;
  /** The last one before any idle time was skipped, which a recorded run can afford to reach. */
  readonly exactMs: number;
}

/** The writes to a table, a kind of key, a modelled service, or the result of a query. */
interface Series {
  readonly atMs: number;
  readonly isExact: boolean;
  /** The second longest time between two of them is their period, since the longest may precede the first round. */
  readonly longestGapsMs: readonly number[];
}

export class LastWrites {
  readonly #series = new Map<string, Series>();

  record({ name, kind }: RealNode, atMs: number, output: Output, isExact: boolean): void {
    const note = (target: string): void => {
      const { atMs: beforeMs = atMs, longestGapsMs = [] } = this.#series.get(target) ?? {};
      const gapsMs = [...longestGapsMs, atMs - beforeMs].sort((a, b) => b - a);
      this.#series.set(target, { atMs, isExact, longestGapsMs: gapsMs.slice(0, 2) });
    };
    for (const change of output.changes ?? [])
      note(`${name} ${kind === 'redis' ? withoutIds(change.name) : change.name}`);
    for (const action of output.actions)
      if (action.type === 'call') note(`${name} ${action.operation}`);
      else if (action.type === 'mark' && action.name === 'rows')
        note((action.data as { readonly condition: string }).condition);
  }

  /** What is still being written at `endMs`, as by a heartbeat, has no last write. */
  before(endMs: number): LastWrite {
    const ended = [...this.#series.values()].filter(
      ({ atMs, longestGapsMs: [, periodMs = 0] }) => atMs + 2 * periodMs <= endMs,
    );
    const lastOf = (all: Series[]) => all.reduce((ms, { atMs }) => Math.max(ms, atMs), 0);
    return { atMs: lastOf(ended), exactMs: lastOf(ended.filter(({ isExact }) => isExact)) };
  }
}
