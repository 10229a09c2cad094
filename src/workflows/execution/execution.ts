/** Executes a workflow definition in virtual time, with the history that Step Functions would write. */

import seedrandom from 'seedrandom';
import { validateOptions } from '../../model/data/fields.ts';
import type { Chance } from '../data/intrinsics.ts';
import { type Json, type JsonObject, runtimeError, type StateError } from '../data/json.ts';
import type { MachineDefinition } from '../definition/types.ts';
import { Fibers } from './fibers.ts';
import type { EventDetails, HistoryEvent } from './history.ts';
import type { Scope } from './scope.ts';
import type { Services } from './services.ts';
import { runMachine } from './states.ts';
import type { Surroundings } from './visit.ts';

export interface ExecutionOptions {
  readonly input?: Json;
  readonly services: Services;
  /** For jitter, `States.MathRandom` and `States.UUID`. Default 1. */
  readonly seed?: number | string;
  /** The time of day at the start. Default 2026-01-01. */
  readonly startMs?: number;
  readonly name?: string;
}

export interface ExecutionResult {
  /** `WAITING`: something waits that will never come. */
  readonly status: 'SUCCEEDED' | 'FAILED' | 'TIMED_OUT' | 'WAITING';
  readonly output?: Json;
  readonly error?: string;
  readonly cause?: string;
  readonly events: readonly HistoryEvent[];
  readonly durationMs: number;
}

/** The service ends an execution that has more events; so an endless loop ends here, too. */
const mostEvents = 25_000;
/** The iterations of a distributed Map have histories of their own there, and stand in this one here. */
const mostWithDistributed = 1_000_000;

/** The same definition, input, services and seed give the same events. */
export function execute(definition: MachineDefinition, options: ExecutionOptions): ExecutionResult {
  validateOptions('execute', options, {
    input: true,
    services: true,
    seed: true,
    startMs: true,
    name: true,
  });
  const {
    input = {},
    services,
    seed = 1,
    startMs = Date.UTC(2026, 0, 1),
    name = 'execution',
  } = options;
  const fibers = new Fibers();
  const events: HistoryEvent[] = [];
  const most = /"Mode":"DISTRIBUTED"/.test(JSON.stringify(definition))
    ? mostWithDistributed
    : mostEvents;
  const record = (type: string, details: EventDetails, previousEventId: number): number => {
    if (events.length >= most - 1 && !type.startsWith('Execution'))
      throw runtimeError(
        `The execution reached the maximum number of history events (${mostEvents}).`,
      );
    const id = events.length + 1;
    events.push({ id, previousEventId, type, atMs: fibers.now, ...details });
    return id;
  };
  const chance = chanceOf(seed, () => startMs + fibers.now);
  const counts = new Map<string, number>();
  const countOf = (what: string): number => counts.get(what) ?? 0;
  const around: Surroundings = {
    ...{ services, chance, record, startMs, countOf },
    now: () => fibers.now,
    execution: contextOf(name, input, startMs),
    count: (what) => {
      counts.set(what, countOf(what) + 1);
      return countOf(what);
    },
  };
  record('ExecutionStarted', { input }, 0);
  const scope: Scope = {
    variables: {},
    outer: undefined,
    item: undefined,
    iterations: [],
    language: definition.QueryLanguage,
    last: 0,
  };
  const limit = definition.TimeoutSeconds;
  const deadlineMs = typeof limit === 'number' ? limit * 1000 : Number.POSITIVE_INFINITY;
  const result = fibers.run(runMachine(around, definition, input, scope), deadlineMs);
  const ended = { events, durationMs: fibers.now };
  if (result === undefined) return { status: 'WAITING', ...ended };
  if (result === 'timeout') {
    record('ExecutionTimedOut', { error: 'States.Timeout' }, 0);
    return { status: 'TIMED_OUT', ...ended };
  }
  if ('value' in result) {
    const output = result.value as Json;
    record('ExecutionSucceeded', { output }, scope.last);
    return { status: 'SUCCEEDED', output, ...ended };
  }
  const { error, why } = result.error as StateError;
  const details = {
    ...(error !== undefined && { error }),
    ...(why !== undefined && { cause: why }),
  };
  record('ExecutionFailed', details, scope.last);
  return { status: 'FAILED', ...details, ...ended };
}

function contextOf(name: string, input: Json, startMs: number): JsonObject {
  const arn = 'arn:aws:states:us-east-1:123456789012';
  return {
    Execution: {
      Id: `${arn}:execution:workflow:${name}`,
      Input: input,
      Name: name,
      RoleArn: 'arn:aws:iam::123456789012:role/workflow',
      StartTime: new Date(startMs).toISOString(),
      RedriveCount: 0,
    },
    StateMachine: { Id: `${arn}:stateMachine:workflow`, Name: 'workflow' },
  };
}

function chanceOf(seed: number | string, nowMs: () => number): Chance {
  const random = seedrandom.alea(`workflow ${seed}`);
  const digits = (count: number): string =>
    Array.from({ length: count }, () => Math.floor(random() * 16).toString(16)).join('');
  return {
    nowMs,
    random: (own) => (own === undefined ? random() : seedrandom.alea(`seed ${String(own)}`)()),
    uuid: () =>
      `${digits(8)}-${digits(4)}-4${digits(3)}-${'89ab'[Math.floor(random() * 4)]}${digits(3)}-${digits(12)}`,
  };
}
