/** Tracks the faults that are currently active, and their combined effect on each node and link. */
import type { Distribution } from '../../model/data/distribution.ts';
import type { NodeId } from '../../model/machine/effects.ts';
import type {
  LastingFault,
  LinkList,
  PacketLossFault,
  ProcessFault,
} from '../../model/situation/faults.ts';
import type { Instance } from '../../model/system/instance.ts';
import { InertFaults } from './inert-faults.ts';

/** One occurrence of a fault. A fault that repeats has several. */
export interface Occurrence<T = LastingFault> {
  readonly fault: T;
}

/** The combined effect of a node's active faults. */
class MutableNodeFaults {
  paused = false;
  /** Slowdown factors: one for all work of the node, and an additional one for its forced writes. */
  slowness = 1;
  diskSlowness = 1;
  handlingMs = 0;
  rate = 1;
  offsetMs = 0;
  /** The probabilities that a forced write fails, or is acknowledged without being persisted. */
  failedWrite = 0;
  lostForce = 0;
  unreadable = false;
  /** The probability that a call fails. */
  errorRate = 0;
}
export type NodeFaults = Readonly<MutableNodeFaults>;

// V8 deoptimizes the code that reads a field when that field first holds a fraction. Trigger this once at load time,
// before any code is optimized.
Object.assign(new MutableNodeFaults(), {
  slowness: 0.5,
  diskSlowness: 0.5,
  handlingMs: 0.5,
  rate: 0.5,
  offsetMs: 0.5,
  failedWrite: 0.5,
  lostForce: 0.5,
  errorRate: 0.5,
});

const noFaults: NodeFaults = new MutableNodeFaults();

/** The combined effect of a link's active faults. */
interface MutableLinkFaults {
  cut: boolean;
  held: boolean;
  loss: number;
  duplication: number;
  readonly delays: Distribution[];
  readonly packetLosses: PacketLossFault[];
}
export type LinkFaults = Readonly<MutableLinkFaults>;

/** Is told when a fault begins or ends. */
export type FaultReporter = (fault: LastingFault | ProcessFault, isActive: boolean) => void;

export class ActiveFaults {
  readonly report: FaultReporter;
  readonly inert: InertFaults;
  readonly #instance: Instance;
  readonly #active = new Map<Occurrence, LinkList | undefined>();
  /** The faults of each link, at index source * nodes + target. */
  readonly #links = new Map<number, MutableLinkFaults>();
  readonly #nodes: NodeFaults[];

  constructor(instance: Instance, report: FaultReporter) {
    this.report = report;
    this.inert = new InertFaults(instance);
    this.#instance = instance;
    this.#nodes = Array.from(instance.nodes, () => noFaults);
  }

  /** Activates a fault on `links`; undefined means all links. */
  begin(occurrence: Occurrence, links: LinkList | undefined): void {
    this.#active.set(occurrence, links);
    this.inert.watch(occurrence.fault, links);
    this.report(occurrence.fault, true);
    this.#combine(occurrence);
  }

