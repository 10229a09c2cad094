/** A row that may explain a failure of real services, with the rank by which it is selected. */
import { oneLine } from '../story/application-trace.ts';

/** A message or commit that takes longer than this was delayed by a fault. */
export const delayMs = 50;

export const ranks = {
  fault: 0,
  error: 1,
  duringDelay: 2,
  related: 3,
  request: 4,
  write: 5,
  other: 6,
} as const;

/** A sentence, or its start, middle and end if the middle may be cut to fit a line of the terminal. */
export type Sentence = string | readonly [string, string, string];

export interface Draft {
  readonly sentence: Sentence;
  readonly rank: number;
  /** For something that was delayed: since when. */
  readonly sinceMs?: number;
}

export const clip = (text: string, length: number): string =>
  text.length <= length ? text : `${text.slice(0, Math.max(20, length - 1))}…`;

export const sentenceOf = (start: string, middle: string, end = ''): Sentence => [
  start,
  oneLine(middle),
  end,
];
