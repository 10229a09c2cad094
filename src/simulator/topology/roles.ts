/** Tells servers from clients: by the declared sites, then by structure, then by what the nodes do, and never by names. */
import type { NodeId } from '../../model/machine/effects.ts';
import type { NodeDefinition } from '../../model/node/node.ts';
import type { Instance } from '../../model/system/instance.ts';
import type { Rehearsal } from '../aiming/rehearsal.ts';

/** Whether the node makes requests from outside the servers. It is then a client, unless it coordinates them. */
export const isCaller = (instance: Instance, node: NodeDefinition): boolean =>
  instance.nodes.some((other) => takesOperations(other) && roleOf(other) === roleOf(node)) &&
  !servesToo(instance, node);

/** A node with operations is a server if it is in a declared site, has the role of most servers, or if all have operations. */
function servesToo({ nodes, system, parameters }: Instance, node: NodeDefinition): boolean {
  if ([system.benchmark?.sites?.(parameters)].flat(2).includes(node.id)) return true;
  const server = byRole(nodes.filter((other) => !takesOperations(other)))[0]?.[0];
  return server === undefined || roleOf(server) === roleOf(node);
}

/** The callers that are no part of the system's own work, unlike a leader, a coordinator or the workflow of a design. */
export function clientsAmong(
  instance: Instance,
  { events, callers }: Pick<Rehearsal, 'events' | 'callers'>,
): readonly NodeId[] {
  const { system } = instance;
  if (system.execution !== undefined) return [...callers];
  if (system.meter !== undefined) return [];
  const messages = events.filter(({ from, node }) => from !== node);
  const isStar = messages.every(({ from, node }) => callers.has(from) || callers.has(node));
  const coordinates = (id: NodeId): boolean =>
    isStar && new Set(messages.filter(({ from }) => from === id).map(({ node }) => node)).size > 1;
  const leads = (id: NodeId): boolean => events.some(({ leaders }) => leaders.includes(id));
  const isServer = (node: NodeDefinition): boolean =>
    takesOperations(node) && servesToo(instance, node);
  return [...callers].filter(
    (id) => !isServer(instance.node(id)) && !leads(id) && !coordinates(id),
  );
}

export const roleOf = ({ processes }: NodeDefinition): string =>
  processes.map(({ process: { machine } }) => `${machine.id} ${machine.events}`).join();

/** Groups nodes that run the same machines, the largest group first. */
export function byRole(nodes: readonly NodeDefinition[]): readonly (readonly NodeDefinition[])[] {
  return [...new Set(nodes.map(roleOf))]
    .map((role) => nodes.filter((node) => roleOf(node) === role))
    .sort((a, b) => b.length - a.length);
}

export const takesOperations = ({ processes }: NodeDefinition): boolean =>
  processes.some(({ process }) => (process.operations?.length ?? 0) > 0);
