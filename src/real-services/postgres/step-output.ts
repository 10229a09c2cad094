/** Collects what a step of a PostgreSQL node sends and reports. */
import type { StoreDetail } from '../../model/system/opaque-execution.ts';
import type { Action, Output, RowChanges, SqlWrite } from '../node/protocol.ts';
import type { Batch } from './frontend.ts';
import type { Changes, Session } from './session.ts';

export class StepOutput {
  readonly databases = new Set<string>();
  readonly now: number;
  readonly actions: Action[] = [];
  readonly writes = new Set<string>();
  readonly changes: RowChanges[] = [];
  sqlWrites: readonly SqlWrite[] = [];
  readonly lockWaits: NonNullable<Output['lockWaits']>[number][] = [];
  readonly details: StoreDetail[] = [];
  reads: Readonly<Record<string, readonly string[]>> = {};

  constructor(now: number) {
    this.now = now;
  }

  write({ socket }: Session, data: string, label: string): void {
    this.actions.push({ type: 'write', socket, data, label });
  }

  addCommit({ tables, writes }: Changes): void {
    this.sqlWrites = this.sqlWrites.concat(writes);
    this.changes.push(...tables);
    for (const { name } of tables) this.writes.add(name);
  }

  markStatement(session: Session, { executions }: Batch, outcome: object): void {
    if (executions.length === 0) return;
    const statement = executions.map((execution) => execution.statement.text).join('; ');
    const parameters = executions.flatMap((execution) => execution.parameters);
    this.markSql(session, { statement, parameters, ...outcome });
  }

  /** Adds to what is known of the latest statement. */
  addDetail(detail: StoreDetail): void {
    const action = this.actions.findLast((one) => one.type === 'mark' && one.name === 'sql');
    if (action?.type !== 'mark') return;
    const known = this.details.at(-1)?.mark === action.data ? this.details.pop() : undefined;
    this.details.push({ ...known, ...detail, mark: action.data });
  }

  markSql({ client, number, commit }: Session, fields: object): void {
    const commitMs = Math.round(this.now - (commit?.since ?? this.now));
    const data = { client, session: number, ...fields, commitMs };
    this.actions.push({ type: 'mark', name: 'sql', data });
  }
}
