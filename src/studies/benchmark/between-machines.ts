/** A client shares the machine of a server, so a fault of the network that names no nodes acts only between machines. */
import { shuffled } from '../../model/data/random-choice.ts';
import type { NodeId } from '../../model/machine/effects.ts';
import type { Fault } from '../../model/situation/faults.ts';
import { linksOfShape } from '../../simulator/faults/partitions.ts';
import type { Seed } from '../../simulator/kernel/random.ts';
import { linksBetween } from '../protocols/sample-requests.ts';
import { hostsOf, type Testbed } from './testbed.ts';
import { randomOf } from './turns.ts';

/** The `nodes` of a preset's shape are only an order, which aims it at a request. */
export function betweenMachines(
  testbed: Testbed,
  fault: Fault,
  seed: Seed,
  isPreset: boolean,
): Fault {
  const hosts = hostsOf(testbed);
  // A single server is never ranked, and has no links but those to its clients.
  if (hosts.length < 2) return fault;
  switch (fault.fault) {
    case 'delay':
    case 'loss':
    case 'duplication':
    case 'packet-loss':
      return { ...fault, links: fault.links ?? linksBetween(hosts) };
    case 'partition':
    case 'hold': {
      const { shape, nodes, ...rest } = fault;
      if (shape === undefined || shape === 'primaries' || (nodes && !isPreset)) return fault;
      const hostOf = (node: NodeId) => hosts.find((host) => host.includes(node)) ?? [];
      const firstNodes = hosts.flatMap((host) => host.slice(0, 1));
      const order =
        nodes?.filter((node) => firstNodes.includes(node)) ??
        shuffled(firstNodes, randomOf(seed, `${shape} at ${fault.atMs}`));
      const links = linksOfShape(testbed.instance, shape, order).flatMap(([from, to]) =>
        hostOf(from).flatMap((one) => hostOf(to).map((other) => [one, other] as const)),
      );
      return { ...rest, links };
    }
    default:
      return fault;
  }
}
