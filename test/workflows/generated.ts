// Random definitions: every type of state, both query languages, loops, handlers, and states within states.
import fc from 'fast-check';
import type { JsonObject } from '../../src/workflows/data/json.ts';

/** What is drawn for one state; its place in the chain is decided later. */
interface StateSpec {
  readonly type: 'Task' | 'Pass' | 'Wait' | 'Choice' | 'Map' | 'Parallel';
  readonly handlers: number;
  readonly limit: number | undefined;
  readonly isCallback: boolean;
  readonly jump: number;
  readonly inner: readonly StateSpec[];
}

const stateSpec = (types: readonly StateSpec['type'][], depth: number): fc.Arbitrary<StateSpec> =>
  fc.record({
    type: fc.constantFrom(
      ...types.filter((type) => depth > 0 || !['Map', 'Parallel'].includes(type)),
    ),
    handlers: fc.nat(3),
    limit: fc.option(fc.integer({ min: 1, max: 900 }), { nil: undefined }),
    isCallback: fc.boolean(),
    jump: fc.nat(20),
    inner:
      depth > 0
        ? fc.array(stateSpec(types, depth - 1), { minLength: 1, maxLength: 2 })
        : fc.constant([]),
  });

/** Names say what a task does, so that `UndoStep1` is known to undo `Step1`. */
export function definitions(
  types: readonly StateSpec['type'][],
  maxStates = 5,
): fc.Arbitrary<JsonObject> {
  return fc
    .record({
      states: fc.array(stateSpec(types, 1), { minLength: 1, maxLength: maxStates }),
      isQuery: fc.boolean(),
      limit: fc.option(fc.integer({ min: 1, max: 9000 }), { nil: undefined }),
    })
    .map(({ states, isQuery, limit }) => ({
      ...(isQuery && { QueryLanguage: 'JSONata' }),
      ...(limit !== undefined && { TimeoutSeconds: limit }),
      ...machineOf(states, '', isQuery),
    }));
}

function machineOf(specs: readonly StateSpec[], prefix: string, isQuery: boolean): JsonObject {
  const nameOf = (index: number): string =>
    `${specs[index]?.type === 'Task' ? 'Create' : ''}Step${prefix}${index}`;
  const compensation = `DeleteStep${prefix}0`;
  const states: Record<string, JsonObject> = {};
  for (const [index, one] of specs.entries()) {
    const next = index + 1 < specs.length ? { Next: nameOf(index + 1) } : { End: true };
    states[nameOf(index)] = { ...stateOf(one, `${prefix}${index}x`, isQuery), ...next };
    if (one.type === 'Choice') {
      const target = nameOf(one.jump % specs.length);
      const rule = isQuery
        ? { Condition: '{% $states.input.a = 1 %}' }
        : { Variable: '$.a', NumericEquals: 1 };
      states[nameOf(index)] = {
        Type: 'Choice',
        Choices: [{ ...rule, Next: target }],
        Default: 'Next' in next ? next.Next : `Done${prefix}`,
      };
    }
    if (['Task', 'Map', 'Parallel'].includes(one.type) && one.handlers % 2 === 1)
      states[nameOf(index)] = {
        ...states[nameOf(index)],
        Catch: [{ ErrorEquals: ['States.ALL'], Next: compensation }],
      };
  }
  const end = prefix === '' ? { Type: 'Fail', Error: 'Undone' } : { Type: 'Succeed' };
  return {
    StartAt: nameOf(0),
    States: {
      ...states,
      [compensation]: { Type: 'Task', Resource: 'undo', TimeoutSeconds: 5, Next: `End${prefix}` },
      [`End${prefix}`]: end,
      [`Done${prefix}`]: { Type: 'Succeed' },
    },
  };
}

function stateOf(one: StateSpec, prefix: string, isQuery: boolean): JsonObject {
  const retry = one.handlers >= 2 && {
    Retry: [{ ErrorEquals: ['States.TaskFailed'], MaxAttempts: 2, JitterStrategy: 'FULL' }],
  };
  switch (one.type) {
    case 'Task':
      return {
        Type: 'Task',
        ...retry,
        ...(one.limit !== undefined && { TimeoutSeconds: one.limit }),
        Resource: one.isCallback ? 'arn:aws:states:::sqs:sendMessage.waitForTaskToken' : 'do',
        ...(isQuery
          ? { Arguments: { a: '{% 1 + 1 %}' } }
          : { Parameters: { 'a.$': '$.a' }, ResultPath: null }),
      };
    case 'Wait':
      return { Type: 'Wait', Seconds: one.limit ?? 1 };
    case 'Map':
      return { Type: 'Map', ...retry, ItemProcessor: machineOf(one.inner, prefix, isQuery) };
    case 'Parallel': {
      const branch = (number: number): JsonObject =>
        machineOf(one.inner, `${prefix}${number}y`, isQuery);
      return { Type: 'Parallel', ...retry, Branches: [branch(1), branch(2)] };
    }
    default:
      return {
        Type: 'Pass',
        ...(isQuery ? { Output: '{% $states.input %}' } : { Result: { a: 1 } }),
      };
  }
}
