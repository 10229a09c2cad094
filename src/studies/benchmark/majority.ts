/** Whether a partition blocks only the isolated site of a single request. */
import { nodeOfAddress } from '../../model/machine/effects.ts';
import type { Fault } from '../../model/situation/faults.ts';
import { watch } from '../protocols/watch.ts';
import { runUntil } from '../run-until.ts';
import type { SingleFault, Trial } from './fault-trial.ts';
import { trialsAfterSends } from './send-points.ts';
import type { Testbed } from './testbed.ts';
import { runTrial } from './trial-pace.ts';

/** `worst` has the worst of the `faults` at each moment. At the first `moments`, all faults are tried. */
export const doesMajorityDecide = (
  testbed: Testbed,
  faults: readonly SingleFault[],
  worst: readonly Trial[],
  moments: number,
): boolean =>
  testbed.sites.length > 2 &&
  worst.every((trial) => doOthersSettle(testbed, trial)) &&
  worst.some((trial) => doOthersAct(testbed, trial)) &&
  // Stateless servers are settled without their caller, so the worst fault alone says nothing about a majority.
  worst
    .slice(0, moments)
    .every(({ moment }) =>
      faults.every((fault) => doOthersSettle(testbed, runTrial(testbed, fault, moment))),
    ) &&
  trialsAfterSends(testbed, faults, (worst[0] as Trial).moment).every((trial) =>
    doOthersSettle(testbed, trial),
  );

/** Whether only the isolated nodes wait at the end of a trial: the system is settled as soon as they crash. */
function doOthersSettle(testbed: Testbed, { fault, options, waitMs }: Trial): boolean {
  if (waitMs < Infinity) return true;
  const { horizonMs: atMs = 0, faults = [] } = options;
  const crashes = fault.nodes.map((node): Fault => ({ fault: 'crash', node, atMs }));
  const longer = { ...options, faults: [...faults, ...crashes], horizonMs: atMs + 0.001 };
  return testbed.system.settled?.(watch(testbed, longer, () => {})) === true;
}

/** Servers that never hear of a request are settled too, but have decided nothing. */
function doOthersAct(testbed: Testbed, { fault, options, moment }: Trial): boolean {
  const others = testbed.sites.flat().filter((node) => !fault.nodes.includes(node));
  const hasActed = runUntil(testbed.system, options, (effect, atMs) =>
    effect.type === 'send' &&
    atMs >= moment.faultMs &&
    others.includes(nodeOfAddress(effect.envelope.from))
      ? true
      : undefined,
  );
  return hasActed === true;
}
