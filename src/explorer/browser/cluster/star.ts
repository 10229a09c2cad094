/** Lays the nodes out around a hub, such as a central orchestrator: its callers above it, and the others below. */
import type { Links } from '../../cluster/protocol.ts';
import type { Point } from './geometry.ts';

const rowDistance = 124;
const gap = 14;
/** As many nodes as fit side by side on a phone. */
const nodesPerRow = 3;
const maxNodes = 11;

/** The positions, with the hub at the origin; undefined unless one node is at an end of every link. */
export function starOf(
  ids: readonly string[],
  links: Links,
  nodeWidth: number,
): ReadonlyMap<string, Point> | undefined {
  const hub = ids.find((id) => links.every((link) => link.includes(id)));
  if (hub === undefined || links.length < 3 || ids.length > maxNodes) return undefined;
  const others = ids.filter((id) => id !== hub);
  // A leader is the hub of its replicas only for a while.
  if (others.some((id) => roleOf(id) === roleOf(hub))) return undefined;
  const callers = others.filter((id) => links.some(([from]) => from === id));
  const ordered = [...callers, ...others.filter((id) => !callers.includes(id))];
  const capacity = Math.max(nodesPerRow, Math.ceil(others.length / 2));
  const above = Math.min(capacity, Math.max(callers.length, others.length - capacity));
  const row = (members: readonly string[], y: number) =>
    members.map((id, index): [string, Point] => [
      id,
      { x: (index - (members.length - 1) / 2) * (nodeWidth + gap), y },
    ]);
  return new Map([
    [hub, { x: 0, y: 0 }],
    ...row(ordered.slice(0, above), -rowDistance),
    ...row(ordered.slice(above), rowDistance),
  ]);
}

const roleOf = (id: string): string => id.replace(/\d+$/, '');
