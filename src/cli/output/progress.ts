/** Shows progress on standard error: one line that is rewritten on a terminal, separate lines elsewhere. */
import type { Progress } from '../../index.ts';
import type { VerifyOptions } from '../../verify/index.ts';
import type { Io } from '../io.ts';
import { formatCount } from './formatting.ts';
import { describeFaults } from './proved-bounds.ts';

export interface StatusLine {
  /** Shows the text, at most once a second unless `isForced` is true. */
  show(text: () => string, isForced?: boolean): void;
  /** Removes an unfinished line. */
  end(): void;
}

/** Creates a status line. It stays silent if `json` is set and standard error is not a terminal. */
export function statusLine(io: Io, json: boolean): StatusLine {
  const isQuiet = json && !io.isLive;
  let shownAt = performance.now();
  let hasUnfinishedLine = false;
  return {
    show(text, isForced = false) {
      const now = performance.now();
      if (isQuiet || (!isForced && now - shownAt < 1000)) return;
      shownAt = now;
      if (io.isLive) {
        io.err(`\r\u001b[K${text().slice(0, Math.max(10, io.width - 1))}`);
        hasUnfinishedLine = true;
      } else io.err(`${text()}\n`);
    },
    end() {
      if (hasUnfinishedLine) io.err('\r\u001b[K');
      hasUnfinishedLine = false;
    },
  };
}

/**
 * The progress of a long task. `done` is re-read periodically, so it may keep growing after the object is passed to
 * `show`.
 */
interface TaskProgress {
  readonly what: string;
  readonly done: number;
  readonly of: number;
}

/** Shows the progress and the estimated time left. In a log, it prints at most one line every ten seconds. */
export function taskProgressLine(
  io: Io,
  json: boolean,
): { readonly show: (task: TaskProgress) => void; readonly end: () => void } {
  const line = statusLine(io, json);
  const startedAt = performance.now();
  const everyMs = io.isLive ? 1000 : 10_000;
  let [lastTask, shownAt] = [undefined as TaskProgress | undefined, Number.NEGATIVE_INFINITY];
  const show = (task: TaskProgress): void => {
    const isForced = task.what !== lastTask?.what && io.isLive;
    lastTask = task;
    const now = performance.now();
    if (!isForced && now - shownAt < everyMs) return;
    shownAt = now;
    line.show(() => formatTaskProgress(task, (now - startedAt) / 1000), true);
  };
  // Redraw on a timer, since worker threads may make progress while this thread is idle.
  const timer = setInterval(() => lastTask !== undefined && show(lastTask), everyMs);
  timer.unref();
  return {
    show,
    end() {
      clearInterval(timer);
      line.end();
    },
  };
}

/** Formats a progress line: `[###-------] 31 %, about 2 min left: faults of Paxos Commit` */
export function formatTaskProgress({ what, done, of }: TaskProgress, seconds: number): string {
  const fraction = done / of;
  // Early estimates are unreliable, so wait 10 seconds, or 30 while less than 5 % is done.
  const isTooEarlyToEstimate = fraction === 0 || seconds < (fraction < 0.05 ? 30 : 10);
  const secondsLeft = isTooEarlyToEstimate ? undefined : (seconds * (1 - fraction)) / fraction;
  return `${progressBar(fraction)}${secondsLeft === undefined ? '' : `, ${formatDuration(secondsLeft)} left`}: ${what}`;
}

function formatDuration(seconds: number): string {
  if (seconds >= 90) return `about ${Math.round(seconds / 60)} min`;
  return seconds >= 10 ? `about ${10 * Math.round(seconds / 10)} s` : 'a few seconds';
}

/** The progress of a check. The most important number comes first, since a narrow terminal cuts the end off. */
export function checkProgress(
  { distinct, queued, depth, phase, bounds, needsCommonStart }: Progress,
  seconds: number,
  { maxStates, maxSeconds }: Pick<VerifyOptions, 'maxStates' | 'maxSeconds'>,
): string {
  const budget =
    maxStates === undefined ? '' : `${progressBar(distinct / maxStates)} of the budget, `;
  const timeLeftNote =
    maxSeconds === undefined ? '' : `, ${Math.max(0, Math.round(maxSeconds - seconds))} s left`;
  if (phase !== undefined)
    return `${formatCount(distinct)} states, cross-check: ${phase}, ${Math.round(seconds)} s${timeLeftNote}`;
  const stage = bounds === undefined ? '' : ` with ${describeFaults(bounds)}`;
  const race = needsCommonStart ? 'violated with a later start (Ctrl-C shows how); ' : '';
  return `${race}${formatCount(distinct)} states${stage}, ${budget}${formatCount(queued)} to expand, depth ${depth}, ${Math.round(seconds)} s${timeLeftNote}, ${formatCount(Math.round(distinct / seconds))}/s`;
}

/** A progress bar: `[#####-----] 50 %`. */
export function progressBar(fraction: number): string {
  const filledCells = Math.min(10, Math.round(fraction * 10));
  return `[${'#'.repeat(filledCells)}${'-'.repeat(10 - filledCells)}] ${Math.min(100, Math.round(fraction * 100))} %`;
}
