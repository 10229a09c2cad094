/** Keeps the arrows of a machine narrow: long guards become numbered footnotes, and long lists of events wrap. */

/** In characters. A guard that stands on several arrows widens the chart more. */
const maxWidths = { guard: 36, repeatedGuard: 22, line: 30 };

const guardPattern = /\[(.+)\]$/gm;

export function shortLabels(labels: readonly string[]) {
  const counts = new Map<string, number>();
  for (const [, guard = ''] of labels.join('\n').matchAll(guardPattern))
    counts.set(guard, (counts.get(guard) ?? 0) + 1);
  const long = [...counts].flatMap(([guard, count]) =>
    guard.length > (count > 2 ? maxWidths.repeatedGuard : maxWidths.guard) ? guard : [],
  );
  const numbers = new Map(long.map((guard, index) => [guard, `[${index + 1}]`]));
  return {
    labels: labels.map((label) =>
      label
        .replace(guardPattern, (whole, guard) => numbers.get(guard) ?? whole)
        .replace(/.+/g, wrap),
    ),
    footnotes: [...numbers].map(([guard, number]) => `${number} ${guard}`),
  };
}

/** Breaks after a comma or before the guard. The indent tells a continued line from an eventless transition. */
function wrap(line: string): string {
  const [first = '', ...parts] = line.split(/(?<=,) | (?=\[\D)/);
  const lines = [first];
  for (const part of parts)
    lines.push(
      `${lines.at(-1)} ${part}`.length > maxWidths.line
        ? `\u00a0\u00a0${part}`
        : `${lines.pop()} ${part}`,
    );
  return lines.join('\n');
}
