/** A client shares the machine of a server, so an added fault of the network acts between machines, unless it names clients. */
import { shuffled } from '../../model/data/random-choice.ts';
import type { NodeId } from '../../model/machine/effects.ts';
import type {
  Fault,
  HoldFault,
  LinkList,
  PartitionFault,
  PartitionShape,
  Schedule,
} from '../../model/situation/faults.ts';
import { linksOfShape } from '../../simulator/faults/partitions.ts';
import type { Seed } from '../../simulator/kernel/random.ts';
import { linksBetween } from '../protocols/sample-requests.ts';
import { hostsOf, type Testbed } from './testbed.ts';
import { randomOf } from './turns.ts';

export function betweenMachines(testbed: Testbed, faults: Schedule, seed: Seed): Schedule {
  const hosts = hostsOf(testbed);
  // A single server is never ranked, and has no links but those to its clients.
  if (hosts.length < 2) return faults;
  const { instance, clients, seeds } = testbed;
  const hostOf = (node: NodeId) => hosts.find((host) => host.includes(node)) ?? [node];
  const machines = hosts.flatMap((host) => host.slice(0, 1));
  /** A group with the other nodes on the machines of its servers, but for those that are `named`. */
  const withMachines = (group: readonly NodeId[], named: readonly NodeId[]) => [
    ...group,
    ...hosts.flatMap((host) => {
      const server = host.find((node) => named.includes(node) && !clients.includes(node));
      return server && group.includes(server) ? host.filter((node) => !named.includes(node)) : [];
    }),
  ];
  /** A link between the servers of two machines also carries the messages of their other nodes. */
  const widened = (links: LinkList, named: readonly NodeId[] = links.flat()): LinkList =>
    links.flatMap(([from, to]) =>
      hostOf(from).includes(to) || clients.includes(from) || clients.includes(to)
        ? [[from, to] as const]
        : withMachines([from], named).flatMap((one) =>
            withMachines([to], named).map((other) => [one, other] as const),
          ),
    );
  const linksOf = (shape: PartitionShape, order: readonly NodeId[]) =>
    widened(linksOfShape(instance, shape, order), order);
  const random = randomOf(seed, 'shape');
  let shapes = 0;
  const cut = (fault: PartitionFault | HoldFault): Schedule => {
    const { shape, nodes, groups, links = [], ...rest } = fault;
    if (groups) return [{ ...rest, groups: groups.map((one) => withMachines(one, groups.flat())) }];
    if (shape === undefined) return [{ ...rest, links: widened(links) }];
    if (nodes) return [{ ...rest, links: linksOf(shape, nodes) }];
    if (shape === 'primaries') return [{ machines: hosts, ...fault }];
    // A few runs that each draw a machine can all miss that of the clients. So runs and repetitions take turns in the
    // first role, and draw the others.
    const { length } = machines;
    const first = seeds.includes(seed)
      ? seeds.indexOf(seed) + shapes++
      : Math.floor(length * random());
    const { everyMs = 0, times = 1 } = fault.repeat ?? {};
    return Array.from({ length: Math.min(length, times) }, (_, at) => {
      const turn = (first + at) % length;
      const others = shuffled(machines.toSpliced(turn, 1), random);
      return {
        ...rest,
        links: linksOf(shape, [machines[turn] as NodeId, ...others]),
        ...(fault.repeat && {
          atMs: (fault.atMs ?? 0) + at * everyMs,
          repeat: { everyMs: length * everyMs, times: Math.ceil((times - at) / length) },
        }),
      };
    });
  };
  return faults.flatMap((fault): Fault | Schedule => {
    switch (fault.fault) {
      case 'delay':
      case 'loss':
      case 'duplication':
      case 'packet-loss':
        return { ...fault, links: fault.links ? widened(fault.links) : linksBetween(hosts) };
      case 'partition':
      case 'hold':
        return cut(fault);
      default:
        return fault;
    }
  });
}
