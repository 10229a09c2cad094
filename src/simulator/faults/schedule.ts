/** Validates fault schedules: each fault must match the catalogue and name nodes of the system. */
import { UserError } from '../../model/data/errors.ts';
import {
  booleanSchema,
  distributionSchema,
  durationSchema,
  fractionSchema,
  isRecord,
  listOf,
  nonEmptyStringSchema,
  objectSchema,
  oneOf,
  pairOf,
  positiveIntegerSchema,
  positiveSchema,
  type Schema,
  timeOffsetSchema,
  unionSchema,
  validateSchema,
} from '../../model/data/schemas.ts';
import type { CrashPoint, Fault, Schedule, Span } from '../../model/situation/faults.ts';
import type { Instance } from '../../model/system/instance.ts';
import { validateBrownout } from './brownout.ts';
import {
  allFaultKinds,
  type CatalogueEntry,
  catalogue,
  type Field,
  isProcessFault,
} from './catalogue.ts';
import { targetsLeader, validateLeaderFault } from './leader.ts';
import { validateProcessFault } from './process-faults.ts';

/** Returns the schedule if it is valid for the system. Throws a {@link UserError} otherwise. */
export function validateSchedule(instance: Instance, schedule: Schedule): Schedule {
  validateFaults(schedule);
  validateRepetitions(schedule);
  for (const [index, fault] of schedule.entries()) {
    if (targetsLeader(instance, fault))
      validateLeaderFault(instance, fault, faultLabel(fault, index));
    else validateNodes(instance, fault);
    if (isProcessFault(fault)) validateProcessFault(instance, fault, faultLabel(fault, index));
    else if (fault.fault === 'error') validateBrownout(instance, fault, faultLabel(fault, index));
    if ('shape' in fault && fault.shape === 'primaries' && instance.system.primaries === undefined)
      throw new UserError(
        `${faultLabel(fault, index)}: "${instance.system.name}" does not declare its primaries; declare \`primaries\`, or use another shape`,
        'invalid-faults',
      );
  }
  return schedule;
}

/** Throws a {@link UserError} unless this is a well-formed list of faults. `source` names it in messages. */
export function validateFaults(faults: unknown, source?: string): asserts faults is Schedule {
  const prefix = source === undefined ? '' : `${source}: `;
  validateSchema(faultListSchema, faults, source ?? 'the faults');
  for (const [index, fault] of (faults as Schedule).entries()) {
    const label = `${prefix}${faultLabel(fault, index)}`;
    validateSchema(faultSchema, fault, label);
    const { problem }: CatalogueEntry<never> = catalogue[fault.fault];
    const message = problem?.(fault as never) ?? repeatError(fault);
    if (message !== undefined) throw new UserError(`${label}: ${message}`, 'invalid-faults');
  }
}

const faultListSchema = listOf(() => undefined, 'a list of faults');
const nodeSchema = nonEmptyStringSchema('the name of a node');
const nodesSchema = listOf(nodeSchema, 'a list of nodes');

const fieldSchemas: Readonly<Record<Exclude<Field['kind'], 'word'>, Schema>> = {
  node: nodeSchema,
  nodes: nodesSchema,
  groups: listOf(nodesSchema, 'a list of groups of nodes'),
  links: listOf(pairOf(nodeSchema, 'a pair of nodes'), 'a list of pairs of nodes'),
  duration: durationSchema,
  shift: timeOffsetSchema,
  factor: positiveSchema,
  probability: fractionSchema,
  boolean: booleanSchema,
  flag: booleanSchema,
  mark: nonEmptyStringSchema('the name of a mark'),
  law: distributionSchema,
  point: objectSchema<CrashPoint>(
    { moment: oneOf(['before', 'after']), nth: positiveIntegerSchema },
    {
      message: nonEmptyStringSchema('the name of a message or record'),
      any: oneOf(['send', 'receive', 'write', 'decision']),
    },
  ),
  repeat: objectSchema<NonNullable<Span['repeat']>>(
    { everyMs: positiveSchema, times: positiveIntegerSchema },
    {},
  ),
};

const faultSchema = unionSchema(
  'fault',
  Object.fromEntries(allFaultKinds.map((kind) => [kind, schemaOfKind(kind)])),
);

function schemaOfKind(kind: Fault['fault']): Schema {
  const required: Record<string, Schema> = { fault: () => undefined };
  const optional: Record<string, Schema> = {};
  for (const [key, field] of Object.entries<Field>(catalogue[kind].fields)) {
    const schema = field.kind === 'word' ? oneOf(field.words ?? []) : fieldSchemas[field.kind];
    (field.required === true ? required : optional)[key] = schema;
  }
  return objectSchema<Record<string, unknown>>(required, optional);
}

/** Names a fault in messages: `fault 2 (crash of p1)`. */
function faultLabel(fault: unknown, index: number): string {
  const { fault: kind, node: id } = isRecord(fault) ? fault : {};
  if (typeof kind !== 'string' || !Object.hasOwn(catalogue, kind)) return `fault ${index + 1}`;
  return `fault ${index + 1} (${kind}${typeof id === 'string' ? ` of ${id}` : ''})`;
}

function repeatError(fault: Fault): string | undefined {
  if (!('repeat' in fault) || fault.repeat === undefined) return undefined;
  const { forMs, repeat } = fault;
  if (forMs === undefined) return 'a fault that repeats must end; give forMs';
  if (forMs < repeat.everyMs) return undefined;
  return `it lasts ${forMs} ms and repeats every ${repeat.everyMs} ms; it must end before it repeats`;
}

/** A run queues all repetitions before it starts, even those after its horizon, so they must fit into memory. */
const maxRepetitions = 1_000_000;

function validateRepetitions(schedule: Schedule): void {
  let total = 0;
  for (const [index, fault] of schedule.entries()) {
    const times = ('repeat' in fault ? fault.repeat?.times : undefined) ?? 0;
    total += times;
    if (total > maxRepetitions)
      throw new UserError(
        `${faultLabel(fault, index)}: repeat.times is ${times}, but the faults of a run can repeat at most ${maxRepetitions} times in all; lower it to the length of the run divided by everyMs`,
        'invalid-faults',
      );
  }
}

const nodeFieldKinds: ReadonlySet<string | undefined> = new Set([
  'node',
  'nodes',
  'groups',
  'links',
]);

/** Throws for a node that the fault names and the system does not have. */
function validateNodes(instance: Instance, fault: Fault): void {
  const fields: Readonly<Record<string, Field>> = catalogue[fault.fault].fields;
  const validate = (value: unknown): void => {
    if (Array.isArray(value)) value.forEach(validate);
    else if (value !== undefined) instance.node(value as string);
  };
  for (const key of Object.keys(fault))
    if (nodeFieldKinds.has(fields[key]?.kind)) validate(fault[key as keyof Fault]);
}
