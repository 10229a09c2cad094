/** Cells: measured values, each paired with its expected value. */

/**
 * Where an expected value comes from. `published`: printed in a paper or produced by its authors' tool. `derived`: a
 * formula, reference model or claim of this project. `fitted`: published, but the model's inputs were tuned to it.
 */
export type Basis = 'published' | 'derived' | 'fitted';

export interface Cell {
  /** The table or figure the cell belongs to. */
  readonly figure: string;
  readonly what: string;
  readonly claim: string;
  /** Where the claim comes from. */
  readonly source: string;
  /** `no data` if a run or check produced no result. */
  readonly found: string;
  /** Whether the measured value is within the stated tolerance. */
  readonly isEqual: boolean;
  /**
   * Whether the value is outside the tolerance although its confidence interval overlaps it, so that more runs are
   * needed.
   */
  readonly isInconclusive?: boolean;
  readonly basis: Basis;
}

/** Whether the measurement contradicts the claim. */
export const contradictsClaim = ({ isEqual, isInconclusive }: Cell): boolean =>
  !isEqual && isInconclusive !== true;

/** Sets the basis of the cells, which is `derived` by default. */
export function withBasis(basis: Basis, cells: readonly Cell[]): readonly Cell[] {
  return cells.map((entry) => ({ ...entry, basis }));
}

/** Marks a mismatching cell as inconclusive if its confidence interval still allows a match. */
export function unlessUncertain(comparison: Cell, mayBeEqual: boolean): Cell {
  return !comparison.isEqual && mayBeEqual ? { ...comparison, isInconclusive: true } : comparison;
}

/** One sentence for each basis that occurs, such as `12 of 14 published figures match`, with counts of the rest. */
export function matchSummary(cells: readonly Cell[]): readonly string[] {
  return (['published', 'fitted', 'derived'] as const).flatMap((basis) => {
    const basisCells = cells.filter((entry) => entry.basis === basis);
    if (basisCells.length === 0) return [];
    const equalCount = basisCells.filter(({ isEqual }) => isEqual).length;
    const differentCount = basisCells.filter(contradictsClaim).length;
    const uncertainCount = basisCells.length - equalCount - differentCount;
    const mismatchNotes = [
      ...(differentCount > 0 ? [`${differentCount} different`] : []),
      ...(uncertainCount > 0 ? [`${uncertainCount} with too few runs to tell`] : []),
    ];
    const suffix = mismatchNotes.length === 0 ? '' : ` (${mismatchNotes.join(', ')})`;
    return [
      `${formatCount(equalCount)} of ${formatCount(basisCells.length)} ${basis} figures match${suffix}`,
    ];
  });
}

/** Creates a cell that compares a measured value with its claim exactly. A missing value never matches. */
export function cell(
  figure: string,
  description: string,
  claim: string | number,
  source: string,
  measured: string | number | undefined,
): Cell {
  return {
    figure,
    what: description,
    claim: String(claim),
    source,
    found: measured === undefined ? 'no data' : String(measured),
    isEqual: measured !== undefined && String(measured) === String(claim),
    basis: 'derived',
  };
}

/**
 * A cell whose claim is a range, a curve or a value with a tolerance; the caller decides whether it is met.
 */
export function toleratedCell(
  figure: string,
  description: string,
  claim: string,
  source: string,
  measured: string,
  isEqual: boolean,
): Cell {
  return { figure, what: description, claim, source, found: measured, isEqual, basis: 'derived' };
}

/** Formats an integer with thousands separators: `45,523`. */
export function formatCount(value: number): string {
  return String(value).replace(/\B(?=(\d{3})+$)/g, ',');
}
