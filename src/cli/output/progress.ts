/** Shows progress on standard error: one line that is rewritten on a terminal, separate lines elsewhere. */

import { formatTimeLeft } from '../../reports/verdict/phrases.ts';
import type { Io } from '../io.ts';

export interface Status {
  readonly text: string;
  /** A log gets one line for each phase. */
  readonly phase?: string;
  /** Lines that stay, also on a terminal. */
  readonly results?: readonly string[];
}

export interface StatusLine {
  /** Asks for the status and shows it, at most once a second unless `isForced` is true. */
  show(status: () => string | Status, isForced?: boolean): void;
  /** Removes an unfinished line. */
  end(): void;
}

/** The time between two lines of a log within one phase. */
const signOfLifeMs = 30_000;

/** Creates a status line. It stays silent if `json` is set and standard error is not a terminal. */
export function statusLine(io: Pick<Io, 'err' | 'isLive' | 'width'>, json: boolean): StatusLine {
  const isQuiet = json && !io.isLive;
  const loggedPhases = new Set<string | undefined>();
  let askedAt = performance.now();
  let loggedAt = askedAt;
  let hasUnfinishedLine = false;
  const end = (): void => {
    if (hasUnfinishedLine) io.err('\r\u001b[K');
    hasUnfinishedLine = false;
  };
  return {
    show(status, isForced = false) {
      const now = performance.now();
      if (isQuiet || (!isForced && now - askedAt < 1000)) return;
      askedAt = now;
      const given = status();
      const {
        text,
        phase,
        results = [],
      }: Status = typeof given === 'string' ? { text: given } : given;
      for (const result of results) {
        end();
        io.err(`${result}\n`);
      }
      if (io.isLive) {
        io.err(`\r\u001b[K${text.slice(0, Math.max(10, io.width - 1))}`);
        hasUnfinishedLine = true;
      } else if (isForced || !loggedPhases.has(phase) || now - loggedAt >= signOfLifeMs) {
        io.err(`${text}\n`);
        loggedPhases.add(phase);
        loggedAt = now;
      }
    },
    end,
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

/** Shows the progress and the estimated time left. With `startedParts`, a log gets only one line for each of them. */
export function taskProgressLine(
  io: Io,
  json: boolean,
  startedParts?: () => readonly string[],
): { readonly show: (task: TaskProgress) => void; readonly end: () => void } {
  const line = statusLine(io, json);
  const startedAt = performance.now();
  const textOf = (task: TaskProgress): string =>
    formatTaskProgress(task, (performance.now() - startedAt) / 1000);
  const loggedParts = new Set<string>();
  let lastTask: TaskProgress | undefined;
  const show = (task: TaskProgress): void => {
    const isForced = lastTask === undefined || (task.what !== lastTask.what && io.isLive);
    lastTask = task;
    if (startedParts !== undefined && !io.isLive) {
      for (const what of startedParts()) {
        if (!loggedParts.has(what)) line.show(() => textOf({ ...task, what }), true);
        loggedParts.add(what);
      }
      return;
    }
    const status = (): Status => ({
      text: textOf(task),
      // A part that counts its runs or states is still the same phase.
      phase: task.what.replace(/: [^:]*\d[^:]*$/, ''),
    });
    line.show(status, isForced);
  };
  // Redraw on a timer, since worker threads may make progress while this thread is idle.
  const timer = setInterval(() => lastTask !== undefined && show(lastTask), 500);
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
  return `${progressBar(fraction)}${secondsLeft === undefined ? '' : `, ${formatTimeLeft(secondsLeft)} left`}: ${what}`;
}

/** A progress bar: `[#####-----] 50 %`. */
export function progressBar(fraction: number): string {
  const filledCells = Math.min(10, Math.round(fraction * 10));
  return `[${'#'.repeat(filledCells)}${'-'.repeat(10 - filledCells)}] ${Math.min(100, Math.round(fraction * 100))} %`;
}
