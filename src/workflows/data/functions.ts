/**
 * The functions that Step Functions adds to JSONata, and those that take the time or random numbers from the execution.
 */
import jsonata from 'jsonata';
import { hashOf, partitionArray, type RandomSource, rangeOf } from './intrinsics.ts';
import type { Json } from './json.ts';

const timeText = jsonata('$fromMillis($at, $picture, $zone)');

/**
 * Wraps a function so that, like JSONata's built-ins, it returns undefined if one of its first arguments is missing.
 */
function undefinedIfMissing(
  name: string,
  types: readonly string[],
  implementation: (...args: never[]) => unknown,
) {
  return (...args: readonly unknown[]): unknown => {
    if (args.length > types.length)
      throw new Error(`Argument ${types.length + 1} of function "${name}" is one too many`);
    for (const [index, type] of types.entries()) {
      const value = args[index];
      const found = Array.isArray(value) ? 'array' : value === null ? 'null' : typeof value;
      if (value !== undefined && found !== type)
        throw new Error(
          `Argument ${index + 1} of function "${name}" must be a ${type}, not ${found}`,
        );
    }
    return implementation(...(args as never[]));
  };
}

/** Numbers are truncated to integers. */
const toInteger = (value: number): number => Math.trunc(value);

export function queryFunctions(randomSource: RandomSource): Readonly<Record<string, unknown>> {
  return {
    partition: undefinedIfMissing(
      'partition',
      ['array', 'number'],
      (values?: Json[], size?: number) => {
        if (values === undefined) return undefined;
        if (size === undefined) return [values];
        return toInteger(size) === 0 ? undefined : partitionArray(values, toInteger(size));
      },
    ),
    range: undefinedIfMissing(
      'range',
      ['number', 'number', 'number'],
      (first?: number, last?: number, step?: number) => {
        if (
          first === undefined ||
          last === undefined ||
          step === undefined ||
          toInteger(step) === 0
        )
          return undefined;
        const values = rangeOf(toInteger(first), toInteger(last), toInteger(step));
        // A singleton sequence is its element, and an empty one is undefined.
        return values.length > 1 ? values : values[0];
      },
    ),
    hash: undefinedIfMissing('hash', ['string', 'string'], (text?: string, algorithm?: string) =>
      text === undefined || algorithm === undefined ? undefined : hashOf(text, algorithm),
    ),
    random: undefinedIfMissing('random', ['number'], (seed?: number) => randomSource.random(seed)),
    uuid: undefinedIfMissing('uuid', [], () => randomSource.uuid()),
    parse: undefinedIfMissing('parse', ['string'], (text?: string) =>
      text === undefined ? undefined : (JSON.parse(text) as Json),
    ),
    shuffle: (values: readonly Json[]) => shuffle(values, randomSource),
    millis: () => randomSource.nowMs(),
    now: (picture?: string, zone?: string) =>
      timeText.evaluate(undefined, { at: randomSource.nowMs(), picture, zone }) as unknown,
    eval: undefined,
  };
}

function shuffle(values: readonly Json[], { random }: RandomSource): readonly Json[] {
  const left = [...values];
  return values.map(() => left.splice(Math.floor(random() * left.length), 1)[0] as Json);
}
