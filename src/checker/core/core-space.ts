/** The state space of a system whose steps the core finds. */
import type { Instance } from '../../model/system/instance.ts';
import { Integers } from '../rows/integers.ts';
import { readData, type Sink, type Source, writeData } from '../rows/stored-words.ts';
import { type Asked, type Decisions, HasChanged, type Visit } from '../search/space.ts';
import { fixedColumns, mostColumns } from '../states/columns.ts';
import type { Cursor } from '../states/questions.ts';
import { hasDominatedSteps } from '../states/reduction.ts';
import {
  digestOfMoves,
  type SavedEvaluations,
  savedStepEvaluations,
  verifyStepEvaluations,
} from '../states/saved-behaviour.ts';
import { type SpaceOptions, SystemSpace } from '../states/system-space.ts';
import { CoreReader } from './core-reader.ts';
import { CoreRows } from './core-rows.ts';
import { type Core, endCore, startCore } from './instance.ts';
import { StepTables } from './step-tables.ts';
import { Team, threadsHere } from './team.ts';

/**
 * The state space of a system of machines. The core finds its steps where it can: without symmetry, and with states
 * kept exactly. Both ways find the same states in the same order.
 */
export function systemSpace(instance: Instance, options: SpaceOptions): SystemSpace {
  const { timing, store, names, order, threads = 1 } = options;
  if (timing === 'timed' || store !== 'exact' || names !== undefined)
    return new SystemSpace(instance, options);
  // Which timers can fire under synchronous timing is asked in each state, and only one thread can ask.
  const isShared = threads > 1 && order === 'breadth-first' && timing === 'asynchronous';
  const node = isShared ? threadsHere() : undefined;
  let space: CoreSpace | undefined;
  let rows: CoreRows | undefined;
  let team: Team | undefined;
  const here = (): CoreSpace => space as CoreSpace;
  const core = startCore(
    {
      ask: (which, value) => here().ask(which, value),
      columnOf: (which) => here().columnOf(which),
      timeouts: (isAsked) => here().timeouts(isAsked),
      outside: (index) => here().tables.outside(index),
      tell: (target, isFirst, label) => here().tell(target, isFirst === 1, label),
      answerTo: (which, isOfStep) => here().reading.answerTo(which, isOfStep),
      judge: (index, isSample) => here().reading.judge(index, isSample),
      judgeStep: (target, label, isSample) => here().reading.judgeStep(target, label, isSample),
      partsOfLosses: () => here().reading.partsOfLosses(),
      takeLog: () => here().reading.takeLog(),
      widen: () => {
        core?.settle();
        // What others have found is in the layout that ends here.
        if (team !== undefined) core?.halt();
        team?.discard();
        rows?.widen();
      },
      grown: () => rows?.renew(),
      pause: () => team?.pause(),
    },
    node !== undefined,
  );
  if (core === undefined) return new SystemSpace(instance, options);
  rows = new CoreRows(core, fixedColumns(instance), mostColumns(instance), () => team?.pause());
  if (node !== undefined) team = new Team(core, rows, node, threads - 1);
  space = new CoreSpace(instance, { ...options, rows, core, team });
  return space;
}

interface CoreOptions extends SpaceOptions {
  readonly rows: CoreRows;
  readonly core: Core;
  readonly team: Team | undefined;
}

interface Saved {
  readonly sawMessages: boolean;
  readonly moves: string;
  readonly steps: SavedEvaluations;
}

class CoreSpace extends SystemSpace {
  readonly tables: StepTables;
  readonly #core: Core;
  readonly #rows: CoreRows;
  readonly #team: Team | undefined;
  #reader: CoreReader | undefined;
  /** While every step is told. */
  #visit: Visit<Decisions> | undefined;
  /** The states whose expansion asked something for the first time, in their order. */
  #askers = new Integers();

  constructor(instance: Instance, options: CoreOptions) {
    super(instance, options);
    const { core, rows, scope, reduce, team } = options;
    this.#core = core;
    this.#rows = rows;
    this.#team = team;
    const dominated = reduce && hasDominatedSteps(instance, options);
    this.tables = new StepTables(core, rows, this.columns, {
      ...{ scope, dominated },
      isSynchronous: options.timing === 'synchronous',
    });
  }

  override end(): void {
    this.#team?.end();
    endCore(this.#core);
  }

  override expand(index: number, visit: Visit<Decisions>): void {
    const [, places] = this.#team?.at(index, 1) ?? [0, 0];
    this.#expand(index, places, visit);
  }

  #expand(index: number, places: number, visit: Visit<Decisions>): void {
    this.#visit = visit;
    this.#core.tellAll(1);
    this.tables.addLinks();
    this.#core.advance(index, index + 1, this.size, places);
    this.#visit = undefined;
  }

  ask(which: number, value: number): number {
    this.#noteAsker();
    return this.tables.ask(which, value);
  }

  columnOf(which: number): number {
    this.#noteAsker();
    return this.tables.columnOf(which);
  }

  timeouts(isAsked: number): number {
    const { calls } = this.moves;
    const told = this.tables.timeouts(isAsked);
    if (this.moves.calls !== calls) this.#noteAsker();
    return told;
  }

  #noteAsker(): void {
    const asker = this.#core.sourceNow();
    const { length } = this.#askers;
    if (length === 0 || this.#askers.at(length - 1) !== asker) this.#askers.push(asker);
  }

  /**
   * Writes the states, and which of them made the core ask for something new. Expanding those again, in their order, asks for
   * the same, and so rebuilds all numbers.
   */
  save(to: Sink): void {
    const { sawMessages } = this.questions;
    const steps = savedStepEvaluations(this);
    writeData(to, { sawMessages, moves: digestOfMoves(this.moves), steps } satisfies Saved);
    this.#askers.writeTo(to);
    this.#rows.writeTo(to);
  }

  resume(
    from: Source,
    parents: Integers,
    visitFrom: (source: number) => Visit<Decisions>,
  ): boolean {
    const saved = readData(from) as Saved;
    const askers = new Integers();
    askers.readFrom(from);
    let next = 0;
    const readTo = (end: number): void => {
      this.#rows.readFrom(from, next, end);
      next = end;
    };
    this.#rows.expect(from);
    this.begin(() => {});
    for (let at = 0, known = 0; at < askers.length; at++) {
      const asker = askers.at(at);
      // What was known before it was expanded; it finds the next states by itself.
      while (known < parents.length && parents.at(known) < asker) known++;
      readTo(known);
      this.#expand(asker, 0, visitFrom(asker));
    }
    readTo(parents.length);
    if (this.size !== parents.length || digestOfMoves(this.moves) !== saved.moves)
      throw new HasChanged();
    const { constraint, boundary } = this.columns.instance.system;
    if (constraint !== undefined || boundary !== undefined)
      for (let index = 0; index < this.size; index++)
        if (this.columns.outside(this.row(index)) !== undefined) throw new HasChanged();
    this.questions.sawMessages = saved.sawMessages;
    return verifyStepEvaluations(this, saved.steps);
  }

  reader(asked: Asked<Decisions, Cursor>): CoreReader {
    this.#reader = new CoreReader(asked, {
      ...{ core: this.#core, rows: this.#rows, tables: this.tables, team: this.#team },
      questions: this.questions,
      view: (index) => this.view(index),
    });
    return this.#reader;
  }

  get reading(): CoreReader {
    return this.#reader as CoreReader;
  }

  /** The core tells of a step. */
  tell(target: number, isFirst: boolean, label: number): void {
    if (this.#visit === undefined) this.reading.outside(target);
    else this.#visit(target, isFirst, this.tables.label(label));
  }
}
