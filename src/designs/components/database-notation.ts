/** The requests of the database in counterexamples: as the user has written them, and not as its client sends them. */
import type { Notation, Service } from '../service.ts';
import type { Statement } from './database-transactions.ts';

export function databaseNotation(operation: string, input: unknown): Notation | undefined {
  const { id, kind, table, where, values } = Object(input) as Statement & { id: number };
  const inputs = [table, where, values].filter((one) => one !== undefined);
  switch (operation) {
    case 'query':
    case 'execute':
      return { operation: kind, inputs };
    case 'statement':
      return { operation: kind, inputs, remark: `in transaction ${id}`, isWrapped: true };
    case 'resume':
    case 'commit':
      return { operation, inputs: [id], isWrapped: true };
    default:
      return undefined;
  }
}

interface Database {
  lockHolders(state: unknown, caller: string): readonly string[];
}

export const isDatabase = <S extends Service>(service: S | undefined): service is S & Database =>
  service !== undefined && 'lockHolders' in service;
