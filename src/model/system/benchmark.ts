/** What a system can declare so that `compare` measures it on the same terms as others. */
import { UserError } from '../data/errors.ts';
import { type FieldsOf, formatValue, rejectUnknownFields } from '../data/fields.ts';
import { validateReturnsValue } from '../data/user-functions.ts';
import type { NodeId } from '../machine/effects.ts';
import type { Operation } from '../situation/loops.ts';

/**
 * How a system is deployed in a comparison. Elsewhere only `sites` counts: generated faults treat its nodes as servers.
 *
 *     benchmark: { parameters: (nodes) => ({ replicas: nodes }), timeoutMs: 500 }
 */
export interface Benchmark<TParameters = Readonly<Record<string, unknown>>> {
  /** The parameters for this many nodes. Default: the one parameter that adds servers is set. */
  readonly parameters?: (nodes: number) => Partial<TParameters>;
  /** The timeout that detects a failure. All timers are scaled so that it equals the deployment's. Default: none are. */
  readonly timeoutMs?: number | ((parameters: TParameters) => number);
  /**
   * The groups of nodes that share a machine, in the order of the regions. Default: each node has its own.
   *
   * List a node with `operations` here if it is a server that can fail.
   */
  readonly sites?: (parameters: TParameters) => readonly (readonly NodeId[])[];
  /** The groups of nodes that a single fault can hit. Default: the sites. */
  readonly faultDomains?: (parameters: TParameters) => readonly (readonly NodeId[])[];
  /**
   * The request with this number, which is unique in a run. The operations of a list are made one after another, and
   * count as one request. Default: the costliest declared operation.
   */
  readonly operation?: (nth: number) => Operation | readonly Operation[];
  /** The server that a client belongs to. With `clientsAt=all`, it shares that server's machine. Default: clients are dealt in order. */
  readonly home?: (client: NodeId, parameters: TParameters) => NodeId | undefined;
  /** Whether a run has one request, as in a model of one transaction. Default: it has if a trial cannot repeat the request. */
  readonly once?: boolean;
}

const fields: FieldsOf<Benchmark> = {
  parameters: true,
  timeoutMs: true,
  sites: true,
  faultDomains: true,
  operation: true,
  home: true,
  once: true,
};

export function validateBenchmark(benchmark: unknown, label: string): void {
  if (benchmark === undefined) return;
  rejectUnknownFields(benchmark, fields, `the benchmark of ${label}`);
  const { timeoutMs, once, ...functions } = benchmark as Benchmark;
  for (const [name, value] of Object.entries(functions))
    if (value !== undefined) validateReturnsValue(value, `${label}: benchmark.${name}`);
  if (timeoutMs !== undefined && typeof timeoutMs !== 'function') validTimeout(timeoutMs, label);
  if (once !== undefined && typeof once !== 'boolean')
    throw new UserError(
      `${label}: benchmark.once is ${formatValue(once)}; it must be true or false`,
      'invalid-system',
    );
}

export function validTimeout(timeoutMs: number, label: string): number {
  if (Number.isFinite(timeoutMs) && timeoutMs > 0) return timeoutMs;
  throw new UserError(
    `${label}: benchmark.timeoutMs is ${formatValue(timeoutMs)}; it must be a number of milliseconds above zero`,
    'invalid-system',
  );
}
