/** The mix of operations that `--workload` gives to the runs that measure latency. */
import { Digest } from '../../model/data/digest.ts';
import { UserError } from '../../model/data/errors.ts';
import { type ClientLoop, clientLoops, clientsOf } from '../../model/situation/loop-rules.ts';
import { type ClosedLoop, callOf } from '../../model/situation/loops.ts';
import { createStreams } from '../../simulator/kernel/random.ts';
import { drawOperation } from '../../simulator/workload/operation-mix.ts';
import type { Testbed } from './testbed.ts';

export type Mix = Pick<ClosedLoop, 'mix' | 'fields'>;

/** A system takes the operations that it declares, so that one file can name the reads and writes of several. */
export function withMix(testbed: Testbed, given: Mix) {
  const { instance, callers: processes } = testbed;
  const declared = clientsOf(instance).get(processes[0] ?? '')?.types ?? [];
  const own = given.mix?.filter(({ operation }) => declared.includes(operation.type));
  if (own?.length === 0)
    throw new UserError(
      `the workload has none of its operations; add ${[...new Set(declared)].join(' or ')} to the mix`,
      'invalid-workload',
    );
  const loop = { ...given, ...(own && { mix: own }), loop: 'closed', processes } as const;
  const [{ mix }] = clientLoops(instance, [loop]) as [ClientLoop];
  const total = mix.reduce((sum, { weight }) => sum + weight, 0);
  const weights = new Map<string, number>();
  for (const { operation, weight } of mix)
    weights.set(operation.type, (weights.get(operation.type) ?? 0) + weight);
  const mixed: Testbed = {
    ...testbed,
    mixedTypes: [...weights.keys()],
    areRequestsDistinct: mix.some(({ fields }) =>
      Object.values(fields).some(({ kind }) => kind === 'serial'),
    ),
    operation(caller, nth, turn, seed = 1) {
      const streams = createStreams(`${seed}/${nth}`, new Digest());
      const operation = drawOperation(mix, caller, 'load', streams)(turn + 1);
      return callOf(operation) === undefined
        ? operation
        : { ...operation, call: `${caller}#${nth}` };
    },
  };
  const shares = [...weights].map(([operation, weight]) => ({
    operation,
    percent: Number(((100 * weight) / total).toPrecision(3)),
  }));
  return { testbed: mixed, shares };
}
