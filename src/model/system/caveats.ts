/** What limits the figures of runs: a horizon that cuts their scenario, and the defaults that shape them. */
import { formatDuration } from '../data/format-duration.ts';

/** A run has ended before its scenario did. */
export interface Cut {
  readonly atMs: number;
  /** What was left out, such as `the end of the load at 10 minutes`. */
  readonly before: string;
  /** Whether the caller or the scenario has chosen that horizon. */
  readonly isRequested: boolean;
}

/** A default that has shaped the result of a run under a workload. */
export interface DefaultInEffect {
  /** The option that overrides it. */
  readonly option: string;
  /** It has no measured number, so that the runs of a scenario share it. */
  readonly text: string;
  /** The run has given up messages in a queue, which may still age or become dead letters. */
  readonly leavesBacklog?: true;
}

export interface Caveats {
  /** Present if the figures cover only a part of the scenario. */
  readonly cut?: Cut;
  readonly defaults?: readonly DefaultInEffect[];
  /** Two orchestrators that have committed different logs. */
  readonly splitBrain?: readonly [string, string];
}

/** The defaults of all runs, and the first cut. One that nobody has requested comes before the others. */
export function mergeCaveats(runs: readonly Caveats[]): Caveats {
  const cuts = runs.flatMap(({ cut }) => cut ?? []);
  const cut = cuts.find(({ isRequested }) => !isRequested) ?? cuts[0];
  const byText = new Map(runs.flatMap(({ defaults = [] }) => defaults).map((it) => [it.text, it]));
  const splitBrain = runs.find((run) => run.splitBrain)?.splitBrain;
  return {
    ...(cut && { cut }),
    ...(splitBrain && { splitBrain }),
    ...(byText.size > 0 && { defaults: [...byText.values()] }),
  };
}

export const describeCut = ({ atMs, before }: Cut, subject = 'The run', option = '--horizon') =>
  `${subject} ended at ${formatDuration(atMs)}, before ${before}. The figures count only until then; raise ${option}.`;

export const describeSplitBrain = (nodes: readonly string[], subject = 'The run'): string =>
  `${subject} had a split brain: ${nodes.join(' and ')} decided differently, so the events of one log can be lost.`;

export const describeDefault = ({ option, text }: DefaultInEffect): string =>
  `${text} (${option}).`;

/** For the line of a `holds`, since such runs can miss an ordering bug. */
export const queueOrderClause = ({ defaults = [] }: Caveats): string =>
  defaults.some(({ option }) => option === 'queueOrder')
    ? '; queues delivered their oldest message first, and `fuzz` tries other orders'
    : '';
