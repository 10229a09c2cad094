/** The rows and keys of real stores along a trace. */

import type { Change } from '../../model/calls/call-trace.ts';
import { changesBetween } from '../../model/calls/state.ts';
import { canonical } from '../../model/data/plain-data.ts';
import type { RunDetails, StoreDetail } from '../../model/system/opaque-execution.ts';
import type { RedisMark } from '../story/redis-marks.ts';
import { queuesOf } from './service-connections.ts';
import {
  type JobEvent,
  jobEventsBetween,
  jobStatesBetween,
  jobTable,
  ofPgBoss,
} from './service-jobs.ts';

interface Observation extends StoreDetail {
  readonly changes: Change[];
  readonly jobs?: readonly JobEvent[];
}

type Data = Readonly<Record<string, unknown>>;

const keyOf = (node: string, mark: unknown): string => `${node} ${canonical(mark ?? null)}`;

export class StoreData {
  readonly initial: Record<string, Data> = {};
  /** The columns that are updated at any time of the run. */
  readonly updatedColumns = new Set<string>();
  readonly #observations: Map<string, Observation[]>;

  constructor(details: RunDetails['stores'], isRelated: (name: string) => boolean) {
    const shown = shownNames(details, isRelated);
    const states = new Map<string, Data>();
    const contents = new Map<string, string | undefined>();
    const keyspaces = new Map<string, ReadonlyMap<string, unknown> | undefined>();
    const jobTables = new Map<string, unknown>();
    const observations = details.map((detail) => {
      const { node, values = [], isWhole } = detail;
      if (values.length === 0 && !isWhole) return { ...detail, changes: [] };
      // A write of the same value makes no read stale.
      const content = isWhole && detail.values ? JSON.stringify(values) : undefined;
      if (content && content === contents.get(node))
        return { ...detail, changes: [], outdates: [] };
      contents.set(node, content);
      const [oldKeys, keys] = [keyspaces.get(node), content ? new Map(values) : undefined];
      keyspaces.set(node, keys);
      const jobs = oldKeys && keys ? jobEventsBetween(oldKeys, keys) : [];
      for (const [name, rows] of values) {
        if (name !== jobTable) continue;
        jobs.push(...jobStatesBetween(jobTables.has(node) ? jobTables.get(node) : [], rows));
        jobTables.set(node, rows);
      }
      const before = states.get(node);
      const after = Object.fromEntries(
        [...new Map([...Object.entries((!isWhole && before) || {}), ...values])].filter(([name]) =>
          shown.get(node)?.has(name),
        ),
      );
      states.set(node, after);
      if (before === undefined && shown.get(node)?.size) this.initial[node] = after;
      return { ...detail, jobs, changes: changesBetween([node], before ?? after, after) };
    });
    for (const { path } of observations.flatMap(({ changes }): Change[] => changes))
      if (typeof path[3] === 'string') this.updatedColumns.add(path[3]);
    this.#observations = queuesOf(observations, ({ node, mark }) => keyOf(node, mark));
    for (const node of states.keys()) this.take(node, undefined);
  }

  /** What belongs to a mark, or without one, to a restart. Call it once for each, in the order of the run. */
  take(node: string, mark: unknown): Observation {
    return this.#observations.get(keyOf(node, mark))?.shift() ?? { changes: [] };
  }
}

/** By store, what the property reads or the run writes. The keys that only scripts write, and the tables of pg-boss, are the internals of a library. */
function shownNames(details: RunDetails['stores'], isRelated: (name: string) => boolean) {
  const isInternal = (table: string) =>
    ofPgBoss.test(table) && !isRelated(table.replace(ofPgBoss, ''));
  const shown = new Map(details.map(({ node }) => [node, new Set<string>()]));
  for (const { node, mark, values = [], isWhole } of details) {
    const { script, keys = [], changed = [], command = '' } = (mark ?? {}) as Partial<RedisMark>;
    const isPlain = script === undefined && !command.startsWith('BZ');
    for (const [name] of values)
      if (
        isRelated(name) ||
        (!isWhole && !isInternal(name)) ||
        (isPlain && [...keys, ...changed].includes(name))
      )
        shown.get(node)?.add(name);
  }
  for (const { node, values = [] } of details)
    for (const [name, value] of values) if (value === null) shown.get(node)?.delete(name);
  for (const { node, values, isWhole } of details) if (isWhole && !values) shown.delete(node);
  return shown;
}
