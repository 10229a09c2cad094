/**
 * Schemas for the lines of run files. Each message completes the sentence "... is 5; it must be". The faults and
 * workloads of the header are validated by the simulator's own rules.
 */
import * as v from 'valibot';
import type { Decision, Loops, RunFooter, RunHeader, Schedule, Workload } from '../../index.ts';
import { isRecord } from '../../model/data/forms.ts';
import type { RecordedResult } from '../../model/relation/trace.ts';

const name = v.pipe(v.string('a text'), v.nonEmpty('a non-empty string'));
const text = v.string('a text');
const anyNumber = v.number('a number');
const duration = 'a number of milliseconds, zero or more';
const milliseconds = v.pipe(v.number(duration), v.finite(duration), v.minValue(0, duration));
const counting = 'a whole number, zero or more';
const count = v.pipe(v.number(counting), v.safeInteger(counting), v.minValue(0, counting));
const ordinalMessage = 'a whole number, 1 or more';
const ordinal = v.pipe(
  v.number(ordinalMessage),
  v.safeInteger(ordinalMessage),
  v.minValue(1, ordinalMessage),
);

/** A message, an event or an operation: an object with a type and any other fields. */
const typed = v.looseObject({ type: name });

const acting = { crashAfter: v.exactOptional(count), now: v.exactOptional(anyNumber) };
const links = v.array(v.tuple([name, name]), 'a list of pairs of nodes');
const message = { from: name, to: name, message: typed };

const decision = v.variant('type', [
  v.strictObject({
    type: v.literal('deliver'),
    ...message,
    duplicate: v.exactOptional(v.literal(true)),
    ...acting,
  }),
  v.strictObject({
    type: v.literal('drop'),
    ...message,
    cause: v.exactOptional(v.picklist(['loss', 'cut', 'down', 'overflow'])),
    position: v.exactOptional(count),
  }),
  v.strictObject({
    type: v.literal('fire'),
    process: name,
    timer: text,
    waitedMs: v.exactOptional(milliseconds),
    ...acting,
  }),
  v.strictObject({ type: v.literal('choose'), process: name, event: typed, ...acting }),
  v.strictObject({ type: v.literal('invoke'), process: name, operation: typed, ...acting }),
  v.strictObject({ type: v.literal('durable'), node: name, ...acting }),
  v.strictObject({ type: v.literal('loseForce'), node: name, ...acting }),
  v.strictObject({ type: v.literal('failWrite'), node: name, ...acting }),
  v.strictObject({ type: v.literal('crash'), node: name }),
  v.strictObject({ type: v.literal('restart'), node: name, tail: count, ...acting }),
  v.strictObject({ type: v.literal('loseDisk'), node: name }),
  v.strictObject({ type: v.literal('cut'), links }),
  v.strictObject({ type: v.literal('mend'), links: v.exactOptional(links) }),
]) satisfies v.GenericSchema<unknown, Decision>;

const parameter = v.union([v.string(), v.number(), v.boolean()], 'a string, a number or a boolean');
const seedMessage = 'a whole number or a text';
const seed = v.union(
  [v.pipe(v.number(), v.safeInteger(seedMessage)), v.pipe(v.string(), v.nonEmpty(seedMessage))],
  seedMessage,
);
const digest = v.pipe(
  v.string('sixteen hexadecimal digits'),
  v.regex(/^[0-9a-f]{16}$/, 'sixteen hexadecimal digits'),
);

/** The first line of a run file. */
export const headerLine = v.strictObject({
  counterpoint: v.literal('run'),
  version: v.literal(1),
  origin: v.picklist(['run', 'check', 'explorer', 'fuzz']),
  system: name,
  parameters: v.record(v.string(), parameter),
  seed: v.exactOptional(seed),
  scenario: v.exactOptional(text),
  faults: v.exactOptional(v.custom<Schedule>(Array.isArray, 'a list of faults')),
  operations: v.exactOptional(v.custom<Workload>(Array.isArray, 'a list of operations')),
  workload: v.exactOptional(v.custom<Loops>(Array.isArray, 'a list of loops')),
  property: v.exactOptional(text),
  start: v.exactOptional(count),
  copies: v.exactOptional(ordinal),
  loopsFrom: v.exactOptional(count),
  module: v.exactOptional(text),
  release: v.exactOptional(name),
}) satisfies v.GenericSchema<unknown, RunHeader>;

/** Every line between the first and the last. */
export const decisionLine = v.strictObject({ atUs: v.exactOptional(count), decision });

function isStates(value: unknown): boolean {
  return (
    isRecord(value) && Object.values(value).every((one) => one === null || typeof one === 'string')
  );
}

/** The last line. */
export const footerLine = v.strictObject({
  state: digest,
  suspended: v.exactOptional(v.literal(true)),
  undecided: v.exactOptional(text),
  digest: v.exactOptional(digest),
  result: v.exactOptional(
    v.strictObject({
      system: name,
      verdict: v.picklist(['holds', 'violated', 'unknown']),
      violated: v.array(text),
      outcome: v.exactOptional(text),
      reason: v.exactOptional(text),
      // v.record would drop a process named "constructor".
      states: v.custom<RecordedResult['states']>(isStates, 'an object of state names'),
    }),
  ),
  checksum: v.exactOptional(digest),
}) satisfies v.GenericSchema<unknown, RunFooter>;
