/** The mix of operations that `--workload` gives to the runs that measure latency. */
import { Digest } from '../../model/data/digest.ts';
import { UserError } from '../../model/data/errors.ts';
import { memoize } from '../../model/data/memoize.ts';
import type { Address } from '../../model/machine/effects.ts';
import { type ClientLoop, clientLoops } from '../../model/situation/loop-rules.ts';
import { type ClosedLoop, callOf } from '../../model/situation/loops.ts';
import { declaredOperations } from '../../model/situation/workload.ts';
import type { Instance } from '../../model/system/instance.ts';
import { createStreams, type Seed } from '../../simulator/kernel/random.ts';
import { drawOperation } from '../../simulator/workload/operation-mix.ts';
import { callersOf } from './callers.ts';
import { refusersOf } from './server-callers.ts';
import { extraRoundsOf, gapMsOf, isLocal, type Testbed, turnsIn } from './testbed.ts';
import { randomOf } from './turns.ts';

export type Mix = Pick<ClosedLoop, 'mix' | 'fields'>;

type Entries = ClientLoop['mix'];

/** A system takes the operations that any of its clients declares, so that one file can name the reads and writes of several. `only` selects one. */
export function withMix(testbed: Testbed, given: Mix, only?: string): Testbed {
  if (testbed.cycle && given.mix === undefined) return withRoundFields(testbed, given);
  const { instance } = testbed;
  const declared = new Set(
    [...declaredOperations(instance).values()].flat().map(({ type }) => type),
  );
  const named = given.mix?.filter(({ weight }) => weight !== 0);
  const types = [...new Set(named?.map(({ operation }) => operation.type) ?? declared)].filter(
    (type) => declared.has(type) && type === (only ?? type),
  );
  if (types.length === 0)
    throw new UserError(
      `the workload has none of its operations; add ${[...declared].join(' or ')} to the mix`,
      'invalid-workload',
    );
  // Without a mix in the file, each client draws from its own declared operations, which can have its own keys.
  const entriesIn = memoize((placed: Instance) => {
    const byType = types.map((type) => {
      const loop = {
        ...given,
        ...(named && { mix: ofType(named, type) }),
        loop: 'closed' as const,
      };
      const loops = clientLoops(placed, [{ ...loop, processes: callersOf(placed, type) }]);
      return [
        type,
        new Map(loops.map(({ process, mix }) => [process, ofType(mix, type)])),
      ] as const;
    });
    return new Map(byType);
  });
  const entriesAt = (placed: Instance, process: Address, type: string): Entries =>
    entriesIn(placed).get(type)?.get(process) ?? [];
  // With regions, every server that declares an operation sends its share.
  const maySkip = only === undefined && new Set(testbed.deployment.regions).size < 2;
  const refusers = new Map(
    types.map((type) => [type, maySkip ? refusersOf(withMix(testbed, given, type)) : []]),
  );
  const takersOf = (placed: Instance, type: string): readonly Address[] =>
    callersOf(placed, type).filter((caller) => !refusers.get(type)?.includes(caller));
  const loops = types.map((type) => {
    const able = takersOf(instance, type);
    const process = [
      ...testbed.callers,
      ...able.filter((one) => isLocal(testbed, one)),
      ...able,
    ].find((one) => able.includes(one)) as Address;
    return { process, mix: entriesAt(instance, process, type) };
  });
  const mix = loops.flatMap((loop) => loop.mix);
  const even = loops.flatMap((loop) =>
    loop.mix.map((entry) => ({ ...entry, weight: entry.weight / weightOf(loop.mix) })),
  );
  return {
    ...testbed,
    callers: [...new Set(loops.map(({ process }) => process))],
    refusers: [...refusers.values()]
      .flat()
      .filter((server) => types.every((type) => !takersOf(instance, type).includes(server))),
    areRequestsDistinct: mix.some(({ fields }) =>
      Object.values(fields).some(({ kind }) => kind === 'serial'),
    ),
    mix: {
      shares: new Map(types.map((type) => [type, weightOf(ofType(mix, type)) / weightOf(mix)])),
      takersIn: (placed) => types.map((type) => takersOf(placed, type)),
      operations: (placed, seed, arrivalsMs) =>
        drawRequests(mix, { entriesAt, takersOf }, placed, seed, arrivalsMs),
      trialOperations: (placed, seed, arrivalsMs) =>
        drawRequests(even, { entriesAt, takersOf }, placed, seed, arrivalsMs),
    },
  };
}

