/**
 * Demand: the operations that a generated workload can start at a process. It is a set of operations, in any order,
 * with a limit on their number. A simulation draws one sequence from the workload's distributions. The checker tries
 * all sequences and ignores distributions and times.
 */
import type { EventObject } from 'xstate';
import { UserError } from '../data/errors.ts';
import { canonical } from '../data/plain-data.ts';
import type { Address } from '../machine/effects.ts';
import type { FieldDistribution, Fields } from './loops.ts';

/** Operations that differ only in generated fields. */
export interface OperationPattern {
  readonly operation: EventObject;
  readonly fields: Fields;
}

export interface Demand {
  readonly anyOf: readonly OperationPattern[];
  /** The maximum number of operations, excluding retries; undefined if there is no limit. */
  readonly atMost: number | undefined;
  /** Whether an operation may be retried at any time. */
  readonly again: boolean;
  /**
   * Whether the number of started operations matters. If not, it is not counted, so that an unbounded workload still
   * has finitely many states.
   */
  readonly counts: boolean;
}

export function demandOf(
  anyOf: readonly OperationPattern[],
  atMost: number | undefined,
  allowsRetries: boolean,
): Demand {
  const hasSerial = anyOf.some(({ fields }) =>
    Object.values(fields).some(({ kind }) => kind === 'serial'),
  );
  return { anyOf, atMost, again: allowsRetries, counts: atMost !== undefined || hasSerial };
}

/** The serial id of an operation, such as `client#3`. */
export function serialOf(process: Address, number: number): string {
  return `${process}#${number}`;
}

/** The name of a key, such as `k17`. */
export function keyName({ prefix = 'k' }: { readonly prefix?: string }, rank: number): string {
  return `${prefix}${rank}`;
}

/** Whether the operation can follow `startedCount` earlier ones, as a new operation (`new`) or as a retry (`again`). */
export function matchOperation(
  demand: Demand,
  process: Address,
  startedCount: number,
  operation: EventObject,
): 'new' | 'again' | undefined {
  const isNew = startedCount < (demand.atMost ?? Number.POSITIVE_INFINITY);
  if (
    isNew &&
    demand.anyOf.some((pattern) => matches(pattern, process, startedCount + 1, operation))
  )
    return 'new';
  if (!demand.again) return undefined;
  const number = serialNumberOf(demand, process, operation);
  if (number === undefined || number > startedCount) return undefined;
  const isKnown = demand.anyOf.some((pattern) => matches(pattern, process, number, operation));
  return isKnown ? 'again' : undefined;
}

/** The serial number of the operation, if it has one. */
function serialNumberOf(
  demand: Demand,
  process: Address,
  operation: EventObject,
): number | undefined {
  for (const { fields } of demand.anyOf)
    for (const [name, { kind }] of Object.entries(fields)) {
      const value = (operation as Readonly<Record<string, unknown>>)[name];
      if (kind !== 'serial' || typeof value !== 'string') continue;
      const number = Number(value.slice(process.length + 1));
      if (Number.isSafeInteger(number) && number >= 1 && value === serialOf(process, number))
        return number;
    }
  return undefined;
}

function matches(
  { operation: model, fields }: OperationPattern,
  process: Address,
  number: number,
  operation: EventObject,
): boolean {
  if (model.type !== operation.type) return false;
  const actual = operation as Readonly<Record<string, unknown>>;
  const expected = model as Readonly<Record<string, unknown>>;
  for (const name of Object.keys(fields)) {
    const distribution = fields[name] as FieldDistribution;
    if (!(name in actual) || !isPossible(distribution, process, number, actual[name])) return false;
  }
  for (const name of Object.keys(expected))
    if (!(name in fields) && !(name in actual && isDeepEqual(expected[name], actual[name])))
      return false;
  return Object.keys(actual).every((name) => name in fields || name in expected);
}

function isPossible(
  distribution: FieldDistribution,
  process: Address,
  number: number,
  value: unknown,
): boolean {
  switch (distribution.kind) {
    case 'serial':
      return value === serialOf(process, number);
    case 'values':
      return distribution.values.some((one) => isDeepEqual(one, value));
    default: {
      const { prefix = 'k', keys } = distribution;
      if (typeof value !== 'string' || !value.startsWith(prefix)) return false;
      const rank = Number(value.slice(prefix.length));
      return (
        Number.isInteger(rank) && rank >= 1 && rank <= keys && value === keyName(distribution, rank)
      );
    }
  }
}

function isDeepEqual(one: unknown, other: unknown): boolean {
  if (one === other) return true;
  if (typeof one !== 'object' || typeof other !== 'object') return false;
  return canonical(one) === canonical(other);
}

/** Limit on the operations that are possible in one state. */
const maxOperations = 1000;

/** All operations that are possible next, new ones first. Throws a {@link UserError} if there are too many. */
export function possibleOperations(
  demand: Demand,
  process: Address,
  startedCount: number,
): readonly EventObject[] {
  const possible = new Map<string, EventObject>();
  const add = (number: number): void => {
    for (const pattern of demand.anyOf)
      for (const operation of instancesOf(pattern, process, number)) {
        possible.set(canonical(operation), operation);
        if (possible.size > maxOperations)
          throw new UserError(
            `${process} has more than ${maxOperations} possible next operations, which are too many to try; give the workload fewer keys or values`,
          );
      }
  };
  if (startedCount < (demand.atMost ?? Number.POSITIVE_INFINITY)) add(startedCount + 1);
  if (demand.again) for (let number = 1; number <= startedCount; number++) add(number);
  return [...possible.values()];
}

function* instancesOf(
  { operation, fields }: OperationPattern,
  process: Address,
  number: number,
): Generator<EventObject> {
  const names = Object.keys(fields);
  const fill = function* (from: number, filled: EventObject): Generator<EventObject> {
    const name = names[from];
    if (name === undefined) {
      yield filled;
      return;
    }
    for (const value of valuesOf(fields[name] as FieldDistribution, process, number))
      yield* fill(from + 1, { ...filled, [name]: value } as EventObject);
  };
  yield* fill(0, operation);
}

function* valuesOf(
  distribution: FieldDistribution,
  process: Address,
  number: number,
): Generator<unknown> {
  if (distribution.kind === 'serial') yield serialOf(process, number);
  else if (distribution.kind === 'values') yield* distribution.values;
  else for (let rank = 1; rank <= distribution.keys; rank++) yield keyName(distribution, rank);
}
