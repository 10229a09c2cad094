/** A project's policy for findings: which are suppressed, how severe each rule is, and which fail the command. */
import { type Severity, type SourceFinding, severities } from './finding.ts';

/** Suppresses the findings that match all of its given fields. */
export interface Suppression {
  readonly rule?: string | undefined;
  /** A pattern for {@link matchesGlob}; it may end in `#Name` for one workflow of a file. */
  readonly file?: string | undefined;
  /** The state, task or element at which the finding is reported: its name, or in BPMN its id. */
  readonly state?: string | undefined;
  readonly reason: string;
}

export interface Policy {
  readonly suppress?: readonly Suppression[] | undefined;
  /** Severity overrides by rule id. Each applies to all findings of its rule. */
  readonly severity?: Readonly<Record<string, Severity>> | undefined;
}

export type FailOn = Severity | 'never';

export const failLevels: readonly FailOn[] = [...severities, 'never'];

export const fails = ({ severity }: SourceFinding, failOn: FailOn): boolean =>
  failOn !== 'never' && severities.indexOf(severity) <= severities.indexOf(failOn);

export type Suppressed<F> = F & { readonly suppression: Suppression };

/**
 * Applies a policy to a file's findings, and sorts them by severity. `file` is relative to the patterns' base folder.
 */
export function applyPolicy<F extends SourceFinding & { readonly ids?: readonly string[] }>(
  originalFindings: readonly F[],
  file: string,
  { suppress = [], severity = {} }: Policy,
): { readonly findings: readonly F[]; readonly suppressed: readonly Suppressed<F>[] } {
  const applicable = suppress.filter(
    (entry) =>
      entry.file === undefined ||
      [file, file.replace(/#[^/]*$/, '')].some((path) => matchesGlob(entry.file as string, path)),
  );
  const findings: F[] = [];
  const suppressed: Suppressed<F>[] = [];
  for (const original of originalFindings) {
    const finding = { ...original, severity: severity[original.rule] ?? original.severity };
    const suppression = applicable.find(
      ({ rule = finding.rule, state }) =>
        rule === finding.rule &&
        [undefined, finding.states[0] ?? '', finding.ids?.[0] ?? ''].includes(state),
    );
    if (suppression === undefined) findings.push(finding);
    else suppressed.push({ ...finding, suppression });
  }
  const rank = (finding: F): number => severities.indexOf(finding.severity);
  return { findings: findings.sort((a, b) => rank(a) - rank(b)), suppressed };
}

/**
 * Glob matching: `*` matches within one path segment, `**` any number of folders. A folder matches all its contents.
 */
export function matchesGlob(pattern: string, path: string): boolean {
  const segments = path.split('/');
  let positions = [0];
  for (const part of pattern.split('/').filter((segment) => segment !== '' && segment !== '.')) {
    const [first] = positions;
    if (first === undefined) return false;
    if (part === '**')
      positions = Array.from({ length: segments.length - first + 1 }, (_, step) => first + step);
    else
      positions = positions
        .filter(
          (position) =>
            position < segments.length && matchesName(part, segments[position] as string),
        )
        .map((position) => position + 1);
  }
  return positions.length > 0;
}

function matchesName(pattern: string, name: string): boolean {
  const [head = '', ...parts] = pattern.split('*');
  const tail = parts.pop();
  if (tail === undefined) return name === head;
  let position = head.length;
  for (const part of parts) {
    const matchIndex = name.indexOf(part, position);
    if (matchIndex < 0) return false;
    position = matchIndex + part.length;
  }
  return name.startsWith(head) && name.endsWith(tail) && position <= name.length - tail.length;
}
