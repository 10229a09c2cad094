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
  /** The time of its last step or loss. */
  lastUs = 0;
  /** Its lost messages, until a timer at one of their ends reacts. */
  lost: readonly Sent[] = [];
  /** The types of the lost messages to which a timer has reacted after a response. */
  readonly repaired = new Set<string>();
  /** For each message in flight and each disk that writes, the number of steps between the response and it. */
  readonly #messages = new Map<string, number[]>();
  readonly #disks = new Map<string, number>();
  /** The timers that fire or run at the end of the warm-up, and the types of message that they have sent. */
  readonly #routine = new Set<string>();
  readonly #simulation: Simulation;
  #isWarmUp = true;

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
  }

  beginRequest(): void {
    if (this.#isWarmUp)
      for (const event of this.#simulation.pendingEvents())
        if (event.kind === 'timer') this.#routine.add(event.timer.event.type);
    this.#isWarmUp = false;
    this.#messages.clear();
    this.#disks.clear();
    this.lost = [];
  }

  /** Before the response, every step counts. After it, those do that follow from one which has, or that repair a loss. */
  add(decision: Decision, effects: readonly Executed[], isBeforeResponse: boolean): void {
    const isRepair = this.#repairs(decision, effects, isBeforeResponse);
    const cause = this.#causeOf(decision);
    for (const id of this.#disks.keys()) if (!this.#isWriting(id)) this.#disks.delete(id);
    const steps = isBeforeResponse || isRepair ? 0 : (cause ?? maxSteps) + 1;
    if (steps > maxSteps) return;
    this.lastUs = this.#simulation.now;
    for (const effect of effects) {
      if (effect.type === 'write') this.#disks.set(nodeOfAddress(effect.process), steps);
      if (effect.type !== 'send') continue;
      const key = keyOf(effect.envelope);
      this.#messages.set(key, [...(this.#messages.get(key) ?? []), steps]);
    }
  }

  /** A heartbeat or the end of a lease comes without a loss too, so it repairs none. */
  #repairs(decision: Decision, effects: readonly Executed[], isBeforeResponse: boolean): boolean {
    if (decision.type !== 'fire') return false;
    const sent = effects.flatMap((one) => (one.type === 'send' ? one.envelope.message.type : []));
    const names = [effects.find((one) => one.type === 'step')?.event.type ?? '', ...sent];
    if (this.#isWarmUp) for (const name of names) this.#routine.add(name);
    if (names.every((name) => this.#routine.has(name))) return false;
    const node = nodeOfAddress(decision.process);
    const own = this.lost.filter(({ from, to }) => [from, to].map(nodeOfAddress).includes(node));
    this.lost = this.lost.filter((one) => !own.includes(one));
    if (!isBeforeResponse) for (const { message } of own) this.repaired.add(message.type);
    return own.length > 0;
  }

  #causeOf(decision: Decision): number | undefined {
    if ('node' in decision) return this.#disks.get(decision.node);
    if (decision.type !== 'deliver' && decision.type !== 'drop') return undefined;
    const steps = this.#messages.get(keyOf(decision))?.shift();
    if (steps !== undefined && decision.type === 'drop' && decision.cause === 'loss')
      this.lost = [...this.lost, decision];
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
