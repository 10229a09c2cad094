/** Recognises progress: a system progresses while it reaches something that it has not reached before. */
import { Digest } from '../../model/data/digest.ts';
import { canonical } from '../../model/data/plain-data.ts';
import { type Executed, findProcess, type NodeDefinition } from '../../model/node/node.ts';
import { enabledChoices } from '../../model/relation/choices.ts';
import type { Choose, Decision } from '../../model/relation/decision.ts';
import { envelopeKey, nodeKey } from '../../model/relation/state-key.ts';
import { viewOf } from '../../model/relation/state-view.ts';
import type { Instance } from '../../model/system/instance.ts';
import { toArray } from '../../model/system/long-links.ts';
import { nodeAt, type State } from '../../model/system/state.ts';
import { livenessOf } from './unfinished.ts';

/**
 * By default all data counts: a new state of a node or of the observer, a new message, and the time, for a process that
 * reads its clock. The system's `progress` replaces the data, and so does a process's `liveness` for its node. A new
 * operation and a new state of a declared process always count.
 */
export class Novelty {
  /** The total length of the keys so far, which measures the work of comparing states. */
  comparedLength = 0;
  /** Whether the system or one of its processes says what progress is. */
  readonly isDeclared: boolean;
  readonly #instance: Instance;
  readonly #progressEvents: ReadonlyMap<string, readonly string[]>;
  /** The nodes whose whole state counts. */
  readonly #comparedNodes: readonly NodeDefinition[];
  readonly #clockReaders: ReadonlySet<number>;
  readonly #seen = new Set<string>();
  /** For each alternative of the choices made so far, whether it was ever the one taken. */
  readonly #alternatives = new Map<string, boolean>();
  #hasProgressed = false;

  constructor(instance: Instance) {
    const declarations = livenessOf(instance);
    const hasMeasure = instance.system.progress !== undefined;
    this.#instance = instance;
    this.isDeclared = hasMeasure || declarations.length > 0;
    this.#progressEvents = new Map(
      declarations.map(({ address, progress }) => [address, progress]),
    );
    this.#comparedNodes = instance.nodes.filter(
      ({ processes }) => !hasMeasure && processes.every(({ process }) => !process.liveness),
    );
    this.#clockReaders = new Set(this.#comparedNodes.filter(readsClock).map(({ index }) => index));
  }

  /** Whether some alternative of a choice has not had its chance yet. */
  get hasUntriedChoice(): boolean {
    return [...this.#alternatives.values()].includes(false);
  }

  noteStep(decision: Decision, effects: readonly Executed[], before: State): void {
    if (decision.type === 'choose') this.#noteChoice(decision, before);
    this.#hasProgressed ||=
      decision.type === 'invoke' || effects.some((effect) => this.#isProgress(effect));
  }

  /** Whether the system has progressed since the last call. */
  hasProgressed(state: State): boolean {
    const seenCount = this.#seen.size;
    for (const key of this.#keysOf(state)) {
      const digest = new Digest();
      digest.text(key);
      this.#seen.add(digest.hex());
      this.comparedLength += key.length;
    }
    const hasProgressed = this.#hasProgressed || this.#seen.size > seenCount;
    this.#hasProgressed = false;
    return hasProgressed;
  }

  *#keysOf(state: State): Generator<string> {
    const instance = this.#instance;
    for (const { running } of state.nodes)
      for (const { address, parent, state: process } of running)
        if (parent === undefined) yield `${address} in ${canonical(process.snapshot.value)}`;
    for (const { id, index } of this.#comparedNodes) yield `${id} ${nodeKey(nodeAt(state, index))}`;
    const { progress, name } = instance.system;
    if (progress !== undefined)
      yield canonical(progress(viewOf(instance, state)), `the progress of "${name}"`);
    if (this.isDeclared) return;
    yield canonical(state.observed, 'the state of the observer');
    for (const link of state.flight.flat()) yield* toArray(link).map(envelopeKey);
  }

  #isProgress(effect: Executed): boolean {
    if (effect.type !== 'step') return false;
    if (this.#progressEvents.get(effect.process)?.includes(effect.event.type)) return true;
    const readers = this.#clockReaders;
    return readers.size > 0 && readers.has(this.#instance.placeOf(effect.process).node);
  }

  #noteChoice({ process, event, now }: Choose, before: State): void {
    const { node } = this.#instance.placeOf(process);
    const running = findProcess(nodeAt(before, node), process);
    if (running === undefined) return;
    const { machine, value } = running.state.snapshot;
    // Instances of a family come and go, so they share their alternatives.
    const place = `${running.parent === undefined ? process : machine.id} ${canonical(value)}`;
    for (const choice of enabledChoices(
      this.#instance.nodes[node] as NodeDefinition,
      running,
      now,
    )) {
      const key = `${place} ${canonical(choice.event)}`;
      this.#alternatives.set(key, this.#alternatives.get(key) ?? false);
    }
    this.#alternatives.set(`${place} ${canonical(event)}`, true);
  }
}

export function readsClock({ processes, families }: NodeDefinition): boolean {
  return [...processes, ...families.values()].some(({ process }) => Boolean(process.clock));
}
