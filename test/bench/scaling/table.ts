/** Prints how a cost grows from an ordinary input to one ten times as large. */

export const factor = 10;

/** Garbage collection and a busy machine can add half to a linear cost. */
const limit = 1.5 * factor;

export function printRow(label: string, cells: readonly string[], ...growths: number[]): void {
  const mark = growths.some((growth) => growth > limit) ? '  GROWS FASTER THAN ITS JOB' : '';
  console.log(`${label.padEnd(42)}${cells.map((cell) => cell.padStart(14)).join('')}${mark}`);
}

/** The rows whose label contains one of the words, or else all. */
export function selected<Row>(rows: Readonly<Record<string, Row>>, words: readonly string[]) {
  const labels = Object.keys(rows);
  const unknown = words.find((word) => !labels.some((label) => label.includes(word)));
  if (unknown !== undefined)
    throw new Error(`no row has "${unknown}"; the rows are: ${labels.join('; ')}`);
  return Object.entries(rows).filter(
    ([label]) => words.length === 0 || words.some((word) => label.includes(word)),
  );
}
