/** The generated parts of a lesson's file: the folds around its code, and its stored output. The site ignores both. */

export const foldStart = '<details><summary>Code</summary><!-- generated -->';
export const foldEnd = '</details><!-- generated -->';
export const outputStart = '<!-- generated output -->';
export const outputEnd = '<!-- end of generated output -->';

/** For each line, whether it is generated. Throws if stored output is not closed, so that no prose is taken for it. */
function generatedLines(lines: readonly string[]): readonly boolean[] {
  let end = -1;
  return lines.map((text, index) => {
    if (text === outputStart) {
      end = lines.findIndex((other, at) => at > index && [outputStart, outputEnd].includes(other));
      if (lines[end] !== outputEnd)
        throw new Error(`line ${index + 1}: the stored output does not end with ${outputEnd}`);
    }
    return index <= end || text === foldStart || text === foldEnd;
  });
}

/** The lines of a lesson. Generated ones are empty, so the others keep their numbers. */
export function authoredLines(markdown: string): readonly string[] {
  const lines = markdown.split(/\r?\n/);
  const isGenerated = generatedLines(lines);
  return lines.map((text, index) => (isGenerated[index] ? '' : text));
}

/** The lesson without its generated parts, and without the empty line after each. */
export function withoutGenerated(markdown: string): string {
  const lines = markdown.split(/\r?\n/);
  const isGenerated = generatedLines(lines);
  return lines
    .filter((text, index) => !isGenerated[index] && !(text === '' && isGenerated[index - 1]))
    .join('\n');
}
