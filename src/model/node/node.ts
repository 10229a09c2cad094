/**
 * A node: a host in the network with a disk and a clock, which crashes as a whole. This file defines its processes, its
 * state, and the record of its effects.
 */

import type { EventObject, StateValue } from 'xstate';
import { mergeFields } from '../data/merge-fields.ts';
import { partitionPoint } from '../data/sorted.ts';
import type { Address, Durability, Effect, Message, NodeId, Received } from '../machine/effects.ts';
import type { ProcessState, StepCoverage, Stepper } from '../machine/local-step.ts';
import type { Process } from '../machine/process.ts';
import type { Timer } from '../machine/timers.ts';
import type { Choose } from '../relation/decision.ts';
import type { Demand } from '../situation/demand.ts';
import { type Disk, withoutPendingWrites } from './storage.ts';

/** A process of an instantiated system, with its address and its stepper. */
export interface ProcessDefinition {
  /** The process's address. For a family, each instance has this address followed by `/key`. */
  readonly address: Address;
  /** The name within the node. */
  readonly name: string;
  readonly process: Process;
  readonly stepper: Stepper;
  /** The operations that a generated workload may start at this process. If set, it overrides the declared list. */
  readonly demand?: Demand;
}

export interface NodeDefinition {
  readonly id: NodeId;
  /** The node's index in the instance's `nodes` and in each state's `nodes`. */
  readonly index: number;
  readonly processes: readonly ProcessDefinition[];
  readonly families: ReadonlyMap<string, ProcessDefinition>;
  /** The declared processes that subscribe to marks of this node. Default: none. */
  readonly hearers?: readonly ProcessDefinition[];
  /** The names of its processes and families that a node has too, so that an address can have two readings. */
  readonly sharedNames?: ReadonlySet<string> | undefined;
  /** Resolves the address given to `send` by a process of this node. Throws a UserError if there is none. */
  readonly locate: (to: Address, sender: Address) => ResolvedAddress;
}

/** Whether a process or a family of the node reads its clock, in checks too. */
export const readsClock = ({ processes, families }: NodeDefinition): boolean =>
  [...processes, ...families.values()].some(({ process }) => process.clock === true);

/** A resolved address: the node's index and the full address. */
export interface ResolvedAddress {
  readonly node: number;
  readonly address: Address;
}

/** A running process or instance of a family. */
export interface RunningProcess {
  readonly address: Address;
  readonly state: ProcessState;
  /** For an instance of a family, the process that started it. */
  readonly parent?: Address;
}

/** The effects and events that wait until a forced write of the node is durable. */
export interface BlockedWork {
  readonly effects: readonly { readonly process: Address; readonly effect: Effect }[];
  readonly events: readonly { readonly process: Address; readonly event: EventObject }[];
}

export interface NodeState {
  readonly up: boolean;
  /** The processes in their declared order, then the instances by address; empty when down. */
  readonly running: readonly RunningProcess[];
  /** For each declared process, how many of its operations the environment has started. */
  readonly operations: readonly number[];
  readonly disk: Disk;
  /** Present while a forced write blocks the node. */
  readonly agenda?: BlockedWork;
  /** The inputs that the processes got at the system's start. A restart uses them again. */
  readonly inputs?: Readonly<Record<Address, unknown>>;
  /** The immediate choices that the last step has enabled. Present only where they can depend on that step's clock. */
  readonly immediate?: readonly Choose[];
}

/**
 * Creates a node state. Spreads would give node states many hidden classes, which slows down all code that reads them.
 */
export function nodeState(
  up: boolean,
  running: NodeState['running'],
  operations: NodeState['operations'],
  disk: Disk,
  agenda: NodeState['agenda'],
  inputs: NodeState['inputs'],
): NodeState {
  const node: NodeState =
    agenda === undefined
      ? { up, running, operations, disk }
      : { up, running, operations, disk, agenda };
  return inputs === undefined ? node : mergeFields(node, { inputs });
}

