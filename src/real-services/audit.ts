/** Decides after each run of real services whether its result can be trusted. */
import type { RunAudit } from '../model/system/opaque-execution.ts';
import type { Observed } from './conditions.ts';
import type { RealNode } from './node/machine.ts';
import { controlLabel } from './node/tcp.ts';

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

/** Why a run has tested nothing, if so. */
export function vacuity({ delivered, operations }: RunAudit): string | undefined {
  const has = (pattern: RegExp): boolean => delivered.some((type) => pattern.test(type));
  if (operations.invoked > 0 && operations.returned === 0)
    return 'no operation of a client succeeded';
  if (has(/^HTTP /) && !has(/^HTTP [123]/)) return 'every HTTP response was an error';
  if (has(/^SQL error/) && !has(/^SQL result/)) return 'every SQL statement failed';
  const isSetUp = (type: string): boolean => type === controlLabel || type === 'SQL session';
  return delivered.every(isSetUp) && operations.returned === 0 ? 'no request was made' : undefined;
}
