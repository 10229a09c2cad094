// Executions recorded on the real service, and how a history is compared with them.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Json, JsonObject } from '../../src/workflows/data/json.ts';
import type { MachineDefinition } from '../../src/workflows/definition/types.ts';
import { type ExecutionResult, execute } from '../../src/workflows/execution/execution.ts';
import type { HistoryEvent } from '../../src/workflows/execution/history.ts';
import type { Services } from '../../src/workflows/execution/services.ts';
import { hasSharedData, sharedPath } from '../prerequisites.ts';

export interface Stub {
  readonly stateName: string;
  readonly attempt: number;
  readonly visit?: number;
  readonly iterations?: readonly number[];
  readonly submitted?: Json;
  readonly return?: Json;
  readonly throw?: { readonly error?: string; readonly cause?: Json };
  readonly timeout?: string;
  readonly never?: boolean;
}

export interface RecordedCase {
  readonly id: string;
  readonly features: readonly string[];
  readonly definition: MachineDefinition;
  readonly input: Json;
  readonly taskStubs?: readonly Stub[];
  readonly parallelSorted: boolean;
  readonly expected: {
    readonly status: string;
    readonly output?: Json;
    readonly error?: string;
    readonly cause?: Json;
    readonly events: readonly JsonObject[] | null;
  };
}

const folder = sharedPath('workflows/aws-histories');
const hasHistories = hasSharedData('workflows/aws-histories');

export const recordedCases: readonly RecordedCase[] = !hasHistories
  ? []
  : readdirSync(folder)
      .filter((file) => /\.(pure|tasks)\.json$/.test(file))
      .sort()
      .flatMap((file) => JSON.parse(readFileSync(join(folder, file), 'utf8')) as RecordedCase[]);

export interface ChoiceTable {
  readonly id: string;
  readonly operator: string;
  readonly rows: readonly {
    readonly variable: string;
    readonly operand: Json;
    readonly input: Json;
    readonly result: boolean;
  }[];
}

export const choiceTables: readonly ChoiceTable[] = !hasHistories
  ? []
  : (JSON.parse(
      readFileSync(join(folder, 'choice_operators.tables.json'), 'utf8'),
    ) as ChoiceTable[]);

function servicesOf(stubs: readonly Stub[] = []): Services {
  return ({ stateName, attempt, visit, iterations }) => {
    const stub = stubs.find(
      (one) =>
        one.stateName === stateName &&
        one.attempt === attempt &&
        (one.visit ?? 1) === visit &&
        (one.iterations ?? []).join() === iterations.join(),
    );
    if (stub === undefined)
      throw new Error(`no stub for ${stateName} ${attempt} ${visit} ${iterations}`);
    const submitted = stub.submitted === undefined ? {} : { submitted: stub.submitted };
    if (stub.throw !== undefined) {
      const { error, cause } = stub.throw;
      const text = typeof cause === 'string' || cause === undefined ? cause : JSON.stringify(cause);
      const errorFields = {
        ...(error !== undefined && { error }),
        ...(text !== undefined && { cause: text }),
      };
      return { ...submitted, result: { kind: 'throw', ...errorFields } };
    }
    if (stub.timeout !== undefined || stub.never === true)
      return { ...submitted, result: { kind: 'never' } };
    return { ...submitted, result: { kind: 'return', value: stub.return ?? null } };
  };
}

export function runRecorded({ definition, input, taskStubs }: RecordedCase): ExecutionResult {
  return execute(definition, { input, services: servicesOf(taskStubs) });
}

/** Strings that hold JSON are compared as JSON, and the number of redrives is left out. */
function normalize(value: unknown): unknown {
  if (typeof value === 'string' && /^\s*[[{]/.test(value)) {
    try {
      return normalize(JSON.parse(value));
    } catch {
      return value;
    }
  }
  if (Array.isArray(value)) return value.map(normalize);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value)
      .filter(([name]) => name !== 'RedriveCount')
      .map(([name, one]) => [name, normalize(one)]),
  );
}

const masked = '<masked>';

function isSame(expected: unknown, found: unknown): boolean {
  if (expected === masked) return true;
  if (Array.isArray(expected))
    return (
      Array.isArray(found) &&
      expected.length === found.length &&
      expected.every((one, index) => isSame(one, found[index]))
    );
  if (typeof expected !== 'object' || expected === null) return expected === found;
  if (typeof found !== 'object' || found === null || Array.isArray(found)) return false;
  if (masked in expected) return true;
  const names = Object.keys(expected);
  return (
    names.length === Object.keys(found).length &&
    names.every(
      (name) =>
        name in found && isSame((expected as JsonObject)[name], (found as JsonObject)[name]),
    )
  );
}

const comparedFields = [
  'type',
  'stateName',
  'input',
  'output',
  'error',
  'cause',
  'index',
  'length',
  'assigned',
  'parameters',
  'timeoutInSeconds',
  'heartbeatInSeconds',
  'location',
] as const;

/** Errors whose causes are prose of the service. */
const freeTextErrors = ['States.Runtime', 'States.QueryEvaluationError'];
/** In concurrent sections these are not recorded, or depend on timing. */
const unorderedEvents = [
  'ParallelStateSucceeded',
  'ParallelStateFailed',
  'TaskStateAborted',
  'MapIterationAborted',
];

function eventDifference(expected: JsonObject, event: HistoryEvent): string | undefined {
  for (const name of comparedFields) {
    const [expectedValue, found] = [normalize(expected[name]), normalize(event[name])];
    if (name === 'cause' && freeTextErrors.includes(String(expected.error))) continue;
    if (name === 'stateName' && expectedValue === undefined) continue;
    if (!isSame(expectedValue, found))
      return `${String(expected.type)} ${name}: expected ${JSON.stringify(expectedValue)}, found ${JSON.stringify(found)}`;
  }
  return undefined;
}

/** The first difference; undefined if there is none. */
export function differenceOf(recorded: RecordedCase, result: ExecutionResult): string | undefined {
  const { expected, features } = recorded;
  if (expected.status !== result.status)
    return `status ${result.status}, expected ${expected.status}`;
  if (expected.events === null) return undefined;
  if (!features.includes('concurrent')) {
    for (const [index, event] of expected.events.entries()) {
      const found = result.events[index];
      if (found === undefined) return `no event ${index + 1} ${String(event.type)}`;
      const difference = eventDifference(event, found);
      if (difference !== undefined) return `event ${index + 1}: ${difference}`;
    }
    return expected.events.length === result.events.length
      ? undefined
      : `${result.events.length} events, expected ${expected.events.length}`;
  }
  // Events of branches interleave freely: each expected one must be there, and no other.
  const left = result.events.filter(({ type }) => !unorderedEvents.includes(type));
  for (const event of expected.events) {
    if (unorderedEvents.includes(String(event.type))) continue;
    const position = left.findIndex((one) => eventDifference(event, one) === undefined);
    if (position < 0) return `not found: ${JSON.stringify(event).slice(0, 300)}`;
    left.splice(position, 1);
  }
  return left.length === 0 ? undefined : `too many: ${left.map(({ type }) => type).join(', ')}`;
}
