/** The violations that the user has set aside, so that the search goes on. */
import { UserError } from '../../model/data/errors.ts';
import { formatValue } from '../../model/data/fields.ts';
import type { InterruptionLog } from '../journal/interruption-log.ts';
import type { Subject } from './runner.ts';

/** A violating run that was set aside. */
export interface KnownFinding {
  readonly finding: string;
  readonly properties: readonly string[];
}

const start = 'start';
const maxSuggestionLength = 60;

/** The first of the findings that describes a run which violates these properties. */
export function knownFindingOf(
  { setAside: findings, system }: Subject,
  properties: readonly string[],
  { hasInterruptedStart, requests }: InterruptionLog,
): KnownFinding | undefined {
  const finding = findings.find((text) => {
    if (properties.includes(text)) return properties.every((name) => findings.includes(name));
    // The name of a property, such as "paid", is often a part of a statement too.
    if (system.properties.some(({ name }) => name === text)) return false;
    if (text === start) return hasInterruptedStart;
    return [...requests].some((request) => request.toLowerCase().includes(text.toLowerCase()));
  });
  return finding === undefined ? undefined : { finding, properties };
}

/** What would set aside a run that violates the property. */
export function suggestFinding(property: string, log: InterruptionLog): string {
  const [request] = log.requests;
  return log.hasInterruptedStart
    ? start
    : (request?.slice(0, maxSuggestionLength).trim() ?? property);
}

export function validateFindings(findings: readonly string[] = []): readonly string[] {
  if (Array.isArray(findings) && findings.every((text) => typeof text === 'string' && text.trim()))
    return [...new Set(findings)];
  throw new UserError(
    `setAside is ${formatValue(findings)}; it must be a list, each entry "start", a part of a request, or the name of a property`,
    'invalid-option',
  );
}
