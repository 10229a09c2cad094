/** Tells the parts of a design that go round in a cycle from those that advance. A part is a service, a memory or a body. */
import { Digest } from '../../model/data/digest.ts';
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

export class Recurrence {
  /** Whether some part has had too many values or steps, and is ignored. */
  isCapped = false;
  readonly #parts = new Map<string, Part>();
  readonly #bodies = new Set<string>();
  readonly #maxValues: number;

  constructor(maxValues: number) {
    this.#maxValues = maxValues;
  }

  /** Tells whether some part has a value that it never had. */
  observe({ instance, state }: Simulation, now: Moment): boolean {
    const view = viewOf(instance, state);
    const steps = new Map(bodiesOf(view).map(({ name, history }) => [name, history.length]));
    for (const [name, count] of steps) {
      this.#bodies.add(name);
      this.isCapped ||= count > this.#maxValues;
    }
    const [data] = (instance.system.progress?.(view) ?? [{}]) as readonly [object];
    return [
      ...Array.from(this.#bodies, (name) =>
        this.#note(`body ${name}`, Math.min(steps.get(name) ?? -1, this.#maxValues), now),
      ),
      ...Object.entries(data).map(([name, value]) => this.#note(name, value, now)),
    ].includes(true);
  }

  /** The last change of each part whose present value is new since this step. */
  advancesSince(steps: number): Moment[] {
    return [...this.#parts.values()]
      .filter(({ value, leftAt }) => (leftAt.get(value) ?? -1) <= steps)
      .map(({ changedAt }) => changedAt);
  }

  #note(name: string, data: unknown, now: Moment): boolean {
    const part = this.#parts.get(name) ?? { value: '', changedAt: now, leftAt: new Map() };
    this.#parts.set(name, part);
    if (part.leftAt.size >= this.#maxValues) {
      this.isCapped = true;
      return false;
    }
    const digest = new Digest();
    digest.text(JSON.stringify([data]));
    const value = digest.hex();
    if (part.value === value) return false;
    part.leftAt.set(part.value, now.steps);
    [part.value, part.changedAt] = [value, now];
    return !part.leftAt.has(value);
  }
}
