/**
 * Caches the steps of nodes across runs. A step depends only on the node's state and the decision, and short runs
 * repeat the same steps: a thousand runs of two-phase commit take a few hundred different ones.
 *
 * The cache never changes a run. Two node states count as equal only if no machine can distinguish them, even by key
 * order, the sign of zero or object identity.
 */
import type { AnyStateNode } from 'xstate';
import { DataNumbers, hasIdentity } from '../model/data/data-numbers.ts';
import { difference, textOf } from '../model/data/differences.ts';
import { sharedPlaces } from '../model/data/sharing.ts';
import { ThrownInState } from '../model/data/thrown.ts';
import { beyondValue } from '../model/machine/active-states.ts';
import { comparedObjects } from '../model/machine/local-step.ts';
import { twoResults } from '../model/machine/repeated-step.ts';
import type { NodeState, Running } from '../model/node/node.ts';
import type { NodeRun } from '../model/node/node-run.ts';
import { type ActingDecision, describeDecision } from '../model/relation/decision.ts';
import { nodeStep } from '../model/relation/node-step.ts';
import { historyOf } from '../model/relation/state-key.ts';

/** A cached node state with its outgoing steps, by decision. */
interface CachedState {
  readonly node: NodeState;
  readonly steps: Map<string, CachedStep>;
}

interface CachedStep {
  readonly run: NodeRun;
  times: number;
}

/**
 * Interning a state costs time, and only cache hits save any. The cache may spend what it has saved, plus this
 * initial credit: in a long run with a growing log, every state is new.
 */
const firstCredit = 500;
const maxCredit = 2000;
/** The size of a state that costs as much to intern as one step costs to compute. */
const sizeOfStep = 100;
/** The cache is cleared when it has interned this many objects. */
const maxInterned = 300_000;

const recent: StepCache[] = [];
const maxRecent = 4;

export class StepCache {
  #numbers = new DataNumbers();
  #places = new WeakMap<NodeState, CachedState>();
  #byText = new Map<string, CachedState>();
  #credit = firstCredit;

  /** {@link nodeStep}, with caching. */
  readonly step: typeof nodeStep = (instance, index, before, decision) => {
    if (this.#numbers.size > maxInterned) this.forget();
    const place = this.#placeOf(index, before);
    const name = place === undefined ? undefined : this.#nameOf(decision);
    if (place === undefined || name === undefined)
      return nodeStep(instance, index, before, decision);
    const known = place.steps.get(name);
    if (known !== undefined) {
      if (this.#credit < maxCredit) this.#credit++;
      const times = ++known.times;
      // Recomputes some cached steps to detect impure machines, as repeated-step.ts does.
      if ((times & (times - 1)) === 0)
        assertSameStep(decision, known.run, nodeStep(instance, index, before, decision));
      return known.run;
    }
    const run = nodeStep(instance, index, before, decision);
    const next = this.#placeOf(index, run.node);
    const taken = next === undefined ? run : { ...run, node: next.node };
    place.steps.set(name, { run: taken, times: 1 });
    return taken;
  };

  /** Call this at the start of each run. Only the most recently used caches are kept. */
  begin(): this {
    if (recent[0] === this) return this;
    const place = recent.indexOf(this);
    if (place >= 0) recent.splice(place, 1);
    recent.unshift(this);
    if (recent.length > maxRecent) recent.pop()?.forget();
    return this;
  }

  forget(): void {
    this.#numbers = new DataNumbers();
    this.#places = new WeakMap();
    this.#byText = new Map();
  }

  #placeOf(index: number, node: NodeState): CachedState | undefined {
    const known = this.#places.get(node);
    if (known !== undefined || this.#credit <= 0) return known;
    const text = this.#textOf(index, node);
    if (text === undefined) return undefined;
    let place = this.#byText.get(text);
    if (place === undefined) {
      place = { node, steps: new Map() };
      this.#byText.set(text, place);
    }
    this.#places.set(node, place);
    return place;
  }

  /** The cache key of a node state. Undefined if a context holds a value that cannot be compared, such as a Map. */
  #textOf(index: number, node: NodeState): string | undefined {
    const { up, running, operations, disk, agenda, inputs } = node;
    const numbers = this.#numbers;
    let isWhole = true;
    let size = 0;
    const textOf = (data: unknown): string => {
      if (!hasIdentity(data)) return typeof data === 'string' ? JSON.stringify(data) : `${data}`;
      const number = numbers.of(data);
      isWhole &&= numbers.isWhole(number);
      size += numbers.sizeOf(number);
      return `#${number}`;
    };
    let text = `${index} ${up} ${operations.join()} ${textOf(disk)} ${textOf(agenda)} ${textOf(inputs)}`;
    for (const { address, parent, state } of running) {
      const { value, context, status, output, _nodes: nodes } = state.snapshot;
      text += `\n${address} ${parent} ${textOf(value)} ${textOf(context)} ${status} ${textOf(output)}`;
      for (const timer of state.timers) text += ` ${textOf(timer)}`;
      // Includes the entry order of parallel states, where it matters, and the history states.
      text += `${beyondValue(nodes as readonly AnyStateNode[])}${historyOf(state.snapshot)}`;
    }
    this.#credit -= 1 + size / sizeOfStep;
    return isWhole ? text + sharedPlaces(running.map(comparedIn)) : undefined;
  }

  /** Undefined for decisions that rarely repeat: those with a crash within the step, or with a clock reading. */
  #nameOf(decision: ActingDecision): string | undefined {
    if (decision.crashAfter !== undefined || decision.now !== undefined) return undefined;
    switch (decision.type) {
      case 'deliver':
        return this.#named(`${decision.from}>${decision.to}`, decision.message);
      case 'choose':
        return this.#named(`choose ${decision.process}`, decision.event);
      case 'invoke':
        return this.#named(`invoke ${decision.process}`, decision.operation);
      case 'fire':
        return `fire ${decision.process} ${decision.timer}`;
      case 'restart':
        return `restart ${decision.tail}`;
      default:
        return decision.type;
    }
  }

  #named(what: string, data: object): string | undefined {
    const number = this.#numbers.of(data);
    return this.#numbers.isWhole(number) ? `${what} ${number}` : undefined;
  }
}

const comparedIn = ({ state }: Running) => comparedObjects(state);

function assertSameStep(decision: ActingDecision, known: NodeRun, again: NodeRun): void {
  const contexts = ({ node }: NodeRun) => node.running.map(({ state }) => state.snapshot.context);
  const differs =
    difference('context', textOf(contexts(known)), textOf(contexts(again))) ??
    difference('effects', textOf(known.effects), textOf(again.effects));
  if (differs !== undefined)
    throw new ThrownInState(`${describeDecision(decision)}: ${twoResults(differs).message}`);
}
