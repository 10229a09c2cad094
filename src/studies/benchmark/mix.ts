/** The mix of operations that `--workload` gives to the runs that measure latency. */
import { Digest } from '../../model/data/digest.ts';
import { UserError } from '../../model/data/errors.ts';
import type { Address } from '../../model/machine/effects.ts';
import { type ClientLoop, clientLoops } from '../../model/situation/loop-rules.ts';
import { type ClosedLoop, callOf } from '../../model/situation/loops.ts';
import { declaredOperations } from '../../model/situation/workload.ts';
import { createStreams, type Seed } from '../../simulator/kernel/random.ts';
import { drawOperation } from '../../simulator/workload/operation-mix.ts';
import { callersOf } from './deploy.ts';
import { gapMsOf, isLocal, type Testbed, turnsOf } from './testbed.ts';

export type Mix = Pick<ClosedLoop, 'mix' | 'fields'>;

/** A system takes the operations that any of its clients declares, so that one file can name the reads and writes of several. */
export function withMix(testbed: Testbed, given: Mix): Testbed {
  const { instance } = testbed;
  const declared = new Set(
    [...declaredOperations(instance).values()].flat().map(({ type }) => type),
  );
  const named = given.mix?.filter(({ weight }) => weight !== 0);
  const types = [...new Set(named?.map(({ operation }) => operation.type) ?? declared)].filter(
    (type) => declared.has(type),
  );
  if (types.length === 0)
    throw new UserError(
      `the workload has none of its operations; add ${[...declared].join(' or ')} to the mix`,
      'invalid-workload',
    );
  const loops = types.map((type) => {
    const able = callersOf(instance, type);
    const process = [
      ...testbed.callers,
      ...able.filter((one) => isLocal(testbed, one)),
      ...able,
    ].find((one) => able.includes(one)) as Address;
    const [{ mix }] = clientLoops(instance, [
      {
        ...given,
        ...(named && { mix: ofType(named, type) }),
        loop: 'closed',
        processes: [process],
      },
    ]) as [ClientLoop];
    return { process, mix: ofType(mix, type) };
  });
  const mix = loops.flatMap((loop) => loop.mix);
  return {
    ...testbed,
    callers: [...new Set(loops.map(({ process }) => process))],
    areRequestsDistinct: mix.some(({ fields }) =>
      Object.values(fields).some(({ kind }) => kind === 'serial'),
    ),
    mix: {
      shares: new Map(types.map((type) => [type, weightOf(ofType(mix, type)) / weightOf(mix)])),
      operations: (placed, seed, arrivalsMs) => drawRequests(mix, placed, seed, arrivalsMs),
    },
  };
}

export const weightOf = (entries: readonly { readonly weight?: number }[]): number =>
  entries.reduce((sum, { weight = 1 }) => sum + weight, 0);

export const ofType = <T extends { readonly operation: { readonly type: string } }>(
  entries: readonly T[],
  type: string,
): T[] => entries.filter(({ operation }) => operation.type === type);

/** Each caller warms up each of its operations. Then the callers that declare an operation get it in turn. */
function drawRequests(
  mix: ClientLoop['mix'],
  testbed: Testbed,
  seed: Seed,
  arrivalsMs: readonly number[],
) {
  const { instance, callers, startUpMs, isOnce } = testbed;
  const streamsOf = (name: string | number) => createStreams(`${seed}/${name}`, new Digest());
  const types = [...new Set(mix.map(({ operation }) => operation.type))];
  const pools = types.map((type) => {
    const able = callersOf(instance, type);
    return callers.filter((caller) => able.includes(caller));
  });
  const gapMs = gapMsOf(testbed);
  const warmUps = (isOnce ? [] : types).flatMap((type, at) =>
    (pools[at] ?? []).map((process) => ({
      process,
      entries: ofType(mix, type),
      draw: `${process} ${type}`,
      atMs: startUpMs + (callers.indexOf(process) + at) * gapMs,
    })),
  );
  const turns = new Map<string, number>();
  const callersAt = pools.map((pool) => turnsOf(testbed, pool, seed));
  const measured = arrivalsMs.map((atMs, draw) => {
    const { type } = drawOperation(mix, '', 'load', streamsOf(draw))(0);
    const pool = pools[types.indexOf(type)] as readonly Address[];
    const key = pool.join();
    // A rare operation would mostly come from the first site if each run began there.
    const turn = turns.get(key) ?? Math.floor(pool.length * streamsOf(draw).draw('turn', 'load'));
    turns.set(key, turn + 1);
    return { process: callersAt[types.indexOf(type)]?.(turn) as Address, entries: mix, draw, atMs };
  });
  const serials = new Map<Address, number>();
  return [...warmUps.sort((a, b) => a.atMs - b.atMs), ...measured].map(
    ({ process, entries, draw, atMs }, nth) => {
      const serial = (serials.get(process) ?? 0) + 1;
      serials.set(process, serial);
      const drawn = drawOperation(entries, process, 'load', streamsOf(draw))(serial);
      const operation =
        callOf(drawn) === undefined ? drawn : { ...drawn, call: `${process}#${nth}` };
      return { process, operation, atMs };
    },
  );
}
