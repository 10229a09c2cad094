/**
 * Keeps the database of programs that create their schema when they start. Once several runs have had the same steps
 * up to their last DDL, that state is saved. A later run gets the recorded outputs while its inputs are the same, and
 * then goes on from the saved state. One that deviates earlier is executed from its beginning.
 */
import type { Engine, Input, Output } from '../node/protocol.ts';
import type { Database } from './database.ts';
import { type DatabaseSettings, Lockstep } from './lockstep.ts';

/** As JSON. */
type Steps = readonly { readonly input: string; readonly output: string }[];

/** A random run is executed at most twice, unless it fails. The repetitions also show that the steps are deterministic. */
const runsBeforeSaving = 3;

export class Checkpointing implements Engine<DatabaseSettings> {
  readonly #database: Database;
  readonly #engine: Lockstep;
  #checkpoint: { readonly steps: Steps; readonly resume: () => Promise<void> } | undefined;
  /** The steps of the checkpoint that this run has skipped, until it executes one. */
  #skipped: number | undefined;
  /** The steps of a run that may lead to a checkpoint. Its `start` ends at the first rest after DDL. */
  #run: { readonly steps: Steps[number][]; schemaVersion: string; start: Steps } | undefined;
  /** The start of the latest runs, and their number. */
  #candidate: { readonly steps: Steps; runs: number } = { steps: [], runs: 0 };

  constructor(database: Database) {
    this.#database = database;
    this.#engine = new Lockstep(database);
  }

  reset(): void {
    const steps = this.#run?.start ?? [];
    if (areEqual(steps, this.#candidate.steps)) this.#candidate.runs++;
    else this.#candidate = { steps, runs: 1 };
    [this.#run, this.#skipped] = [undefined, 0];
  }

  async keep(): Promise<void> {
    await this.#catchUp();
    [this.#run, this.#checkpoint] = [undefined, undefined];
    await this.#engine.keep();
  }

  suspects(): readonly string[] {
    return this.#engine.suspects();
  }

  async step(input: Input<DatabaseSettings>): Promise<Output> {
    if (this.#skipped !== undefined) {
      const known = this.#checkpoint?.steps[this.#skipped];
      if (known?.input === JSON.stringify(input)) {
        this.#skipped++;
        return JSON.parse(known.output);
      }
      await this.#catchUp();
    }
    return this.#execute(input);
  }

  async #catchUp(): Promise<void> {
    const [skipped, checkpoint] = [this.#skipped, this.#checkpoint];
    if (skipped === undefined) return;
    this.#skipped = undefined;
    if (skipped === checkpoint?.steps.length && this.#database.canMoveSessions)
      return checkpoint.resume();
    await this.#engine.reset();
    if (this.#database.wasRecreated) this.#run = { steps: [], schemaVersion: '', start: [] };
    for (const { input } of checkpoint?.steps.slice(0, skipped) ?? [])
      await this.#execute(JSON.parse(input));
  }

  async #execute(input: Input<DatabaseSettings>): Promise<Output> {
    const output = await this.#engine.step(input);
    const [run, { steps, runs }] = [this.#run, this.#candidate];
    if (run === undefined || input.isDetailed) return output;
    run.steps.push({ input: JSON.stringify(input), output: JSON.stringify(output) });
    if (!output.actions.some(({ type }) => type === 'sync') || !this.#engine.isAtRest)
      return output;
    const schemaVersion = await this.#database.schemaVersion();
    if (schemaVersion === run.schemaVersion) return output;
    [run.schemaVersion, run.start] = [schemaVersion, [...run.steps]];
    if (runs !== runsBeforeSaving || !areEqual(run.start, steps)) return output;
    const resume = await this.#engine.checkpoint();
    if (resume !== undefined) [this.#checkpoint, this.#run] = [{ steps, resume }, undefined];
    return output;
  }
}

const areEqual = (first: Steps, second: Steps): boolean =>
  first.length === second.length &&
  first.every(
    ({ input, output }, at) => input === second[at]?.input && output === second[at]?.output,
  );
