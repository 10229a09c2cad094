/** What a lesson claims about its controls. Each lesson exports `experiments` from the file of its name in this folder. */

type Value = string | number | boolean;

/** Values of controls, by the names of their variables. The other controls keep their initial values. */
export type Choice = Readonly<Record<string, Value>>;

/** A list stands for each of its values, and several lists for all their combinations. */
type Choices = Readonly<Record<string, Value | readonly Value[]>>;

export interface Experiment {
  /** A piece of code that only the observed cell has, such as `findings(found`. */
  readonly cell?: string;
  /** In place of a cell: an expression over the lesson's variables. */
  readonly expression?: string;
  /** Whether a choice can take over a second, so that CI runs only a sample. */
  readonly isSlow?: boolean;
  /** Together they name every entry of each menu and switch that the cell depends on. Sliders are optional. */
  readonly cases: readonly (readonly [Choices, Expected])[];
}

export interface Expected {
  /** The worst verdict that the cell shows. */
  readonly verdict?: 'holds' | 'violated' | 'unknown';
  /** The first cells of all table rows that say `violated`. */
  readonly violated?: readonly string[];
  /** The first cells of some table rows that say `holds`. */
  readonly holds?: readonly string[];
  /** The properties that hold vacuously. Default: none. */
  readonly untested?: readonly string[];
  /** Text that the cell shows. A table row reads `first | second | third |`. */
  readonly shows?: readonly (string | RegExp)[];
  /** The value of the expression. */
  readonly value?: unknown;
}

export const holds = (...properties: string[]): Expected => ({
  verdict: 'holds',
  holds: properties,
});

export const violated = (...properties: string[]): Expected => ({
  verdict: 'violated',
  violated: properties,
});

/** The cases with one value for each control. */
export const casesOf = ({ cases }: Experiment): (readonly [Choice, Expected])[] =>
  cases.flatMap(([choices, expected]) =>
    Object.entries(choices)
      .reduce<Choice[]>(
        (partial, [name, values]) =>
          partial.flatMap((choice) =>
            [values].flat().map((value) => ({ ...choice, [name]: value })),
          ),
        [{}],
      )
      .map((choice) => [choice, expected] as const),
  );
