/** A node has one database, for which every name stands. The names that programs use tell whether that is faithful. */
import type { Activity } from '../../model/system/activity.ts';
import type { Output } from '../node/protocol.ts';

/** Every server has these. pg_dumpall visits them, and so does a program that waits for its own database. */
export const isBuiltIn = (name: string): boolean => name === 'template1' || name === 'postgres';

export class DatabaseNames {
  readonly #byNode = new Map<string, readonly string[]>();

  record(node: string, { databases }: Output): void {
    if (databases === undefined) return;
    this.#byNode.set(node, [...new Set([...(this.#byNode.get(node) ?? []), ...databases])]);
  }

  activity(): Pick<Activity, 'databases'> {
    const merged = [...this.#byNode].filter(([, names]) => names.length > 1);
    return merged.length === 0 ? {} : { databases: Object.fromEntries(merged) };
  }
}
