/** Defines a system whose nodes are real programs and databases. */

import { constant, uniform } from '../model/data/distribution.ts';
import { UserError } from '../model/data/errors.ts';
import { type FieldsOf, formatValue, validateOptions } from '../model/data/fields.ts';
import type { ParameterSpecs, ParameterValues } from '../model/data/parameters.ts';
import type { Scenario } from '../model/situation/scenario.ts';
import type { Sweep } from '../model/system/sweep.ts';
import { defineSystem, type System } from '../model/system/system.ts';
import type { Nodes, View } from '../model/system/view.ts';
import { Auditor, vacuity } from './audit.ts';
import {
  type Condition,
  type Observed,
  type OperationResult,
  observerOf,
  type ResolvedCondition,
  resolveCondition,
} from './conditions.ts';
import { type Deployment, deploy } from './deployment.ts';
import { fuzzProfile } from './fuzzing.ts';
import type { RealContext } from './node/machine.ts';
import type { ModelNode, NodeDeclaration } from './nodes.ts';

type Declarations = Readonly<Record<string, NodeDeclaration>>;

/** What a predicate reads. */
export interface RealServicesView<N extends Declarations = Declarations, P = unknown> {
  /** The operations of clients that have ended, in that order. */
  readonly results: readonly OperationResult[];
  /** The state of each modelled service. */
  readonly services: {
    readonly [K in keyof N as N[K] extends ModelNode ? K : never]: N[K] extends ModelNode<infer S>
      ? S
      : never;
  };
  readonly parameters: P;
}

type Conditions<N extends Declarations, P extends ParameterSpecs> = Readonly<
  Record<string, Condition<RealServicesView<N, ParameterValues<P>>>>
>;

/** The options of {@link defineRealServices}. */
export interface RealServicesOptions<P extends ParameterSpecs, N extends Declarations> {
  readonly name: string;
  readonly description?: string;
  readonly parameters?: P;
  /** The nodes by host name. */
  readonly nodes: N | ((parameters: ParameterValues<P>) => N);
  /** Conditions, by name, that must hold after every commit and response. */
  readonly invariants?: Conditions<NoInfer<N>, P>;
  /** Conditions, by name, that must hold once the faults have ended. */
  readonly endConditions?: Conditions<NoInfer<N>, P>;
  /** How much longer a run continues for its end conditions and open operations. Default 30,000. */
  readonly settleWithinMs?: number;
  /** Default: one data centre, with a latency of 0.5 to 4 ms. */
  readonly scenarios?: Readonly<Record<string, Scenario>>;
  /** Parameter sweeps by name, which `compare` runs. */
  readonly sweeps?: Readonly<Record<string, Sweep>>;
}

const knownOptions: FieldsOf<RealServicesOptions<ParameterSpecs, Declarations>> = {
  name: true,
  description: true,
  parameters: true,
  nodes: true,
  invariants: true,
  endConditions: true,
  settleWithinMs: true,
  scenarios: true,
  sweeps: true,
};

const dataCentre = {
  latency: uniform(0.5, 4),
  forceLatency: constant(0.1),
  think: uniform(0, 100),
};

const exitProperty = 'no program exits';

const optionsOf = ({ query }: { readonly query?: { readonly sql: string } }) =>
  query === undefined ? {} : { description: `Its query: ${query.sql.replaceAll(/\s+/g, ' ')}` };

