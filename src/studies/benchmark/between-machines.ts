/** A client shares the machine of a server, so an added fault of the network acts between machines, unless it names clients or links. */
import { shuffled } from '../../model/data/random-choice.ts';
import type { NodeId } from '../../model/machine/effects.ts';
import type { Fault, HoldFault, PartitionFault, Schedule } from '../../model/situation/faults.ts';
import { linksOfShape } from '../../simulator/faults/partitions.ts';
import type { Seed } from '../../simulator/kernel/random.ts';
import { linksBetween } from '../protocols/sample-requests.ts';
import { hostsOf, type Testbed } from './testbed.ts';
import { randomOf } from './turns.ts';

/** The `nodes` of a preset's shape are only an order, which aims it at a request. */
export function betweenMachines(
  testbed: Testbed,
  faults: Schedule,
  seed: Seed,
  isPreset: boolean,
): Schedule {
  const hosts = hostsOf(testbed);
  // A single server is never ranked, and has no links but those to its clients.
  if (hosts.length < 2) return faults;
  const { instance, clients, leader, seeds, deployment } = testbed;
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
  const cut = (fault: PartitionFault | HoldFault, index: number): Fault => {
    const { shape, nodes, groups, ...rest } = fault;
    if (groups) return { ...rest, groups: groups.map((one) => withMachines(one, groups.flat())) };
    if (shape === undefined || (nodes && !isPreset)) return fault;
    // After another fault, only the run knows which node leads.
    const isFirst = faults.length === 1 && !fault.repeat && deployment.lossPercent === 0;
    if (shape === 'primaries')
      return leader && isFirst ? { ...rest, groups: [hostOf(leader)] } : fault;
    // A few runs that each draw a machine can all miss that of the clients, so they take turns.
    const turn = (seeds.indexOf(seed) + index) % machines.length;
    const order =
      nodes?.filter((node) => machines.includes(node)) ??
      (seeds.includes(seed)
        ? [...machines.slice(turn), ...machines.slice(0, turn)]
        : shuffled(machines, randomOf(seed, `shape ${index}`)));
    const links = linksOfShape(instance, shape, order).flatMap(([from, to]) =>
      hostOf(from).flatMap((one) => hostOf(to).map((other) => [one, other] as const)),
    );
    return { ...rest, links };
  };
  return faults.map((fault, index) => {
    switch (fault.fault) {
      case 'delay':
      case 'loss':
      case 'duplication':
      case 'packet-loss':
        return { ...fault, links: fault.links ?? linksBetween(hosts) };
      case 'partition':
      case 'hold':
        return cut(fault, index);
      default:
        return fault;
    }
  });
}
