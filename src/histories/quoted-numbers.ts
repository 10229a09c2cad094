/**
 * Finds numbers that a history writes in quotes in one place and without in another, which makes them different values.
 */
import { isUserError } from '../model/data/errors.ts';
import type { PlainData } from '../model/data/plain-data.ts';
import { checkHistory } from './check-history.ts';
import type { Model } from './model.ts';
import type { Operation } from './operation.ts';

/** Steps of the model. The budget is small, since the result is a hint and not a verdict. */
const maxSteps = 1_000_000;

/** A number that occurs both quoted and unquoted in a history, with the first operation that uses each form. */
export interface QuotedNumber {
  readonly number: number;
  readonly quoted: Operation;
  readonly plain: Operation;
}

/**
 * Finds a number that occurs both quoted and unquoted, if unquoting all numbers would make the history linearizable.
 */
export function quotedNumber<State>(
  operations: readonly Operation[],
  model: Model<State>,
): QuotedNumber | undefined {
  const quoted = new Map<number, Operation>();
  const unquoted = new Map<number, Operation>();
  for (const operation of operations)
    for (const value of [operation.key, operation.input, operation.output])
      for (const one of scalarsOf(value)) {
        const number = parseQuotedNumber(one);
        const found = typeof one === 'string' ? quoted : unquoted;
        if (number !== undefined && !found.has(number)) found.set(number, operation);
      }
  for (const [number, first] of quoted) {
    const other = unquoted.get(number);
    if (other === undefined) continue;
    return holdsUnquoted(operations, model) ? { number, quoted: first, plain: other } : undefined;
  }
  return undefined;
}

function holdsUnquoted<State>(operations: readonly Operation[], model: Model<State>): boolean {
  try {
    return (
      checkHistory(operations.map(withoutQuotedNumbers), model, { maxSteps }).verdict === 'holds'
    );
  } catch (error) {
    // A model that expects strings rejects the unquoted numbers, so quoting was not the cause.
    if (isUserError(error)) return false;
    throw error;
  }
}

function withoutQuotedNumbers(operation: Operation): Operation {
  const { key, input, output } = operation;
  return {
    ...operation,
    ...(key === undefined ? {} : { key: withNumbers(key) }),
    ...(input === undefined ? {} : { input: withNumbers(input) }),
    ...(output === undefined ? {} : { output: withNumbers(output) }),
  };
}

function withNumbers(value: PlainData): PlainData {
  return Array.isArray(value) ? value.map(withNumbers) : (parseQuotedNumber(value) ?? value);
}

function scalarsOf(value: PlainData | undefined): readonly (PlainData | undefined)[] {
  return Array.isArray(value) ? value.flatMap(scalarsOf) : [value];
}

/** Parses a string as a number, but only in canonical format: "007" and "4 " stay strings. */
function parseQuotedNumber(value: PlainData | undefined): number | undefined {
  if (typeof value === 'number') return value;
  if (typeof value !== 'string' || String(Number(value)) !== value) return undefined;
  return Number.isFinite(Number(value)) ? Number(value) : undefined;
}
