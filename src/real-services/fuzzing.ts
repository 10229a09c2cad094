/** How the fuzzer treats real services, whose runs are slow and whose connections lose nothing. */

import type { Message } from '../model/machine/effects.ts';
import type { TraceEntry } from '../model/relation/trace.ts';
import type { FuzzProfile } from '../model/system/fuzz-profile.ts';
import { classify } from './node/roles.ts';
import type { Segment } from './node/tcp-state.ts';

/** `databases` gives the nodes whose commits may be slow. */
export function fuzzProfile(databases: NonNullable<FuzzProfile['slowNodes']>): FuzzProfile {
  return {
    whyOnlyFaults: 'real services get only the strategy "faults"',
    runs: 300,
    hasSlowRuns: true,
    // Each message is executed, and again if the run fails.
    messagesToShrink: 20_000,
    crashesClients: false,
    faultBounds: (sample) => boundsFor(sample()),
    slowNodes: databases,
    requestOf,
  };
}

function requestOf(message: Message) {
  const classified = classify(message as Partial<Segment>);
  return classified.role === 'request' ? classified : undefined;
}

/** Faults begin while the sample run does work, outlast common timeouts, and end. */
function boundsFor(sample: readonly TraceEntry[]) {
  const lastWork = sample.findLast(({ effects }) =>
    effects.some(
      (effect) => effect.type === 'write' || (effect.type === 'mark' && effect.name === 'returned'),
    ),
  );
  const beginsBeforeMs = Math.max(500, Math.ceil((lastWork?.atUs ?? 0) / 1000));
  return { beginsBeforeMs, lastsAtMostMs: 1500, everyFaultEnds: true };
}
