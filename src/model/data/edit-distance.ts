/**
 * Edit distance for "did you mean" suggestions. A transposition counts as one edit (optimal string alignment). It is
 * implemented here because the core depends only on xstate and seedrandom.
 */
export function editDistance(a: string, b: string): number {
  let twoRowsBack: number[] = [];
  let previousRow = Array.from({ length: b.length + 1 }, (_, j) => j);
  for (let i = 1; i <= a.length; i++) {
    const currentRow = [i];
    for (let j = 1; j <= b.length; j++) {
      const substitution = (previousRow[j - 1] ?? 0) + (a[i - 1] === b[j - 1] ? 0 : 1);
      let best = Math.min((previousRow[j] ?? 0) + 1, (currentRow[j - 1] ?? 0) + 1, substitution);
      if (i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1])
        best = Math.min(best, (twoRowsBack[j - 2] ?? 0) + 1);
      currentRow.push(best);
    }
    twoRowsBack = previousRow;
    previousRow = currentRow;
  }
  return previousRow[b.length] ?? 0;
}
