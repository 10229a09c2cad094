/** A misspelt field in a definition is rejected by name when it is defined, even if type checking was bypassed. */
import { expect, test } from 'vitest';
import { createMachine } from 'xstate';
import {
  constant,
  defineFamily,
  defineNode,
  defineProcess,
  defineSystem,
  defineTransitionSystem,
  instantiate,
  invariant,
  isUserError,
  variant,
} from '../../src/model/index.ts';

const machine = createMachine({ id: 'bank', initial: 'open', states: { open: {} } });
const process = defineProcess({ machine });

/** Bypasses type checking, as a JavaScript caller would. */
const asUntyped = (input: unknown): never => input as never;
const system = (overrides: object) =>
  defineSystem(asUntyped({ name: 'payment', nodes: () => ({ bank: process }), ...overrides }));
const abstractSystem = (overrides: object) =>
  defineTransitionSystem(
    asUntyped({ name: 'counter', initial: () => [0], next: () => [], ...overrides }),
  );
const systemWithProperty = (input: unknown) => system({ properties: [input] });

const invalidDefinitions: Readonly<Record<string, readonly [() => unknown, RegExp]>> = {
  'a field of a system': [
    () => system({ newtork: { loss: true } }),
    /^system "payment" has no field "newtork"; did you mean "network"\?/,
  ],
  'a field of the network': [
    () => instantiate(system({ network: { los: true } })),
    /the network of "payment" has no field "los"; did you mean "loss"\?/,
  ],
  'a network that loses by a text': [
    () => instantiate(system({ network: { loss: 'yes' } })),
    /loss is "yes"; it must be true or false/,
  ],
  'a bound of the scope': [
    () => system({ scope: { crashs: 1 } }),
    /the scope of system "payment" has no field "crashs"; did you mean "crashes"\?/,
  ],
  'a timing': [() => system({ timing: 'synchron' }), /timing is "synchron"; did you mean "sync/],
  'a field of the observer': [
    () => system({ observe: { inital: 0, on: () => 0 } }),
    /the observer .* has no field "inital"; did you mean "initial"\?/,
  ],
  'a field of a scenario': [
    () => system({ scenarios: { storm: { description: 'x', fault: [] } } }),
    /scenario "storm" .* has no field "fault"; did you mean "faults"\?/,
  ],
  'scenarios that are a list': [
    () => system({ scenarios: [{ faults: [] }] }),
    /the scenarios of system "payment" are a list; write them by name/,
  ],
  'a field of a span': [
    () => system({ spans: { doubt: { form: 'a', to: 'b' } } }),
    /span "doubt" .* has no field "form"; did you mean "from"\?/,
  ],
  'a field of a parameter': [
    () => system({ parameters: { n: { default: 1, maximum: 3 } } }),
    /parameter n .* has no field "maximum"; did you mean "max"|has no field "maximum"; expected one of/,
  ],
  'nodes that are an object': [
    () => system({ nodes: { bank: process } }),
    /nodes is an object; .*nodes: \(\) => \(\{ \.\.\. \}\)/,
  ],
  'nodes without parentheses around the object': [
    () =>
      system({
        nodes: () => {
          process;
        },
      }),
    /nodes returns nothing.*\(\) => \(\{ \.\.\. \}\)/,
  ],
  'no nodes': [() => system({ nodes: undefined }), /nodes is undefined; it must be a function/],
  'no definition': [() => defineSystem(asUntyped(undefined)), /defineSystem was given undefined/],
  'an option of a property': [
    () => systemWithProperty(invariant('small', () => true, asUntyped({ premis: () => true }))),
    /property "small" .* has no field "premis"; did you mean "premise"\?/,
  ],
  'a predicate that returns nothing': [
    () =>
      systemWithProperty(
        invariant(
          'small',
          asUntyped(({ observed }: { observed: number }) => {
            observed < 1;
          }),
        ),
      ),
    /property "small" .*the predicate returns nothing.*write return/,
  ],
  'a predicate that is async': [
    () =>
      systemWithProperty(
        invariant(
          'small',
          asUntyped(async () => true),
        ),
      ),
    /property "small" .*the predicate is async/,
  ],
  'a function among the properties': [
    () => systemWithProperty(() => true),
    /has .* among its properties/,
  ],
  'properties that are an object': [
    () => system({ properties: { small: () => true } }),
    /properties is .*it must be a list/,
  ],
  'a field of a variant': [
    () => variant(system({}), 'lossy', asUntyped({ netwrok: { loss: true } })),
    /variant "payment\/lossy" has no field "netwrok"; did you mean "network"\?/,
  ],
  'a field of a transition system': [
    () => abstractSystem({ boundry: () => true }),
    /system "counter" has no field "boundry"; did you mean "boundary"\?/,
  ],
  'a field of a process': [
    () => defineProcess(asUntyped({ machine, recovr: () => 0 })),
    /machine "bank" has no field "recovr"; did you mean "recover"\?/,
  ],
  'the machine itself': [
    () => defineProcess(asUntyped(machine)),
    /write defineProcess\(\{ machine \}\)/,
  ],
  'a config in place of a machine': [
    () => defineProcess(asUntyped({ machine: { id: 'bank' } })),
    /the machine is \{"id":"bank"\}; it must be made by createMachine/,
  ],
  'a delay that is a number': [
    () => defineProcess(asUntyped({ machine, delays: { timeout: 100 } })),
    /the delay "timeout" is 100; write constant\(100\)/,
  ],
  'a delay that is a text': [
    () => defineProcess(asUntyped({ machine, delays: { timeout: '100' } })),
    /the delay "timeout" is not a distribution; write constant\(ms\)/,
  ],
  'a field of a choice': [
    () => defineProcess(asUntyped({ machine, choices: [{ event: { type: 'GO' }, wieght: 1 }] })),
    /a choice .* has no field "wieght"; did you mean "weight"\?/,
  ],
  'an operation that is a text': [
    () => defineProcess(asUntyped({ machine, operations: ['GO'] })),
    /an operation is "GO"; it must be an event, an object with a type/,
  ],
  'a recovery that returns nothing': [
    () => defineProcess(asUntyped({ machine, recover: () => {} })),
    /recover returns nothing/,
  ],
  'a field of a family': [
    () => defineFamily(asUntyped({ machine, delay: { patience: constant(1) } })),
    /has no field "delay"; did you mean "delays"\?/,
  ],
  'a field of a node': [
    () => defineNode(asUntyped({ process: { bank: process } })),
    /a node has no field "process"; did you mean "processes"\?/,
  ],
  'a machine among the processes of a node': [
    () => defineNode(asUntyped({ processes: { bank: machine } })),
    /"bank" is not a process; create it with defineProcess/,
  ],
};

for (const [subject, [define, message]] of Object.entries(invalidDefinitions))
  test(`${subject} is rejected with a one-line error`, () => {
    let thrown: unknown;
    try {
      define();
    } catch (error) {
      thrown = error;
    }
    expect(isUserError(thrown), String(thrown)).toBe(true);
    expect((thrown as Error).message).toMatch(message);
  });

test('a defined process and a defined system may be spread into another', () => {
  const first = system({ network: { loss: true } });
  const second = defineSystem({ ...first, name: 'again' } as never);
  expect(defineProcess({ ...process, input: undefined }).machine).toBe(machine);
  expect(instantiate(second).network.loss).toBe(true);
});
