/**
 * The state space for checking safety on a monotone network, where a sent message stays deliverable forever. README.md
 * explains the reduction.
 */
import { StateView } from '../../model/relation/state-view.ts';
import type { CheckConfig } from '../config.ts';
import type { Audit } from '../representations/audit.ts';
import { auditSpace } from '../representations/audit-space.ts';
import { PackedRows } from '../rows/packed-rows.ts';
import type { Decisions, Space, SuccessorVisitor } from '../search/space.ts';
import { Columns, fixedColumns } from '../states/columns.ts';
import { Moves } from '../states/moves.ts';
import { type Cursor, Queries } from '../states/queries.ts';
import { RowCursor } from '../states/row-cursor.ts';
import { executionAlong } from './execution.ts';
import { type Assumptions, assumeObsolete, type Budget } from './fixpoint.ts';
import { SaturatedStates } from './saturated-states.ts';

/** Whether a message, once sent, can be delivered at any later time, any number of times, or never. */
export function isMonotone({ instance, scope, timing, startingPoint }: CheckConfig): boolean {
  const { network, system } = instance;
  const keepsMessages =
    network.order === 'set' || (network.order === 'unordered' && scope.duplication);
  // A constraint or boundary rules out the reduction, because it may depend on the messages in flight.
  const isBounded = system.constraint !== undefined || system.boundary !== undefined;
  return (
    keepsMessages &&
    timing === 'asynchronous' &&
    scope.partitions === 0 &&
    !isBounded &&
    !startingPoint
  );
}

const noDecisions: Decisions = [];

export class MonotoneSpace implements Space<Decisions, Cursor> {
  readonly moves: Moves;
  readonly columns: Columns;
  readonly queries: Queries;
  readonly hasMerged = false;
  readonly #assumptions: Assumptions;
  readonly #states: SaturatedStates;

  constructor({ instance, scope }: CheckConfig, budget: Budget) {
    this.moves = new Moves(instance, scope);
    this.moves.limitsQueues = true;
    this.columns = new Columns(this.moves, scope, new PackedRows(fixedColumns(instance)), {});
    this.queries = new Queries(this.columns);
    this.#assumptions = assumeObsolete(this.columns, scope, budget);
    this.#states = new SaturatedStates(this.columns, scope, this.#assumptions.inboxes);
  }

  get size(): number {
    return this.#states.size;
  }

  get isPartial(): boolean {
    return !this.#assumptions.isVerified;
  }

  get history(): number | undefined {
    return this.columns.history;
  }

  get representations(): Audit {
    return this.moves.observedStates.audit;
  }

  begin(onState: (index: number) => void): number {
    const { starts } = this.moves.instance;
    for (const start of starts.keys()) {
      const index = this.#states.begin(start);
      if (index !== undefined) onState(index);
    }
    return starts.length;
  }

  startOf(initial: number): number {
    return this.#states.starts[initial] ?? 0;
  }

  /**
   * Reports the successors of a state. A self-loop is added for the steps that change no node, because transition
   * properties apply to those too.
   */
  expand(index: number, visit: SuccessorVisitor<Decisions>): void {
    visit(index, false, noDecisions);
    this.#states.expand(index, (target, isNew, { label }) => visit(target, isNew, label));
  }

  readonly again = (index: number, visit: SuccessorVisitor<Decisions>): void =>
    this.expand(index, visit);

  audit(generated: number): void {
    auditSpace(this, generated);
  }

  view(index: number): Cursor {
    return new RowCursor(this, this.#states, index);
  }

  row(index: number): Int32Array {
    return this.#states.values(index);
  }

  stateView(index: number): StateView {
    return new StateView(this.moves.instance, this.columns.state(this.row(index)));
  }

  labels(states: readonly number[]): readonly Decisions[] {
    return executionAlong(this.#states, this.moves, states);
  }
}
