/** Lays the nodes out on a ring, so that the nodes of a site, and those on one side of a partition, are neighbours. */
import type { Links, NodePanel } from '../../cluster/protocol.ts';
import { convexHull, interpolate, nodeHeight, type Point, type Segment } from './geometry.ts';
import { starOf } from './star.ts';

export interface Ring {
  /** The area that the drawing covers. The centre of the ring is the origin. */
  readonly bounds: Point & { readonly width: number; readonly height: number };
  readonly nodeWidth: number;
  readonly positions: ReadonlyMap<string, Point>;
  /** One outline for the nodes of a site on each side. Empty unless some site has several nodes. */
  readonly sites: readonly {
    readonly name: string;
    readonly label: Point;
    readonly outline: readonly Point[];
  }[];
  /** Lines from the centre that separate the sides. Empty unless the cut links are exactly a partition. */
  readonly walls: readonly Segment[];
}

type RingNode = Pick<NodePanel, 'id' | 'site'>;

interface Seat extends RingNode {
  readonly side: number;
}

/** The height of a node with its badge above and its cells below. */
const fullHeight = nodeHeight + 22;
const siteLabelHeight = 14;
const margin = 14;
const maxScale = 40;

/**
 * Without sites, up to six nodes fit the width of a phone at full size. If the used `links` form a star, its hub is in
 * the middle, unless sites or a partition group the nodes.
 */
export function ringOf(nodes: readonly RingNode[], cuts: Links, links: Links = []): Ring {
  const longest = Math.max(...nodes.map(({ id }) => id.length));
  const nodeWidth = Math.min(132, Math.max(100, longest * 8.5 + 14));
  const seats = seatsOf(nodes, cuts);
  const ids = seats.map(({ id }) => id);
  const isGrouped = seats.some(({ site, side }) => site !== '' || side !== 0);
  const star = isGrouped ? undefined : starOf(ids, links, nodeWidth);
  if (star !== undefined) {
    const bounds = boundsOf([...star.values()].flatMap((point) => cornersOf(point, nodeWidth)));
    return { bounds, nodeWidth, positions: star, sites: [], walls: [] };
  }
  const { angles, wallAngles } = anglesOf(seats);
  for (let scale = 1; ; scale *= 1.04) {
    const pointAt = (angle: number, beyond = 0): Point => ({
      x: (140 * scale + beyond) * Math.cos(angle),
      y: (128 * scale + beyond) * Math.sin(angle),
    });
    const points = angles.map((angle) => pointAt(angle));
    const walls = wallAngles.map((angle): Segment => [{ x: 0, y: 0 }, pointAt(angle, 24)]);
    if (scale < maxScale && isCrowded(seats, points, walls, nodeWidth)) continue;
    const positions = new Map(seats.map(({ id }, index) => [id, points[index] as Point]));
    const sites = sitesOf(seats, positions, nodeWidth);
    const corners = points.flatMap((point) => cornersOf(point, nodeWidth));
    const bounds = boundsOf([
      ...corners,
      ...walls.flat(),
      ...sites.flatMap(({ outline }) => outline),
    ]);
    return { bounds, nodeWidth, positions, sites, walls };
  }
}

/** The nodes in the order of their sites. Sites with a single node each are no grouping. */
export function bySite(nodes: readonly RingNode[]): readonly RingNode[] {
  const sites = nodes.map(({ site }) => site);
  if (sites.every((site, index) => site === '' || sites.indexOf(site) === index))
    return nodes.map(({ id }) => ({ id, site: '' }));
  return nodes.toSorted((a, b) => sites.indexOf(a.site) - sites.indexOf(b.site));
}

/** The order around the ring. A partition changes it only if a side would otherwise be scattered. */
function seatsOf(nodes: readonly RingNode[], cuts: Links): readonly Seat[] {
  const cutLinks = new Set(cuts.map((link) => link.join(' ')));
  const isCut = (a: RingNode, b: RingNode): boolean => cutLinks.has(`${a.id} ${b.id}`);
  const ordered = bySite(nodes);
  const seats = ordered.map(
    ({ id, site }): Seat => ({
      id,
      site,
      side: ordered.findIndex((other) => !isCut({ id, site }, other)),
    }),
  );
  if (!seats.every((a) => seats.every((b) => isCut(a, b) === (a.side !== b.side))))
    return seats.map((seat) => ({ ...seat, side: 0 }));
  const borders = seats.filter(({ side }, index) => side !== seats.at(index - 1)?.side);
  const isScattered = borders.length > new Set(seats.map(({ side }) => side)).size;
  return isScattered ? seats.toSorted((a, b) => a.side - b.side) : seats;
}

