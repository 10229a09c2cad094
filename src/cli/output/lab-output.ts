/** What `lab` prints. */
import type { Grade, RequirementResult } from '../../labs/index.ts';
import { wrapText } from '../../reports/text/layout.ts';

const margin = 10;

/** The points, and the reason and counterexample of each failed requirement. */
export function gradeText(grade: Grade, width: number): string {
  const { title, requirements, error } = grade;
  const heading = `${title}\n${score(grade)} points\n\n`;
  if (error !== undefined) return heading + wrapText(error, width);
  return heading + requirements.map((requirement) => requirementText(requirement, width)).join('');
}

/** Formats one submission as a line with its score and failed requirements, or its error, which names the file. */
export function gradeLine(grade: Grade, file: string): string {
  const failed = grade.requirements.flatMap(({ failure }, index) => (failure ? [index + 1] : []));
  const details = failed.length === 0 ? '' : `  failed: ${failed.join(', ')}`;
  return `${score(grade).padStart(margin - 2)}  ${grade.error ?? file + details}\n`;
}

/** One submission in the output of `--json`. */
export function gradeJson({ points, maxPoints, requirements, error }: Grade, file: string) {
  return {
    file,
    points,
    maxPoints,
    error,
    requirements: requirements.map(({ failure, ...result }) => ({
      ...result,
      reason: failure?.reason,
      trace: failure?.trace,
    })),
  };
}

const score = ({ points, maxPoints }: Grade | RequirementResult): string =>
  `${points} of ${maxPoints}`;

function requirementText(result: RequirementResult, width: number): string {
  const { title, failure } = result;
  const line =
    score(result)
      .padStart(margin - 2)
      .padEnd(margin) + wrapText(title, width, margin).trimStart();
  if (failure === undefined) return line;
  const { reason, trace, hint } = failure;
  return [
    line,
    wrapText(reason, width, margin),
    trace === undefined ? '' : `\n${trace.trimEnd().replace(/^(?=.)/gm, '      ')}\n\n`,
    hint === undefined ? '' : wrapText(`Hint: ${hint}`, width, margin),
    '\n',
  ].join('');
}
