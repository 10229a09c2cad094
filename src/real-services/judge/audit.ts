/** Decides after each run of real services whether its result can be trusted. */
import { type Observed, queriesOf, type ResolvedCondition } from '../conditions.ts';
import type { Journal } from '../journal/journal.ts';
import type { RealNode } from '../node/machine.ts';

/** Each failure is executed again, and of the passing runs the first few and then every tenth. */
const repeatedRuns = { first: 3, every: 10 };

export class Auditor {
  readonly #nodes: readonly RealNode[];
  readonly #queries: readonly string[];
  #runs = 0;
  /** Once a node has been nondeterministic, no run of it can be trusted. */
  #leak: string | undefined;

  constructor(nodes: readonly RealNode[], queries: readonly string[]) {
    this.#nodes = nodes;
    this.#queries = queries;
  }

  /** Why neither a violation nor its absence would mean anything. Ends the run for the nodes. */
  doubt(observed: Observed, hasFailed: boolean): string | undefined {
    const isSampled = ++this.#runs <= repeatedRuns.first || this.#runs % repeatedRuns.every === 0;
    for (const { name, executor } of this.#nodes) {
      if (this.#leak === undefined && (hasFailed || isSampled)) executor.repeat();
      const difference = executor.forget();
      if (difference === undefined) continue;
      const source = executor.suspects() || 'a file, or state that outlives a start';
      this.#leak ??= `${name} is nondeterministic: the same inputs gave ${difference}; the likely source is ${source}`;
    }
    if (observed.unsupported !== undefined || this.#leak !== undefined || hasFailed)
      return observed.unsupported ?? this.#leak;
    const skipped = this.#queries.find(
      (name) => Object.hasOwn(observed.unevaluated, name) || !Object.hasOwn(observed.rows, name),
    );
    if (skipped === undefined) return undefined;
    return `"${skipped}" could not be evaluated: ${observed.unevaluated[skipped] ?? 'its database never started'}`;
  }
}

interface Readable {
  readonly results: Observed['results'];
  readonly services: Readonly<Record<string, unknown>>;
}

/**
 * The conditions for which nothing that they read has changed in the run. A predicate is called once more, to see what
 * it reads. Results count as changed if they differ from each other, or if any data has changed.
 */
export function unchangedConditions<V extends Readable>(
  conditions: readonly ResolvedCondition<V>[],
  { observed, view, log }: { readonly observed: Observed; readonly view: V; readonly log: Journal },
  changedServices: readonly string[],
): string[] {
  const hasNewResults =
    log.haveResultsDiffered || log.hasChangedTables || changedServices.length > 0;
  const isUnchanged = (condition: ResolvedCondition<V>): boolean => {
    const { readsView, holds } = condition;
    const changes = queriesOf(condition).map((query) => log.hasChangedTablesOf(query));
    const services = new Proxy(
      { ...view.services },
      {
        get(states, service: string) {
          changes.push(changedServices.includes(service));
          return states[service];
        },
      },
    );
    const results = new Proxy([...view.results], {
      get(list, key) {
        changes.push(hasNewResults);
        return Reflect.get(list, key);
      },
    });
    if (readsView) holds(observed, () => ({ ...view, services, results }));
    return changes.length > 0 && !changes.includes(true);
  };
  return conditions.filter(isUnchanged).map(({ name }) => name);
}
