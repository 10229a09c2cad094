/** The messages and forced writes of a request that are still to come, such as the second phase of a commit. */
import { type Address, type Message, nodeOfAddress } from '../../model/machine/effects.ts';
import type { Executed } from '../../model/node/node.ts';
import type { Decision } from '../../model/relation/decision.ts';
import type { Simulation } from '../../simulator/events/simulation.ts';

/** A token that circulates for ever is no work of the last request. */
const maxSteps = 10;

const keyOf = ({ from, to, message }: { from: Address; to: Address; message: Message }): string =>
  `${from} ${to} ${message.type}`;

export class TrailingWork {
  /** The time of its last step or loss. */
  lastUs = 0;
  /** For each message and each disk, the number of steps between the response and it. */
  readonly #messages = new Map<string, number>();
  readonly #disks = new Map<string, number>();
  readonly #lost = new Set<string>();
  readonly #simulation: Simulation;

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
  }

  clear(): void {
    for (const keys of [this.#messages, this.#disks, this.#lost]) keys.clear();
  }

  /** Before the response, every step counts. After it, those do that follow from one which has. */
  add(decision: Decision, effects: readonly Executed[], isBeforeResponse: boolean): void {
    const cause = this.#causeOf(decision);
    for (const id of this.#disks.keys()) if (!this.#isWriting(id)) this.#disks.delete(id);
    const steps = isBeforeResponse ? 0 : (cause ?? maxSteps) + 1;
    if (steps > maxSteps) return;
    this.lastUs = this.#simulation.now;
    for (const effect of effects) {
      if (effect.type === 'send') this.#messages.set(keyOf(effect.envelope), steps);
      if (effect.type === 'write') this.#disks.set(nodeOfAddress(effect.process), steps);
    }
  }

  #causeOf(decision: Decision): number | undefined {
    if ('node' in decision) return this.#disks.get(decision.node);
    if (decision.type !== 'deliver' && decision.type !== 'drop') return undefined;
    const key = keyOf(decision);
    const steps = this.#messages.get(key);
    if (steps !== undefined && decision.type === 'drop' && decision.cause === 'loss')
      this.#lost.add(key);
    else for (const keys of [this.#messages, this.#lost]) keys.delete(key);
    return steps;
  }

  /** Whether a message was lost, and none of its type has got through on its link since. */
  get awaitsResend(): boolean {
    return this.#lost.size > 0;
  }

  get isUnderWay(): boolean {
    return (
      [...this.#disks.keys()].some((id) => this.#isWriting(id)) ||
      this.#simulation
        .pendingEvents()
        .some((event) => event.kind === 'arrival' && this.#messages.has(keyOf(event.envelope)))
    );
  }

  #isWriting(id: string): boolean {
    const { instance, state } = this.#simulation;
    return Boolean(state.nodes[instance.node(id).index]?.disk.writes.length);
  }
}
