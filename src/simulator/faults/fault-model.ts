/**
 * The fault model of a system: the faults that the system claims to tolerate. Random schedules contain other faults
 * only if the user requests them by name.
 */
import type { NodeId } from '../../model/machine/effects.ts';
import type { Fault } from '../../model/situation/faults.ts';
import type { Instance } from '../../model/system/instance.ts';
import { catalogue, type Prerequisite } from './catalogue.ts';

export interface FaultModel {
  /** Whether the system declares tolerance of this kind of fault. */
  readonly tolerates: (kind: Fault['fault']) => boolean;
  /** The nodes that a fault of this kind may affect. */
  readonly nodesFor: (kind: Fault['fault']) => readonly NodeId[];
  /** The nodes whose processes all define crash recovery. */
  readonly recovering: readonly NodeId[];
  /** Whether disks may be lost. */
  readonly losesDisks: boolean;
}

export function faultModelOf({ network, nodes, timing, system }: Instance): FaultModel {
  const ids = nodes.map(({ id }) => id);
  const recovering = nodes
    .filter(({ processes }) => processes.every(({ process }) => process.recover !== undefined))
    .map(({ id }) => id);
  const { failedWrites = 0, lostForces = 0, diskLosses = 0 } = system.scope ?? {};
  const declares: Readonly<Record<Prerequisite, boolean>> = {
    nothing: true,
    'a request': false,
    'asynchronous timing': timing === 'asynchronous',
    loss: network.loss,
    duplication: network.duplication,
    recovery: recovering.length > 0,
    'failed writes': failedWrites > 0 && recovering.length > 0,
    'lost forces': lostForces > 0,
    'real services': system.execution !== undefined,
  };
  return {
    tolerates: (kind) => {
      const { needs, fields } = catalogue[kind];
      return declares[needs] && (!('groups' in fields) || nodes.length > 1);
    },
    nodesFor: (kind) =>
      ['recovery', 'failed writes'].includes(catalogue[kind].needs) ? recovering : ids,
    recovering,
    losesDisks: diskLosses > 0 && recovering.length > 0,
  };
}