/** The node after a crash, without processes, timers or blocked work. The restart decides which log entries survive. */
export function crashedNode(node: NodeState, disk: Disk = node.disk): NodeState {
  return nodeState(false, [], node.operations, withoutPendingWrites(disk), undefined, node.inputs);
}

/** A message in flight. Envelopes with equal contents are copies of each other. */
export interface Envelope {
  readonly from: Address;
  readonly to: Address;
  readonly message: Message;
}

/** An envelope with the indices of its source and target nodes. */
export interface RoutedEnvelope extends Envelope {
  readonly source: number;
  readonly target: number;
}

/** One entry in the ordered log of what a node did in a step. Schedulers, digests and reports consume these entries. */
export type Executed =
  | {
      readonly type: 'step';
      readonly process: Address;
      readonly event: EventObject;
      /** The machine's state value before and after the step; `before` is undefined when the process starts. */
      readonly before: StateValue | undefined;
      readonly after: StateValue;
      /** Transitions and states of the step, if coverage is measured; see {@link withCoverage}. */
      readonly passed?: StepCoverage;
    }
  | { readonly type: 'arm'; readonly process: Address; readonly timer: Timer }
  | { readonly type: 'cancel'; readonly process: Address; readonly timer: string }
  | { readonly type: 'send'; readonly envelope: RoutedEnvelope }
  | {
      readonly type: 'local';
      readonly from: Address;
      readonly to: Address;
      readonly message: Message;
    }
  | {
      readonly type: 'write';
      readonly process: Address;
      readonly record: unknown;
      readonly durability: Durability;
    }
  | { readonly type: 'replace'; readonly process: Address; readonly records: readonly unknown[] }
  /** The disk has acknowledged a write. If `lies` is set, the record was not actually persisted. */
  | { readonly type: 'durable'; readonly process: Address; readonly lies?: true }
  /** A write has failed. If `stops` is set, the write had no failure event, so the node stops. */
  | { readonly type: 'failed'; readonly process: Address; readonly stops?: true }
  | {
      readonly type: 'mark';
      readonly process: Address;
      readonly name: string;
      readonly data?: unknown;
    }
  | { readonly type: 'start'; readonly process: Address }
  | { readonly type: 'stop'; readonly process: Address };

/** The event that a machine of the node gets from an envelope. */
export function eventOf(receiver: NodeDefinition, { from, message }: Envelope): EventObject {
  const isShadowed =
    receiver.sharedNames?.has(from) &&
    receiver.processes.some(({ process }) => process.qualifiesSenders) &&
    receiver.locate(from, from).address !== from;
  const event: Received<Message> = mergeFields(message, { from: isShadowed ? `${from}/` : from });
  return event;
}

/** The running process of that address, or undefined. */
export function findProcess(
  node: Pick<NodeState, 'running'>,
  address: Address,
): RunningProcess | undefined {
  const at = indexOfProcess(node.running, address);
  return at < 0 ? undefined : node.running[at];
}

/** -1 if it is not running. Many instances are found by binary search. */
export function indexOfProcess(running: NodeState['running'], address: Address): number {
  for (let at = 0; at < running.length; at++) {
    const process = running[at] as RunningProcess;
    if (process.address === address) return at;
    if (running.length >= 32 && process.parent !== undefined) {
      const place = placeOfInstance(running, address);
      return running[place]?.address === address ? place : -1;
    }
  }
  return -1;
}

/** Where the instance is, or would be inserted. */
export const placeOfInstance = (running: NodeState['running'], address: Address): number =>
  partitionPoint(running, (other) => other.parent === undefined || other.address < address);

/** The definition of the process at this address: a declared process, or an instance's family. */
export function definitionOf(node: NodeDefinition, address: Address): ProcessDefinition {
  for (const definition of node.processes) if (definition.address === address) return definition;
  for (const family of node.families.values())
    if (address.startsWith(family.address) && address[family.address.length] === '/') return family;
  throw new Error(`invariant broken: node ${node.id} has no process ${address}`);
}

/** Whether the node is blocked: it handles nothing until a forced write is durable. */
export function isNodeBlocked(node: NodeState): boolean {
  return node.agenda !== undefined;
}
