/**
 * Collapses repetitions in a trace, such as retransmissions that get no response. A block of moments (groups of
 * simultaneous trace entries) that repeats several times in a row is shown once, followed by a count.
 */

/** An item of the folded list: a moment, or a note that the preceding block repeats. */
export type Folded =
  | { readonly kind: 'moment'; readonly index: number }
  | {
      readonly kind: 'repeated';
      /** The first and the last moment left out. */
      readonly first: number;
      readonly last: number;
      /** The number of additional repeats of the preceding block of `length` moments. */
      readonly times: number;
      readonly length: number;
    };

/**
 * The maximum length of a block that is folded. Two retransmission timers with different periods produce blocks of up
 * to a dozen moments.
 */
const maxBlockLength = 12;
/** The minimum number of repeats to fold. A single repeat is shown in full, since that is shorter than a note. */
const minRepeatsToFold = 2;

/**
 * Collapses the repeated blocks in a list of moments. Moments are compared by their descriptions, which omit the time.
 */
export function foldRepetitions(descriptions: readonly string[]): readonly Folded[] {
  const folded: Folded[] = [];
  let index = 0;
  while (index < descriptions.length) {
    const block = findRepetition(descriptions, index);
    const length = block?.length ?? 1;
    for (let offset = 0; offset < length; offset++)
      folded.push({ kind: 'moment', index: index + offset });
    index += length;
    if (block === undefined) continue;
    const last = index + block.times * length - 1;
    folded.push({ kind: 'repeated', first: index, last, times: block.times, length });
    index = last + 1;
  }
  return folded;
}

/** The shortest repeated block that begins at index `from`, and its number of additional repeats. */
function findRepetition(
  descriptions: readonly string[],
  from: number,
): { readonly length: number; readonly times: number } | undefined {
  for (let length = 1; length <= maxBlockLength; length++) {
    let end = from + length;
    while (end < descriptions.length && descriptions[end] === descriptions[end - length]) end++;
    const times = Math.floor((end - from) / length) - 1;
    if (times >= minRepeatsToFold) return { length, times };
  }
  return undefined;
}
