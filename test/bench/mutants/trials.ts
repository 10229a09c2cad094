/** Runs trials in child processes, and appends each result to a file, from which an interrupted benchmark resumes. */
import { type ChildProcess, fork } from 'node:child_process';
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import type { Outcome, Trial } from './worker.ts';

export type Measurement = Outcome & { readonly seconds: number };
export type Row = Trial & Measurement & { readonly sources?: string };

export interface TrialsOptions {
  readonly file: string;
  /** Whether a trial without a stored result is measured. */
  readonly mayRun: boolean;
  /** The hash of the code that a result depends on, as it is now. */
  readonly hashSources: () => string;
  /** The module of the child processes. */
  readonly runner: URL;
  readonly onMeasured: (row: Row) => void;
}

export const isKill = ({ result }: Row): boolean => result === 'killed';

const keyOf = ({ id, tool, seed, strategies, withoutLemmas }: Trial): string =>
  [id, tool, seed, strategies, withoutLemmas].join();

export class Trials {
  /** `old` counts the trials whose stored results all belong to other sources. */
  readonly counts = { measured: 0, reused: 0, old: 0 };
  readonly #options: TrialsOptions;
  readonly #sources: string;
  readonly #stored: readonly Row[];
  readonly #children = new Set<ChildProcess>();
  readonly #idle: ChildProcess[] = [];

  constructor(options: TrialsOptions) {
    this.#options = options;
    this.#sources = options.hashSources();
    const text = existsSync(options.file) ? readFileSync(options.file, 'utf8') : '';
    this.#stored = text
      .split('\n')
      .flatMap((line) => (line.trim() === '' ? [] : (JSON.parse(line) as Row)));
  }

  /** Calls that overlap get a process each. */
  async run(trial: Trial): Promise<Row | undefined> {
    const stored = this.#stored.filter((row) => keyOf(row) === keyOf(trial));
    let row = stored.findLast(({ sources }) => sources === this.#sources);
    if (row === undefined && stored.length > 0) this.counts.old++;
    if (this.#options.mayRun && (row === undefined || !isFinal(row, trial)))
      row = await this.#measure(trial);
    else if (row !== undefined) this.counts.reused++;
    return row && isKill(row) && row.seconds > trial.budgetSeconds
      ? { ...row, result: 'timeout' }
      : row;
  }

  close(): void {
    for (const child of this.#children) child.kill();
  }

  async #measure(trial: Trial): Promise<Row> {
    const { file, hashSources, runner, onMeasured } = this.#options;
    const child = this.#idle.pop() ?? fork(runner);
    this.#children.add(child);
    const measured = await measureIn(child, trial);
    if (child.connected && measured.result !== 'failed') this.#idle.push(child);
    else child.kill();
    if (hashSources() !== this.#sources)
      throw new Error('the sources have changed during the benchmark; start it again');
    const row = { ...trial, ...measured, sources: this.#sources };
    appendFileSync(file, `${JSON.stringify(row)}\n`);
    this.counts.measured++;
    onMeasured(row);
    return row;
  }
}

const isFinal = ({ result, budgetSeconds }: Row, trial: Trial): boolean =>
  result !== 'failed' && (result !== 'timeout' || budgetSeconds >= trial.budgetSeconds);

function measureIn(child: ChildProcess, trial: Trial): Promise<Measurement> {
  return new Promise((resolve) => {
    const finish = (measured: Measurement): void => {
      child.off('message', finish).off('exit', onExit);
      resolve(measured);
    };
    const fail = (detail: string): void => finish({ result: 'failed', detail, seconds: 0 });
    const onExit = (code: number | null, signal: string | null): void =>
      fail(`the process ended with ${signal ?? `exit code ${code}`}`);
    child.on('message', finish).on('exit', onExit);
    child.send(trial, (error) => error && fail(error.message));
  });
}
