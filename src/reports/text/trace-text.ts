/** A failure as the commands and the matchers print it: the property, its trace, and the values that violate it. */
import {
  causesParagraphs,
  changeMarker,
  conclusionOf,
  describeSelection,
  type ExplainedReplay,
  meaningOf,
} from '../story/causes.ts';
import type { Paragraph } from '../story/paragraph.ts';
import { finalSentences, storyParts, type TraceSource } from '../story/story.ts';
import { fullFormat } from '../story/words.ts';
import { pluralize } from '../verdict/phrases.ts';
import { paint, type Terminal, wrapText } from './layout.ts';
import { failureHeading, sections } from './summary.ts';

interface FailureOptions {
  /** The heading of the trace, such as `Shortest counterexample`. */
  readonly title: string;
  /** The name of a failure that violates no property. Default: the run is stuck. */
  readonly name?: string;
  /** Gives the file and line of a property. */
  readonly locate: (property: string) => string | undefined;
  /** Whether to print every step, and not only the causes. */
  readonly showsAllSteps: boolean;
}

export function failureText(
  source: ExplainedReplay,
  options: FailureOptions,
  io: Terminal,
): string {
  const { title, name = 'the run is stuck', locate, showsAllSteps } = options;
  const { causes, calls: _, ...replayed } = source;
  const { property, facts, drops = [] } = causes;
  const [extent, steps] = showsAllSteps
    ? [pluralize(source.trace.length, 'step'), fullTraceText(replayed, io)]
    : [describeSelection(source), rowsText(causesParagraphs(source), io)];
  return sections(
    property === undefined
      ? failureHeading(name, undefined, [], io)
      : failureHeading(property.name, locate(property.name), meaningOf(property), io),
    wrapText(`${title} (${extent}):`, io.width) + steps,
    showsAllSteps &&
      drops.map(({ step, text }) => wrapText(`In step ${step + 1}, ${text}.`, io.width)).join(''),
    [
      facts.length === 0
        ? ''
        : `${property === undefined ? 'In the last state' : 'The property reads'}:\n`,
      ...facts.map((fact) => wrapText(fact, io.width, 2, 4)),
      ...conclusionOf(source).map((sentence) => wrapText(sentence, io.width)),
    ].join(''),
  );
}

/** Every step of a trace with nothing truncated, between its first and its last state. */
export function fullTraceText(source: TraceSource, io: Terminal): string {
  const { opening, paragraphs } = storyParts(source, fullFormat);
  const wrap = (sentences: readonly string[]) =>
    sentences.map((sentence) => wrapText(sentence, io.width)).join('');
  return sections(wrap(opening.slice(-1)), rowsText(paragraphs, io), wrap(finalSentences(source)));
}

function rowsText(rows: readonly Paragraph[], { width, hasColour }: Terminal): string {
  const margin = rows.reduce((widest, { when }) => Math.max(widest, when.length), 6) + 2;
  const lines = rows.flatMap(({ when, sentences, source }) =>
    sentences.map((sentence, index) => {
      const isChange = sentence.startsWith(changeMarker);
      const text = wrapText(sentence, width, margin, isChange ? 2 : 0).slice(margin, -1);
      const line = `${(index === 0 ? when : '').padStart(margin - 2)}  ${paint('dim', text, hasColour && isChange)}`;
      if (index > 0 || source === undefined) return `${line}\n`;
      const fits = (line.split('\n').at(-1) as string).length + 2 + source.length <= width;
      return `${line}${fits ? '  ' : `\n${' '.repeat(margin)}`}${paint('dim', source, hasColour)}\n`;
    }),
  );
  return lines.join('');
}
