/**
 * Interns the states of a transition system and their permutations. The states of an orbit have consecutive ids. The
 * image of a state under a transposition is cached.
 */
import { canonical, deepFreeze, isEqualData } from '../../model/data/plain-data.ts';
import type { AnyTransitionSystem } from '../../model/system/transition-system.ts';
import { abstractRepresentations, type StateTable } from '../representations/abstract-states.ts';
import { Audit, RepresentationMismatch } from '../representations/audit.ts';
import type { Representations } from '../representations/representations.ts';
import { pollBudget } from '../search/budget.ts';
import { asymmetryError, type SymmetricSets, type Transposition } from './symmetric-sets.ts';

export interface Orbit {
  /** The id of the orbit's first state. */
  readonly first: number;
  /** The id of the orbit's last state, plus one. */
  readonly end: number;
  /** The id of the state with the least key, which represents the orbit. */
  readonly least: number;
}

export class PermutedStates {
  /** The interned states, indexed by id. */
  readonly states: unknown[] = [];
  readonly #system: AnyTransitionSystem;
  readonly #sets: SymmetricSets;
  readonly audit = new Audit();
  readonly #representations: Representations<unknown>;
  /** The expanded orbits, each identified by the id of its first state. */
  readonly #expanded = new Set<number>();
  readonly #numbers = new Map<string, number>();
  /** Caches the numbers of state objects that are looked up repeatedly. */
  readonly #idByObject = new WeakMap<object, number>();
  readonly #orbits: Orbit[] = [];
  /** For each state id, the id of its image under each transposition. */
  readonly #images: (readonly number[])[] = [];

  constructor(
    system: AnyTransitionSystem,
    parameters: Readonly<Record<string, unknown>>,
    sets: SymmetricSets,
  ) {
    this.#system = system;
    this.#sets = sets;
    const isWithinBounds = (state: unknown): string =>
      `${system.constraint?.(state, parameters)} ${system.boundary?.(state, parameters)}`;
    const table: StateTable = {
      state: (version) => this.states[version],
      sizeOf: (version) => this.#textOf(this.states[version]).length,
      steps: (version) =>
        this.#expanded.has(this.orbitOf(version).first)
          ? [...system.next(this.states[version], parameters)].map(({ label, state }) => ({
              label,
              target: this.numberOf(state),
            }))
          : undefined,
      find: (state) => {
        const version = this.#numbers.get(this.#textOf(state));
        if (version !== undefined && isWithinBounds(state) !== isWithinBounds(this.states[version]))
          throw new RepresentationMismatch();
        return version;
      },
    };
    this.#representations = abstractRepresentations(system, parameters, table, this.audit);
  }

  numberOf(state: unknown): number {
    const cached = isObject(state) ? this.#idByObject.get(state) : undefined;
    if (cached !== undefined) return cached;
    const key = this.#textOf(state);
    const number = this.#numbers.get(key);
    if (number === undefined) return this.#explore(state, key);
    this.#representations.note(number, state);
    return number;
  }

  /** Records that the orbit of this state has been expanded. */
  markExpanded(version: number): void {
    this.#expanded.add(this.orbitOf(version).first);
  }

  /** The id of a state. It first tries `candidates[place]`, then the other candidates, before a full lookup. */
  idAmong(candidates: readonly number[], position: number, state: unknown): number {
    const likelyId = candidates[position];
    const isEqual = (one: number): boolean => isEqualData(state, this.states[one]);
    const found = likelyId !== undefined && isEqual(likelyId) ? likelyId : candidates.find(isEqual);
    return found ?? this.numberOf(state);
  }

  orbitOf(version: number): Orbit {
    return this.#orbits[version] as Orbit;
  }

  /** The ids of a state's images, one for each transposition. */
  images(version: number): readonly number[] {
    return this.#images[version] as readonly number[];
  }

  /** The permutations of a state. It polls the budget, since each may be passed to the user's code. */
  *versionsOf(version: number): Generator<number> {
    const { first, end } = this.orbitOf(version);
    for (let one = first; one < end; one++) {
      pollBudget(8);
      yield one;
    }
  }

  /** Yields each image of a tuple of states, with the same permutation applied to all of its states. */
  *permutedTogether(versions: readonly number[]): Generator<readonly number[]> {
    const [only, second] = versions;
    if (only !== undefined && second === undefined) {
      for (const version of this.versionsOf(only)) yield [version];
      return;
    }
    const found = [versions];
    const cached = new Set([versions.join()]);
    for (const one of found) {
      pollBudget(8);
      yield one;
      const images = one.map((version) => this.images(version));
      for (const transposition of this.#sets.transpositions.keys()) {
        const image = images.map((stateImages) => stateImages[transposition] as number);
        const key = image.join();
        if (cached.has(key)) continue;
        cached.add(key);
        found.push(image);
      }
    }
  }

  #textOf(state: unknown): string {
    return canonical(state, `a state of "${this.#system.name}"`);
  }

  /**
   * Interns the whole orbit of a new state and returns the state's id. Adds nothing if the budget runs out meanwhile.
   */
  #explore(state: unknown, key: string): number {
    const { transpositions, permutations } = this.#sets;
    const members = [{ state, key }];
    const indexByKey = new Map([[key, 0]]);
    const images: number[][] = [];
    for (const member of members) {
      pollBudget();
      if (members.length > permutations) this.#reject(state, 0);
      images.push(
        transpositions.map((transposition) => {
          const image = this.#permute(member.state, transposition);
          const text = this.#textOf(image);
          const cached = indexByKey.get(text);
          if (cached !== undefined) return cached;
          indexByKey.set(text, members.length);
          return members.push({ state: image, key: text }) - 1;
        }),
      );
    }
    for (const [position, memberImages] of images.entries())
      for (const [one, image] of memberImages.entries())
        if (images[image]?.[one] !== position) this.#reject(members[position]?.state, one);
    return this.#add(members, images);
  }

  #add(
    members: readonly { readonly state: unknown; readonly key: string }[],
    images: readonly (readonly number[])[],
  ): number {
    const first = this.states.length;
    let least = 0;
    for (const [position, { key }] of members.entries())
      if (key < (members[least]?.key ?? '')) least = position;
    const orbit = { first, end: first + members.length, least: first + least };
    for (const [position, { state, key }] of members.entries()) {
      const number = this.states.push(deepFreeze(state)) - 1;
      this.#numbers.set(key, number);
      if (isObject(state)) this.#idByObject.set(state, number);
      this.#orbits.push(orbit);
      this.#images.push((images[position] ?? []).map((image) => first + image));
    }
    return first;
  }

  #permute(state: unknown, { a, b }: Transposition): unknown {
    const to = (name: string): string => (name === a ? b : name === b ? a : name);
    return this.#system.symmetry?.permute(state, to);
  }

  /** Throws because the user's `permute` function does not act as a permutation of names. */
  #reject(state: unknown, transposition: number): never {
    throw asymmetryError(
      this.#system.name,
      this.#sets.transpositions[transposition] as Transposition,
      `applying \`permute\` twice does not restore ${canonical(state)}`,
    );
  }
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}