/** Leaves a gap between sites and between sides. The first site is at the top. */
function anglesOf(seats: readonly Seat[]) {
  let total = 0;
  const borders: number[] = [];
  const offsets = seats.map(({ site, side }, index) => {
    const next = seats[(index + 1) % seats.length] as Seat;
    const [offset, gap] = [total, isTogether(next, { site, side }) ? 1 : 1.35];
    if (side !== next.side) borders.push(offset + gap / 2);
    total += gap;
    return offset;
  });
  const [first] = seats;
  const firstSize = first?.site ? seats.findIndex((seat) => !isTogether(seat, first)) : 1;
  const start = seats.length === 2 ? Math.PI : -Math.PI / 2;
  const angleOf = (offset: number): number =>
    start + (2 * Math.PI * (offset - (Math.max(1, firstSize) - 1) / 2)) / total;
  return { angles: offsets.map(angleOf), wallAngles: borders.map(angleOf) };
}

const isTogether = (a: Seat, b: Omit<Seat, 'id'>): boolean =>
  a.site === b.site && a.side === b.side;

/** Whether two nodes are too close, or a wall touches a node. */
function isCrowded(
  seats: readonly Seat[],
  points: readonly Point[],
  walls: readonly Segment[],
  nodeWidth: number,
): boolean {
  const isWithin = (a: Point, b: Point, x: number, y: number): boolean =>
    Math.abs(a.x - b.x) < x && Math.abs(a.y - b.y) < y;
  const wallPoints = walls.flatMap(([a, b]) =>
    Array.from({ length: 60 }, (_, index) => interpolate(a, b, (index + 1) / 60)),
  );
  return seats.some((seat, index) => {
    const point = points[index] as Point;
    const padding = seat.site === '' ? 4 : 14;
    if (
      wallPoints.some((wall) =>
        isWithin(wall, point, nodeWidth / 2 + padding, fullHeight / 2 + padding),
      )
    )
      return true;
    return seats.slice(0, index).some((other, otherIndex) => {
      const gap = isTogether(seat, other) || seat.site + other.site === '' ? 10 : 32;
      return isWithin(point, points[otherIndex] as Point, nodeWidth + gap, fullHeight + gap);
    });
  });
}

function sitesOf(
  seats: readonly Seat[],
  positions: Ring['positions'],
  nodeWidth: number,
): Ring['sites'] {
  const firstSeats = seats.filter(
    (seat, index) =>
      seat.site !== '' && seats.findIndex((other) => isTogether(seat, other)) === index,
  );
  return firstSeats.map((first) => {
    const points = seats
      .filter((seat) => isTogether(seat, first))
      .map(({ id }) => positions.get(id) as Point);
    const highest = points.reduce((a, b) => (b.y < a.y - 1 ? b : a));
    const label = { x: highest.x - nodeWidth / 2 + 2, y: highest.y - nodeHeight / 2 - 7 };
    const labelled = [...points, { x: highest.x, y: highest.y - siteLabelHeight / 2 }];
    return {
      name: first.site,
      label,
      outline: convexHull(labelled.flatMap((point) => cornersOf(point, nodeWidth))),
    };
  });
}

const cornersOf = ({ x, y }: Point, nodeWidth: number): readonly Point[] =>
  [-1, 1].flatMap((across) =>
    [-1, 1].map((down) => ({
      x: x + (across * nodeWidth) / 2,
      y: y + (down * (fullHeight - 8)) / 2,
    })),
  );

function boundsOf(points: readonly Point[]): Ring['bounds'] {
  const halfWidth = Math.max(190, ...points.map(({ x }) => Math.abs(x))) + margin / 2;
  const top = Math.min(-50, ...points.map(({ y }) => y)) - margin;
  const bottom = Math.max(50, ...points.map(({ y }) => y)) + margin;
  return { x: -halfWidth, y: top, width: 2 * halfWidth, height: bottom - top };
}