const tablesIn = (sql: string): string[] =>
  [...sql.matchAll(/\b(?:from|join|table)\s+(?:\w+\.)?"?(\w+)/gi)].map(
    ([, name]) => name as string,
  );

type RunView = View<Nodes, Observed>;

/**
 * Defines a system of real programs, PostgreSQL servers and modelled services, for `run`, `fuzz` and `compare`.
 *
 *     export const system = defineRealServices({
 *       name: 'shop',
 *       nodes: { db: postgres(schema), orders: program(entry), customer: client(calls, { operations }) },
 *       invariants: { 'charged once': 'select order_id from charges group by 1 having count(*) > 1' },
 *     });
 */
export function defineRealServices<
  N extends Declarations,
  const P extends ParameterSpecs = Record<never, never>,
>(definition: RealServicesOptions<P, N>): System<P> {
  validateOptions('defineRealServices', definition, knownOptions);
  const options = definition as unknown as RealServicesOptions<ParameterSpecs, Declarations>;
  const {
    nodes,
    invariants = {},
    endConditions = {},
    settleWithinMs = 30_000,
    scenarios,
    ...rest
  } = options;
  if (!(Number.isFinite(settleWithinMs) && settleWithinMs > 0))
    throw new UserError(
      `defineRealServices: settleWithinMs is ${formatValue(settleWithinMs)}; it must be a number above 0`,
      'real-service-failed',
    );
  const resolve = (conditions: typeof invariants) =>
    Object.entries(conditions).map(([name, condition]) => resolveCondition(name, condition));
  const [always, atEnd] = [resolve(invariants), resolve(endConditions)];
  const conditions = [...always, ...atEnd];
  const queries = conditions.filter(({ query }) => query !== undefined).map(({ name }) => name);

  const deployments = new Map<string, Deployment & { readonly auditor: Auditor }>();
  const deploymentOf = (parameters: View['parameters']) => {
    const key = JSON.stringify(parameters);
    if (!deployments.has(key)) {
      const deployment = deploy(
        typeof nodes === 'function' ? nodes(parameters as never) : nodes,
        conditions,
      );
      deployments.set(key, { ...deployment, auditor: new Auditor(deployment.real, queries) });
    }
    return deployments.get(key) as Deployment & { readonly auditor: Auditor };
  };
  // After a rejected facility, a program no longer does what it would do in production.
  const predicateOf =
    (condition: ResolvedCondition<RealServicesView<Declarations, never>>) => (view: RunView) =>
      view.observed.unsupported !== undefined ||
      condition.holds(view.observed, () => ({
        results: view.observed.results,
        services: deploymentOf(view.parameters).statesOf(view) as never,
        parameters: view.parameters as never,
      }));
  const clientsOf = (view: RunView) =>
    deploymentOf(view.parameters)
      .real.filter(({ kind }) => kind === 'client')
      .map(({ name }) => name);
  const isIdle = (view: RunView): boolean =>
    view.observed.unsupported !== undefined ||
    view.all.every((process) => !process.up || !(process.context as Partial<RealContext>).open);

  return defineSystem<ParameterSpecs, Nodes, Observed>({
    ...rest,
    nodes: (parameters) => deploymentOf(parameters).nodes,
    network: { loss: true },
    observe: observerOf(conditions.some(({ readsView }) => readsView)),
    properties: ({ invariant, leadsTo }) => [
      ...always.map((condition) =>
        invariant(condition.name, predicateOf(condition), optionsOf(condition)),
      ),
      invariant(
        exitProperty,
        ({ observed }) => observed.exit === undefined || observed.unsupported !== undefined,
      ),
      ...atEnd.map((condition) =>
        leadsTo(condition.name, () => true, predicateOf(condition), optionsOf(condition)),
      ),
      leadsTo('every operation ends', () => true, isIdle),
    ],
    settled: (view) => isIdle(view) && atEnd.every((condition) => predicateOf(condition)(view)),
    boundary: (view) => clientsOf(view).every(view.isUp),
    scenarios: Object.fromEntries(
      Object.entries(scenarios ?? { 'data-centre': { description: 'One data centre.' } }).map(
        ([name, scenario]) => [name, { ...dataCentre, ...scenario }],
      ),
    ),
    // Node's timers follow a monotonic clock, which the simulator's jumps would move too.
    fuzz: { excludedFaults: ['clock-jump', 'clock-strobe'] },
    execution: {
      subject: 'real services',
      caveat:
        'This is a sample, not a proof. Races inside one SQL statement and database recovery are not covered.',
      settleWithinMs,
      fuzzing: fuzzProfile((parameters) =>
        deploymentOf(parameters)
          .real.filter(({ kind }) => kind === 'postgres')
          .map(({ name }) => name),
      ),
      tablesOf: (property) =>
        tablesIn(conditions.find(({ name }) => name === property)?.query?.sql ?? ''),
      factsAbout(property, view) {
        const { observed } = view as RunView;
        if (property === exitProperty) return [observed.exit ?? ''];
        const condition = conditions.find(({ name }) => name === property);
        const json = (value: unknown): string => JSON.stringify(value);
        const rows = Object.hasOwn(observed.rows, property) ? observed.rows[property] : undefined;
        const services = Object.entries(deploymentOf(view.parameters).statesOf(view));
        return [
          ...(rows ?? [])
            .slice(0, 5)
            .map((row) => `${condition?.readsView ? 'row' : 'offending row'} ${json(row)}`),
          ...(condition?.readsView
            ? services.map(([name, state]) => `${name} = ${json(state)}`)
            : []),
        ];
      },
      audit(run) {
        const { observed, parameters } = run.end as RunView;
        const doubt = deploymentOf(parameters).auditor.doubt(observed, run.hasFailed);
        return { doubt, vacuity: run.hasFailed ? undefined : vacuity(run) };
      },
    },
  }) as unknown as System<P>;
}
