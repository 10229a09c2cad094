/**
 * The frame that the output of every verdict shares: a heading for each failure, then its trace, then the commands to
 * run next, and last the summary.
 */
import type { Verdict } from '../../index.ts';
import type { Entry } from '../verdict/phrases.ts';
import { paint, paintVerdict, type Terminal, wrapText } from './layout.ts';

const labelWidth = 9;
const textColumn = labelWidth + 2;

const isPresent = (entry: Entry): entry is readonly [string, string, Entry[2]] => Boolean(entry[1]);

/** `FAIL  charged once  payment.ts:34`, and below it what the property means. */
export function failureHeading(
  name: string,
  location: string | undefined,
  meaning: readonly string[],
  { width, hasColour }: Terminal,
): string {
  const where = location === undefined ? '' : `  ${location}`;
  return [
    wrapText(
      `${paint('red', 'FAIL', hasColour)}  ${paint('bold', name, hasColour)}${where}`,
      width,
      0,
      6,
    ),
    ...meaning.map((sentence) => wrapText(sentence, width, 6)),
  ].join('');
}

/** Commands, one per line. They are not wrapped, because users copy them. */
export function commandsText(commands: readonly Entry[], { hasColour }: Terminal): string {
  return commands
    .filter(isPresent)
    .map(
      ([label, command]) => `${paint('dim', label.padStart(labelWidth), hasColour)}  ${command}\n`,
    )
    .join('');
}

/** The last lines of the output: the verdict, and entries on its bounds and assumptions. */
export function summaryText(
  verdict: Verdict,
  sentence: string,
  entries: readonly (Entry | undefined)[],
  terminal: Terminal,
): string {
  const first: Entry = ['Verdict', paintVerdict(verdict, sentence, terminal.hasColour)];
  return entriesText([first, ...entries.filter((entry) => entry !== undefined)], terminal);
}

/** Labelled lines of a summary. */
export function entriesText(entries: readonly Entry[], { width, hasColour }: Terminal): string {
  return entries
    .filter(isPresent)
    .map(([label, text, form]) => {
      if (form === 'command') return commandsText([[label, text]], { width, hasColour });
      const bullet = form === 'item' ? '- ' : '';
      const indent = textColumn + bullet.length;
      const wrapped = bullet + wrapText(text, width, indent).slice(indent);
      return `${paint('dim', label.padStart(labelWidth), hasColour)}  ${wrapped}`;
    })
    .join('');
}

/** Joins the parts of an output with one empty line between them. Empty parts are left out. */
export function sections(...parts: readonly (string | false | undefined)[]): string {
  return parts
    .flatMap((part) => (part ? part.replace(/^\n+|\n+$/g, '') : []))
    .filter((part) => part !== '')
    .map((part) => `${part}\n`)
    .join('\n');
}
