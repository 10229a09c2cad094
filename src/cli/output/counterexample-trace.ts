/** Describes a check's counterexample, ending with the facts that contradict the property. */

import { type AnySystem, type Property, type RunFile, replay, type View } from '../../index.ts';
import { propertiesAndLemmas } from '../../model/system/lemmas.ts';
import { contradictionSentence } from '../../reports/story/facts.ts';
import { story } from '../../reports/story/story.ts';
import { wrapText } from './layout.ts';

export interface CounterexampleTrace {
  readonly text: string;
  /** Whether fault-free steps were omitted. */
  readonly isShortened: boolean;
}

export interface TraceLimits {
  readonly width: number;
  /** The maximum number of lines; undefined for no limit. Faults and the end of the trace are always included. */
  readonly lines: number | undefined;
}

export function describeCounterexample(
  system: AnySystem,
  file: RunFile,
  { width, lines }: TraceLimits,
): CounterexampleTrace {
  const replayed = replay(system, file);
  const property = propertiesAndLemmas(system).find(({ name }) => name === file.header.property);
  const contradiction =
    property === undefined
      ? ''
      : contradictionSentence(
          property,
          replayed.end,
          stateBefore(system, file, property, replayed.end),
        );
  const ending = contradiction === '' ? '' : wrapText(contradiction, width);
  const fullText = story(replayed, { width });
  const text =
    lines === undefined
      ? fullText
      : story(replayed, { width, lines: lines + 1 - ending.split('\n').length });
  return { text: `${text}${ending}`, isShortened: text !== fullText };
}

/**
 * The state before the step that violates a transition property. An immediate choice counts as part of the preceding
 * step.
 */
function stateBefore(
  system: AnySystem,
  file: RunFile,
  property: Property,
  end: View,
): View | undefined {
  if (property.kind !== 'transition') return undefined;
  for (let length = file.decisions.length - 1; length >= 0; length--) {
    const before = replay(system, { ...file, decisions: file.decisions.slice(0, length) }).end;
    if (!property.allows(before, end)) return before;
  }
  return undefined;
}
