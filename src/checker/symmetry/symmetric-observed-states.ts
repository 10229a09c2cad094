/**
 * Observer states and client histories under a permutation of nodes. The observer must commute with the permutation.
 */

import { canonical } from '../../model/data/plain-data.ts';
import type { Instance } from '../../model/system/instance.ts';
import type { ObservedMark } from '../../model/system/system.ts';
import { ObservedStates } from '../states/observed-states.ts';
import { orbitOf } from './orbit.ts';
import type { NodeRenaming } from './renamed-nodes.ts';
import { asymmetryError } from './symmetric-sets.ts';

export class SymmetricObservedStates extends ObservedStates {
  readonly #system: string;
  readonly #renamings: readonly NodeRenaming[];
  readonly #imagesOfMarks: number[][];
  readonly #imagesOfObservations: number[][];
  readonly #observed: number[][] = [];

  constructor(instance: Instance, renamings: readonly NodeRenaming[]) {
    super(instance);
    this.#system = instance.system.name;
    this.#renamings = renamings;
    this.#imagesOfMarks = renamings.map(() => []);
    this.#imagesOfObservations = renamings.map(() => []);
  }

  imageOfMarks(renaming: number, marks: number): number {
    const cached = this.#imagesOfMarks[renaming] as number[];
    cached[marks] ??= this.numberOfMarks(
      (this.#renamings[renaming] as NodeRenaming).marks(
        this.marks[marks] as readonly ObservedMark[],
      ),
    );
    return cached[marks];
  }

  imageOfObservation(renaming: number, observation: number): number {
    const cached = this.#imagesOfObservations[renaming] as number[];
    if (cached[observation] === undefined) {
      const permutation = this.#renamings[renaming] as NodeRenaming;
      const rename = (number: number): number =>
        this.numberOfObservation(permutation.observation(this.observations[number]));
      const image = rename(observation);
      if (rename(image) !== observation)
        throw asymmetryError(
          this.#system,
          permutation.transposition,
          `swapping them twice does not restore the observation ${this.#describe(observation)}`,
        );
      cached[observation] = image;
      cached[image] = observation;
    }
    return cached[observation] as number;
  }

  /** The observer's result, after verifying that it commutes with every permutation. */
  override observe(observation: number, marks: number): number {
    if (marks === 0) return observation;
    const cached = this.#observed[observation]?.[marks];
    if (cached !== undefined) return cached;
    const { members, images } = orbitOf(
      { observation, marks },
      (one) => `${one.observation} ${one.marks}`,
      (one) =>
        this.#renamings.map((_, renaming) => ({
          observation: this.imageOfObservation(renaming, one.observation),
          marks: this.imageOfMarks(renaming, one.marks),
        })),
    );
    const after = members.map((one) => super.observe(one.observation, one.marks));
    for (const [position, one] of members.entries())
      for (const [renaming, image] of (images[position] as readonly number[]).entries()) {
        const expected = this.imageOfObservation(renaming, after[position] as number);
        if (after[image] === expected) continue;
        // A sequence may have been mistaken for a set. Renaming the result detects that, and restarts the search.
        this.imageOfObservation(renaming, after[image] as number);
        const { transposition: exchange } = this.#renamings[renaming] as NodeRenaming;
        const mark = this.marks[(members[image] as typeof one).marks];
        throw asymmetryError(
          this.#system,
          exchange,
          `with the two swapped, the observer computes ${this.#describe(after[image] as number)} from ` +
            `${canonical(mark)} instead of ${this.#describe(expected)}`,
        );
      }
    for (const [position, one] of members.entries()) {
      this.#observed[one.observation] ??= [];
      (this.#observed[one.observation] as number[])[one.marks] = after[position] as number;
    }
    return after[0] as number;
  }

  #describe(observation: number): string {
    return canonical(this.observations[observation]);
  }
}
