/** Interns values as consecutive numbers. */
export class Interner<T> {
  /** The values, indexed by id. */
  readonly all: T[] = [];
  readonly #numbers = new Map<string, number>();

  /** The id of a value. Values with equal keys get the same id. */
  of(key: string, value: T): number {
    let number = this.#numbers.get(key);
    if (number === undefined) {
      number = this.all.length;
      this.#numbers.set(key, number);
      this.all.push(value);
    }
    return number;
  }
}