  /** Deactivates a fault, and returns the links that it affected. */
  end(occurrence: Occurrence): LinkList {
    const links = this.#active.get(occurrence) ?? [];
    if (this.#active.delete(occurrence)) this.report(occurrence.fault, false);
    this.inert.unwatch(occurrence.fault);
    this.#combine(occurrence);
    return links;
  }

  /** A crash ends process-level faults such as pauses: the restarted processes are not affected. */
  endWithProcesses(node: NodeId): void {
    for (const occurrence of this.all()) {
      const { fault } = occurrence;
      const isProcessFault =
        fault.fault === 'pause' || (fault.fault === 'slow' && fault.untilCrash === true);
      if (isProcessFault && fault.node === node) this.end(occurrence);
    }
  }

  isActive(occurrence: Occurrence): boolean {
    return this.#active.has(occurrence);
  }

  all(): readonly Occurrence[] {
    return [...this.#active.keys()];
  }

  /** Ends a fault on some of its links, which are returned. It stays active on the others. */
  endOn(occurrence: Occurrence, isEnded: (from: NodeId, to: NodeId) => boolean): LinkList {
    const links = this.#active.get(occurrence) ?? [];
    this.#active.set(
      occurrence,
      links.filter(([from, to]) => !isEnded(from, to)),
    );
    this.#combine(occurrence);
    return links.filter(([from, to]) => isEnded(from, to));
  }

  isCut(from: NodeId, to: NodeId): boolean {
    const { node } = this.#instance;
    return this.link(node(from).index, node(to).index)?.cut === true;
  }

  /** The active faults of a link, if any. */
  link(source: number, target: number): LinkFaults | undefined {
    if (this.#links.size === 0) return undefined;
    return this.#links.get(source * this.#nodes.length + target);
  }

  node(id: NodeId): NodeFaults {
    return this.at(this.#instance.node(id).index);
  }

  /** The faults of the node with this index. */
  at(index: number): NodeFaults {
    return this.#nodes[index] as NodeFaults;
  }

  /**
   * Recomputes the combined effect after a fault has changed: on its node for a node fault, and on all links for a link
   * fault.
   */
  #combine({ fault }: Occurrence): void {
    if ('node' in fault) this.#combineNodeFaults(fault.node);
    else this.#combineLinkFaults();
  }

  #combineNodeFaults(id: NodeId): void {
    const combined = new MutableNodeFaults();
    for (const { fault } of this.#active.keys())
      if ('node' in fault && fault.node === id) addToNode(combined, fault);
    this.#nodes[this.#instance.node(id).index] = combined;
  }

  #combineLinkFaults(): void {
    this.#links.clear();
    for (const [{ fault }, links] of this.#active) {
      if ('node' in fault) continue;
      if (links !== undefined) for (const link of links) addToLink(this.#linkOf(link), fault);
      else
        for (let index = 0; index < this.#nodes.length ** 2; index++)
          addToLink(this.#faultsAt(index), fault);
    }
  }

  #linkOf([from, to]: LinkList[number]): MutableLinkFaults {
    const { nodes, node } = this.#instance;
    return this.#faultsAt(node(from).index * nodes.length + node(to).index);
  }

  #faultsAt(index: number): MutableLinkFaults {
    let faults = this.#links.get(index);
    if (faults === undefined) {
      faults = { cut: false, held: false, loss: 0, duplication: 0, delays: [], packetLosses: [] };
      this.#links.set(index, faults);
    }
    return faults;
  }
}

function addToLink(link: MutableLinkFaults, fault: LastingFault): void {
  switch (fault.fault) {
    case 'partition':
      link.cut = true;
      return;
    case 'hold':
      link.held = true;
      return;
    case 'delay':
      link.delays.push(fault.by);
      return;
    case 'packet-loss':
      link.packetLosses.push(fault);
      return;
    case 'loss':
    case 'duplication':
      link[fault.fault] = probabilityOfEither(link[fault.fault], fault.probability);
  }
}

/** The probability that at least one of two independent events happens. */
function probabilityOfEither(p: number, q: number): number {
  return p + (q - p * q);
}

function addToNode(node: MutableNodeFaults, fault: LastingFault): void {
  switch (fault.fault) {
    case 'pause':
      node.paused = true;
      return;
    case 'slow':
      node.slowness *= fault.factor ?? 1;
      node.handlingMs += fault.handlingMs ?? 0;
      return;
    case 'slow-disk':
      node.diskSlowness *= fault.factor;
      return;
    case 'clock-drift':
      node.rate *= fault.rate;
      return;
    case 'clock-offset':
      node.offsetMs += fault.byMs;
      return;
    case 'lost-force':
      node.lostForce = probabilityOfEither(node.lostForce, fault.probability ?? 1);
      return;
    case 'failed-write':
      node.failedWrite = probabilityOfEither(node.failedWrite, fault.probability ?? 1);
      return;
    case 'error':
      node.errorRate = probabilityOfEither(node.errorRate, fault.probability);
      return;
    case 'read-error':
      node.unreadable = true;
  }
}
