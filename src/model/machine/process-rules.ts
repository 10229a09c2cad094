/** Checks of the options of `defineProcess`, `defineFamily` and `defineNode`. */
import type { AnyStateMachine } from 'xstate';
import { type Distribution, validateDistribution } from '../data/distribution.ts';
import { UserError } from '../data/errors.ts';
import { formatValue, rejectUnknownFields } from '../data/fields.ts';
import { validateReturnsValue, validateSynchronous } from '../data/user-functions.ts';
import { handlesEvent } from './handled-events.ts';
import { rejectUnsupportedXState } from './xstate-support.ts';

/**
 * The valid fields of each kind of options object. test/model/unknown-fields.test-d.ts compares them with the types,
 * because importing the types here would be circular.
 */
export const knownFields = {
  /**
   * Includes the fields of a defined process, because users may spread an existing process into the options of a new
   * one.
   */
  process: {
    machine: true,
    input: true,
    delays: true,
    recover: true,
    operations: true,
    commands: true,
    isMain: true,
    qualifiesSenders: true,
    isQueue: true,
    engine: true,
    optionsFor: true,
    choices: true,
    dynamicChoices: true,
    suspects: true,
    work: true,
    clock: true,
    ignoresClock: true,
    liveness: true,
    queuedCopies: true,
    hears: true,
    isExternal: true,
    alerts: true,
    origin: true,
    kind: true,
  },
  choice: { event: true, weight: true, after: true, immediate: true },
  node: { processes: true, families: true, origin: true, kind: true },
} as const;

type UnvalidatedOptions = Readonly<Record<string, unknown>>;

/**
 * Whether the value is an XState machine. Throws a {@link UserError} for a machine of an unsupported version: every
 * machine of a user passes through here before it starts.
 */
export function isMachine(value: unknown): value is AnyStateMachine {
  const { root, transition, __xstatenode } = (value ?? {}) as UnvalidatedOptions;
  // A machine of XState 4 has no root.
  if (typeof transition !== 'function' || (typeof root !== 'object' && __xstatenode !== true))
    return false;
  rejectUnsupportedXState(value as AnyStateMachine);
  return true;
}

/** Validates the options of `defineProcess` or `defineFamily`; `caller` is the function's name. */
export function validateProcess(options: unknown, caller: string): void {
  if (isMachine(options))
    throw new UserError(
      `${caller} was given the machine "${options.id}" itself; write ${caller}({ machine })`,
      'invalid-machine',
    );
  if (typeof options !== 'object' || options === null)
    throw new UserError(
      `${caller} was given ${formatValue(options)}; write ${caller}({ machine })`,
      'invalid-machine',
    );
  const { machine, delays, recover, suspects, choices, operations } = options as UnvalidatedOptions;
  const { work, clock, hears } = options as UnvalidatedOptions;
  if (!isMachine(machine)) {
    rejectUnknownFields(options, knownFields.process, 'a process');
    throw new UserError(
      `${caller}: the machine is ${formatValue(machine)}; it must be made by createMachine or setup(...).createMachine`,
      'invalid-machine',
    );
  }
  const label = `the process of machine "${machine.id}"`;
  rejectUnknownFields(options, knownFields.process, label);
  for (const [name, delay] of Object.entries(delays ?? {})) validateDelay(name, delay, label);
  if (recover !== undefined) validateReturnsValue(recover, `${label}: recover`);
  for (const [name, peers] of Object.entries(suspects ?? {}))
    if (!Array.isArray(peers) && peers !== undefined)
      validateReturnsValue(peers, `${label}: the suspects of "${name}"`);
  validateList(choices, 'choices', label);
  validateList(operations, 'operations', label);
  validateList((options as UnvalidatedOptions).commands, 'commands', label);
  validateList(work, 'work', label);
  for (const choice of (choices ?? []) as readonly unknown[])
    rejectUnknownFields(choice, knownFields.choice, `a choice of ${label}`);
  for (const operation of (operations ?? []) as readonly unknown[])
    if (typeof (operation as UnvalidatedOptions | null)?.type !== 'string')
      throw new UserError(
        `${label}: an operation is ${formatValue(operation)}; it must be an event, an object with a type`,
        'invalid-machine',
      );
  if (clock !== undefined && typeof clock !== 'boolean' && clock !== 'in-runs')
    throw new UserError(
      `${label}: clock is ${formatValue(clock)}; it must be true or false, or "in-runs"`,
      'invalid-machine',
    );
  if (hears !== undefined && caller === 'defineFamily')
    throw new UserError(
      `${label}: only a declared process can subscribe to marks, not an instance of a family`,
      'invalid-machine',
    );
  if (hears !== undefined) validateHears(hears, machine, label);
}

function validateHears(hears: unknown, machine: AnyStateMachine, label: string): void {
  const isList = Array.isArray(hears) && hears.every((name) => typeof name === 'string');
  if (hears !== 'all' && !isList)
    throw new UserError(
      `${label}: hears is ${formatValue(hears)}; it must be 'all', or a list of names of marks`,
      'invalid-machine',
    );
  if (!handlesEvent(machine, 'MARKED'))
    throw new UserError(
      `${label} subscribes to marks, but no state handles the event MARKED`,
      'invalid-machine',
    );
}

function validateDelay(name: string, delay: unknown, label: string): void {
  if (delay === undefined) return;
  const delayLabel = `${label}: the delay "${name}"`;
  if (typeof delay === 'function') validateReturnsValue(delay, delayLabel);
  else if (typeof delay === 'number')
    throw new UserError(
      `${delayLabel} is ${delay}; write constant(${delay}) for a fixed delay in ms`,
      'invalid-machine',
    );
  else validateDistribution(delay as Distribution, delayLabel);
}

function validateList(value: unknown, name: string, label: string): void {
  if (value !== undefined && !Array.isArray(value))
    throw new UserError(
      `${label}: ${name} is ${formatValue(value)}; it must be a list`,
      'invalid-machine',
    );
}

/** Validates the options of `defineNode`. */
export function validateNode(options: unknown): void {
  rejectUnknownFields(options, knownFields.node, 'a node');
  const { processes, families } = options as UnvalidatedOptions;
  for (const [kind, caller, definitions] of [
    ['process', 'defineProcess', processes],
    ['family', 'defineFamily', families],
  ] as const) {
    if (
      typeof (definitions ?? {}) !== 'object' ||
      (kind === 'process' && definitions === undefined)
    )
      throw new UserError(
        `defineNode: the ${kind === 'process' ? 'processes' : 'families'} are ${formatValue(definitions)}; it must be an object with ${caller}({ machine }) by name`,
        'invalid-machine',
      );
    for (const [name, definition] of Object.entries(definitions ?? {}))
      if ((definition as UnvalidatedOptions | undefined)?.kind !== kind)
        throw new UserError(
          `defineNode: "${name}" is not a ${kind}; create it with ${caller}({ machine })`,
          'invalid-machine',
        );
  }
}

/**
 * Rejects an async machine function, because a step does not await promises. Unless `mayReturnNothing` is set, also
 * rejects a function that returns nothing. Values that are not functions are accepted.
 */
export function rejectPromise(value: unknown, label: string, mayReturnNothing = false): void {
  if (typeof value !== 'function') return;
  validateSynchronous(
    value,
    label,
    "call a service for asynchronous work: emit(send('service', request)), and handle its reply as an event",
  );
  if (!mayReturnNothing) validateReturnsValue(value, label);
}
