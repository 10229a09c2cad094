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
   * Whether started operations are counted. They are counted only if the count matters, so that an unbounded workload
   * can still have finitely many states.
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
export function serialOf(process: Address, serialNumber: number): string {
  return `${process}#${serialNumber}`;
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
  const mayStartNew = startedCount < (demand.atMost ?? Number.POSITIVE_INFINITY);
  if (
    mayStartNew &&
    demand.anyOf.some((pattern) => matches(pattern, process, startedCount + 1, operation))
  )
    return 'new';
  if (!demand.again) return undefined;
  const serialNumber = serialNumberOf(demand, process, operation);
  if (serialNumber === undefined || serialNumber > startedCount) return undefined;
  const isRetry = demand.anyOf.some((pattern) =>
    matches(pattern, process, serialNumber, operation),
  );
  return isRetry ? 'again' : undefined;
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
      const serialNumber = Number(value.slice(process.length + 1));
      if (
        Number.isSafeInteger(serialNumber) &&
        serialNumber >= 1 &&
        value === serialOf(process, serialNumber)
      )
        return serialNumber;
    }
  return undefined;
}

function matches(
  { operation: template, fields }: OperationPattern,
  process: Address,
  serialNumber: number,
  operation: EventObject,
): boolean {
  if (template.type !== operation.type) return false;
  const actual = operation as Readonly<Record<string, unknown>>;
  const expected = template as Readonly<Record<string, unknown>>;
  for (const name of Object.keys(fields)) {
    const distribution = fields[name] as FieldDistribution;
    if (!(name in actual) || !isPossible(distribution, process, serialNumber, actual[name]))
      return false;
  }
  for (const name of Object.keys(expected))
    if (!(name in fields) && !(name in actual && isDeepEqual(expected[name], actual[name])))
      return false;
  return Object.keys(actual).every((name) => name in fields || name in expected);
}

function isPossible(
  distribution: FieldDistribution,
  process: Address,
  serialNumber: number,
  value: unknown,
): boolean {
  switch (distribution.kind) {
    case 'serial':
      return value === serialOf(process, serialNumber);
    case 'values':
      return distribution.values.some((candidate) => isDeepEqual(candidate, value));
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

function isDeepEqual(left: unknown, right: unknown): boolean {
  if (left === right) return true;
  if (typeof left !== 'object' || typeof right !== 'object') return false;
  return canonical(left) === canonical(right);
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
  const add = (serialNumber: number): void => {
    for (const pattern of demand.anyOf)
      for (const operation of instancesOf(pattern, process, serialNumber)) {
        possible.set(canonical(operation), operation);
        if (possible.size > maxOperations)
          throw new UserError(
            `${process} has more than ${maxOperations} possible next operations, which are too many to try; give the workload fewer keys or values`,
            'invalid-workload',
          );
      }
  };
  if (startedCount < (demand.atMost ?? Number.POSITIVE_INFINITY)) add(startedCount + 1);
  if (demand.again)
    for (let serialNumber = 1; serialNumber <= startedCount; serialNumber++) add(serialNumber);
  return [...possible.values()];
}

export function* instancesOf(
  { operation, fields }: OperationPattern,
  process: Address,
  serialNumber: number,
): Generator<EventObject> {
  const names = Object.keys(fields);
  const fill = function* (from: number, filled: EventObject): Generator<EventObject> {
    const name = names[from];
    if (name === undefined) {
      yield filled;
      return;
    }
    for (const value of valuesOf(fields[name] as FieldDistribution, process, serialNumber))
      yield* fill(from + 1, { ...filled, [name]: value } as EventObject);
  };
  yield* fill(0, operation);
}

function* valuesOf(
  distribution: FieldDistribution,
  process: Address,
  serialNumber: number,
): Generator<unknown> {
  if (distribution.kind === 'serial') yield serialOf(process, serialNumber);
  else if (distribution.kind === 'values') yield* distribution.values;
  else for (let rank = 1; rank <= distribution.keys; rank++) yield keyName(distribution, rank);
}
