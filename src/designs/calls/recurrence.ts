/** Tells the parts of a design that go round in a cycle from those that advance. A part is a service, a memory or a body. */
import { viewOf } from '../../model/relation/state-view.ts';
import type { Simulation } from '../../simulator/events/simulation.ts';
import { bodiesOf } from '../messages/progress.ts';

export interface Moment {
  readonly steps: number;
  readonly atUs: number;
}

interface Part {
  value: string;
  changedAt: Moment;
  /** The step in which it last left each value. */
  readonly leftAt: Map<string, number>;
}

/** Data with more values has a counter, such as a receipt, that the search does not follow. */
const maxValues = 1000;

export class Recurrence {
  readonly #bodies = new Map<string, Part>();
  readonly #data = new Map<string, Part>();
  #isBeyondConstraint = false;

  observe({ instance, state }: Simulation, now: Moment): void {
    const view = viewOf(instance, state);
    const bodies = new Map(bodiesOf(view).map(({ name, history }) => [name, history.length]));
    for (const name of this.#bodies.keys()) if (!bodies.has(name)) bodies.set(name, -1);
    for (const [name, steps] of bodies) note(this.#bodies, name, steps, now);
    this.#isBeyondConstraint ||= instance.system.constraint?.(view) === false;
    if (this.#isBeyondConstraint) return;
    const [data] = (instance.system.progress?.(view) ?? [{}]) as readonly [object];
    for (const [name, value] of Object.entries(data))
      if ((this.#data.get(name)?.leftAt.size ?? 0) < maxValues) note(this.#data, name, value, now);
  }

  /** The last change of each part whose present value is new since this step. */
  advancesSince(steps: number): Moment[] {
    return [...this.#bodies.values(), ...this.#data.values()]
      .filter(({ value, leftAt }) => (leftAt.get(value) ?? -1) <= steps)
      .map(({ changedAt }) => changedAt);
  }
}

function note(parts: Map<string, Part>, name: string, data: unknown, now: Moment): void {
  const value = JSON.stringify(data);
  const part = parts.get(name) ?? { value, changedAt: now, leftAt: new Map() };
  parts.set(name, part);
  if (part.value === value) return;
  part.leftAt.set(part.value, now.steps);
  [part.value, part.changedAt] = [value, now];
}
