/**
 * Message latencies as data: one distribution for all links, measured latencies between regions, and rules for
 * single links.
 */

import type { Distribution } from '../data/distribution.ts';
import { suggestion, UserError } from '../data/errors.ts';
import { validateOptions } from '../data/fields.ts';
import type { NodeId } from '../machine/effects.ts';
import type { RegionTable } from './region-table.ts';
import { awsRegions } from './regions-aws.ts';
import { gcpRegions } from './regions-gcp.ts';

/** Nodes placed in regions. Made by {@link regions}. */
export interface RegionalLatency {
  readonly kind: 'regions';
  readonly places: Readonly<Record<NodeId, string>>;
  /** The region of all nodes that `places` does not name. */
  readonly otherwise?: string;
  readonly scatter: boolean;
}

/** The one-way delay of messages between nodes. */
export type Latency = Distribution | RegionalLatency;

/**
 * A rule for the links from some nodes to others, in that direction. If several rules set the same value for a link,
 * the last one applies.
 */
export interface LinkRule {
  /** Default: from every node. */
  readonly from?: NodeId | readonly NodeId[];
  /** Default: to every node. */
  readonly to?: NodeId | readonly NodeId[];
  /** The one-way latency of these links. Default: that of the run. */
  readonly latency?: Distribution;
  /** Transmission time of a byte: the inverse of the bandwidth. Default 0. */
  readonly msPerByte?: number;
  /**
   * Length of the sender's queue, including the message in transmission. If it is full, a further message is dropped
   * (drop tail). Default: no limit.
   */
  readonly capacity?: number;
  /** Messages arrive in the order of sending. Default: the order of the network. */
  readonly fifo?: boolean;
}

const regionTables: readonly RegionTable[] = [awsRegions, gcpRegions];

/**
 * Places nodes in cloud regions, with measured latencies between them: AWS (19 regions, 2020) or Google Cloud (20
 * regions, 2019), chosen by the names of the regions.
 *
 *     latency: regions({ coordinator: 'eu-west-1', p1: 'us-east-1' }, { otherwise: 'us-east-2' })
 *
 * The measured value is the round trip; each direction is assumed to take half of it. With `scatter` (default) the
 * latency is half the shortest round trip plus a log-normal part, with the measured mean and deviation, and both
 * directions are independent. Without `scatter` it is half the mean. Throws a {@link UserError} for an unknown
 * region, or regions that were not measured together.
 */
export function regions(
  places: Readonly<Record<NodeId, string>>,
  options: {
    /** The region of the nodes that `places` leaves out. Without it, such a node is an error. */
    readonly otherwise?: string;
    /** Whether latencies vary as the measured ones did. Default true. */
    readonly scatter?: boolean;
  } = {},
): RegionalLatency {
  validateOptions('regions', options, { otherwise: true, scatter: true });
  const { otherwise, scatter = true } = options;
  const latency: RegionalLatency = { kind: 'regions', places: { ...places }, scatter };
  const resolved = otherwise === undefined ? latency : { ...latency, otherwise };
  tableOf(resolved);
  return resolved;
}

/** The latency of a link between two nodes. Throws a {@link UserError} for a node without a region. */
export function regionalDistribution(
  latency: RegionalLatency,
  from: NodeId,
  to: NodeId,
): Distribution {
  const { regions, meanMs, minMs, deviationMs } = tableOf(latency);
  const row = regions.indexOf(regionOf(latency, from));
  const column = regions.indexOf(regionOf(latency, to));
  const lookUp = (table: RegionTable['meanMs']): number => table[row]?.[column] ?? 0;
  const oneWayMeanMs = lookUp(meanMs) / 2;
  const offsetMs = lookUp(minMs) / 2;
  const excessMs = oneWayMeanMs - offsetMs;
  if (!latency.scatter || excessMs <= 0) return { kind: 'constant', ms: oneWayMeanMs };
  // Fit a log-normal distribution to the latency above the offset, by the method of moments. The measured variance is
  // the sum over both directions.
  const varianceFactor = 1 + (lookUp(deviationMs) / Math.SQRT2 / excessMs) ** 2;
  return {
    kind: 'logNormal',
    medianMs: excessMs / Math.sqrt(varianceFactor),
    sigma: Math.sqrt(Math.log(varianceFactor)),
    offsetMs,
  };
}

function regionOf({ places, otherwise }: RegionalLatency, node: NodeId): string {
  const regionName = Object.hasOwn(places, node) ? places[node] : otherwise;
  if (regionName === undefined)
    throw new UserError(
      `the latency has no region for node "${node}"; add it, or give all other nodes a region with { otherwise: REGION }`,
      'invalid-option',
    );
  return regionName;
}

/** The latency table (AWS or Google Cloud) that contains all the named regions. */
function tableOf({ places, otherwise }: RegionalLatency): RegionTable {
  const regionNames = [...Object.values(places), ...(otherwise === undefined ? [] : [otherwise])];
  const [first] = regionNames;
  if (first === undefined)
    throw new UserError(
      'the latency has no regions; write regions({ node: REGION })',
      'invalid-option',
    );
  const table = regionTables.find(({ regions }) => regions.includes(first));
  const validRegions = table?.regions ?? regionTables.flatMap(({ regions }) => regions);
  for (const region of regionNames)
    if (!validRegions.includes(region)) {
      const otherTable = regionTables.find(({ regions }) => regions.includes(region));
      if (table !== undefined && otherTable !== undefined)
        throw new UserError(
          `${first} is a region of ${table.provider} and ${region} one of ${otherTable.provider}; there are no measurements between them, so use regions of one provider`,
          'invalid-option',
        );
      throw new UserError(
        `there is no measured region "${region}"${suggestion(region, validRegions)}`,
        'invalid-option',
      );
    }
  if (table === undefined)
    throw new Error(`invariant broken: no latency table has region ${first}`);
  return table;
}
