/** The messages and forced writes of a request that are still to come, such as the second phase of a commit. */
import { type Address, type Message, nodeOfAddress } from '../../model/machine/effects.ts';
import type { Executed } from '../../model/node/node.ts';
import type { Decision } from '../../model/relation/decision.ts';
import type { Simulation } from '../../simulator/events/simulation.ts';

type Sent = { readonly from: Address; readonly to: Address; readonly message: Message };

/** A token that circulates for ever is no work of the last request. */
const maxSteps = 10;

const keyOf = ({ from, to, message }: Sent): string => `${from} ${to} ${message.type}`;

export class TrailingWork {
  hasLoss = false;
  /** For each message in flight and each disk that writes, the number of steps between the response and it. */
  readonly #messages = new Map<string, number[]>();
  readonly #disks = new Map<string, number>();
  readonly #simulation: Simulation;

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
  }

  beginRequest(): void {
    this.#messages.clear();
    this.#disks.clear();
    this.hasLoss = false;
  }

  /** Before the response, every step counts. After it, those do that follow from one which has. */
  add(decision: Decision, effects: readonly Executed[], isBeforeResponse: boolean): void {
    const cause = this.#causeOf(decision);
    for (const id of this.#disks.keys()) if (!this.#isWriting(id)) this.#disks.delete(id);
    const steps = isBeforeResponse ? 0 : (cause ?? maxSteps) + 1;
    if (steps > maxSteps) return;
    for (const effect of effects) {
      if (effect.type === 'write') this.#disks.set(nodeOfAddress(effect.process), steps);
      if (effect.type !== 'send') continue;
      const key = keyOf(effect.envelope);
      this.#messages.set(key, [...(this.#messages.get(key) ?? []), steps]);
    }
  }

  #causeOf(decision: Decision): number | undefined {
    if ('node' in decision) return this.#disks.get(decision.node);
    if (decision.type !== 'deliver' && decision.type !== 'drop') return undefined;
    const steps = this.#messages.get(keyOf(decision))?.shift();
    if (steps !== undefined && decision.type === 'drop' && decision.cause === 'loss')
      this.hasLoss = true;
    return steps;
  }

  get isUnderWay(): boolean {
    return (
      [...this.#disks.keys()].some((id) => this.#isWriting(id)) ||
      this.#simulation
        .pendingEvents()
        .some((one) => one.kind === 'arrival' && this.#messages.get(keyOf(one.envelope))?.length)
    );
  }

  #isWriting(id: string): boolean {
    const { instance, state } = this.#simulation;
    return Boolean(state.nodes[instance.node(id).index]?.disk.writes.length);
  }
}
