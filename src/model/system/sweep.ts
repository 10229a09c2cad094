/** Parameter sweeps as a system declares them, and the validation of their form. `compare` runs them. */
import { UserError } from '../data/errors.ts';
import { type FieldsOf, formatValue, rejectUnknownFields } from '../data/fields.ts';
import type { ParameterValue } from '../data/parameters.ts';
import { isRecord } from '../data/schemas.ts';

/** A bound that a setting must meet, or the direction in which a value is best. */
export type Objective =
  'lowest' | 'highest' | { readonly atLeast?: number; readonly atMost?: number };

/**
 * Values of parameters, of which `compare` runs every combination.
 *
 *     { vary: { timeoutMs: [50, 100, 400] }, objectives: { availability: { atLeast: 0.99 }, p99Ms: 'lowest' } }
 */
export interface Sweep {
  readonly vary: Readonly<Record<string, readonly ParameterValue[]>>;
  /** Default: the first that the system declares. */
  readonly scenario?: string;
  /** By the name of a metric, or of a numeric parameter. At most one is `lowest` or `highest`. */
  readonly objectives?: Readonly<Record<string, Objective>>;
  /** A later response does not count as available. Default: that of the scenario, or 1,000. */
  readonly answerWithinMs?: number;
}

const sweepFields: FieldsOf<Sweep> = {
  vary: true,
  scenario: true,
  objectives: true,
  answerWithinMs: true,
};

/** Validates the form of `sweeps`. Names and values are validated when a sweep is planned. */
export function validateSweeps(sweeps: unknown, owner: string): void {
  if (sweeps === undefined) return;
  if (!isRecord(sweeps) || (isRecord(sweeps.vary) && !isRecord(sweeps.vary.vary)))
    throw new UserError(
      `the sweeps of ${owner} have no names; write sweeps: { NAME: { vary: { ... } } }`,
      'invalid-system',
    );
  for (const [name, sweep] of Object.entries(sweeps)) {
    const label = `sweep "${name}" of ${owner}`;
    const reject = (field: string, value: unknown, expected: string): never => {
      throw new UserError(
        `${label}: ${field} is ${formatValue(value)}; it must be ${expected}`,
        'invalid-system',
      );
    };
    rejectUnknownFields(sweep, sweepFields, label);
    const { vary, objectives = {}, answerWithinMs = 1 } = sweep as Sweep;
    if (!(Number.isFinite(answerWithinMs) && answerWithinMs > 0))
      reject('answerWithinMs', answerWithinMs, 'a number of milliseconds above zero');
    if (!isRecord(vary)) reject('vary', vary, 'lists by parameter, such as { attempts: [1, 3] }');
    for (const [parameter, values] of Object.entries(vary))
      if (!Array.isArray(values) || values.length === 0)
        reject(`vary.${parameter}`, values, 'a list of one or more values');
    if (!isRecord(objectives))
      reject(
        'objectives',
        objectives,
        'given by name, such as { availability: { atLeast: 0.99 } }',
      );
    for (const [metric, objective] of Object.entries(objectives)) {
      if (objective === 'lowest' || objective === 'highest') continue;
      const bounds = isRecord(objective) ? Object.values(objective) : [];
      if (bounds.length === 0 || !bounds.every(Number.isFinite))
        reject(
          `objectives.${metric}`,
          objective,
          "'lowest', 'highest', { atLeast: NUMBER } or { atMost: NUMBER }",
        );
      rejectUnknownFields(
        objective,
        { atLeast: true, atMost: true },
        `${label}: objectives.${metric}`,
      );
    }
  }
}