/** Operations that only work in turn stay so, and a release has the key of its acquire. */
function withRoundFields(testbed: Testbed, { fields = {} }: Mix): Testbed {
  const { instance, callers } = testbed;
  const [{ mix }] = clientLoops(instance, [{ loop: 'closed', fields, processes: callers }]) as [
    ClientLoop,
  ];
  const { operation, weight } = mix[0] as Entries[number];
  const entry = { operation: { type: operation.type }, weight, fields };
  return {
    ...testbed,
    roundFields(seed, caller, round) {
      const streams = createStreams(`${seed}/${caller}/${round}`, new Digest());
      const { type: _, ...drawn } = drawOperation([entry], caller, 'load', streams)(round + 1);
      return drawn;
    },
  };
}

export const weightOf = (entries: readonly { readonly weight?: number }[]): number =>
  entries.reduce((sum, { weight = 1 }) => sum + weight, 0);

export const ofType = <T extends { readonly operation: { readonly type: string } }>(
  entries: readonly T[],
  type: string,
): T[] => entries.filter(({ operation }) => operation.type === type);

interface Routes {
  readonly takersOf: (instance: Instance, type: string) => readonly Address[];
  readonly entriesAt: (instance: Instance, process: Address, type: string) => Entries;
}

/** Each caller warms up each of its operations. Then the callers that take an operation share its requests. */
function drawRequests(
  mix: Entries,
  { entriesAt, takersOf }: Routes,
  testbed: Testbed,
  seed: Seed,
  arrivalsMs: readonly number[],
) {
  const { instance, callers, startUpMs, isOnce } = testbed;
  const streamsOf = (name: string | number) => createStreams(`${seed}/${name}`, new Digest());
  const types = [...new Set(mix.map(({ operation }) => operation.type))];
  const pools = new Map(
    types.map((type) => {
      const able = takersOf(instance, type);
      return [type, callers.filter((caller) => able.includes(caller))];
    }),
  );
  const poolOf = (type: string): readonly Address[] => pools.get(type) ?? [];
  const typeOf = (entries: Entries, draw: string | number): string =>
    drawOperation(entries, '', 'load', streamsOf(draw))(0).type;
  const gapMs = gapMsOf(testbed);
  const warmUps = (isOnce ? [] : types).flatMap((type, at) =>
    poolOf(type).map((process) => ({
      process,
      type,
      draw: `${process} ${type}`,
      atMs: startUpMs + (callers.indexOf(process) + at) * gapMs,
    })),
  );
  const extras = extraRoundsOf(testbed, seed).map(({ caller, atMs }, at) => {
    const own = mix.filter(({ operation }) => poolOf(operation.type).includes(caller));
    return { process: caller, type: typeOf(own, `extra ${at}`), draw: `extra ${at}`, atMs };
  });
  const measured = arrivalsMs.map((atMs, draw) => ({
    process: '',
    type: typeOf(mix, draw),
    draw,
    atMs,
  }));
  const random = randomOf(seed, 'turns');
  const keys = new Map(types.map((type) => [type, poolOf(type).join()]));
  for (const key of new Set(keys.values())) {
    const shared = measured.filter(({ type }) => keys.get(type) === key);
    const order = turnsIn(testbed, poolOf(shared[0]?.type ?? ''), shared.length, random);
    for (const [at, request] of shared.entries()) request.process = order[at] as Address;
  }
  const serials = new Map<Address, number>();
  return [...warmUps.sort((a, b) => a.atMs - b.atMs), ...extras, ...measured].map(
    ({ process, type, draw, atMs }, nth) => {
      const serial = (serials.get(process) ?? 0) + 1;
      serials.set(process, serial);
      const entries = entriesAt(instance, process, type);
      const drawn = drawOperation(entries, process, 'load', streamsOf(`${draw}/fields`))(serial);
      const operation =
        callOf(drawn) === undefined ? drawn : { ...drawn, call: `${process}#${nth}` };
      return { process, operation, atMs };
    },
  );
}
