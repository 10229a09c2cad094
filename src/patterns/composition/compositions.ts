/** Compositions as services: callable nodes, and a registry that holds them together with other services. */

import { suggestion, UserError } from '../../model/data/errors.ts';
import { validateOptions } from '../../model/data/fields.ts';
import type { Address, NodeId, Send } from '../../model/machine/effects.ts';
import { defineNode, defineProcess, type Node } from '../../model/machine/process.ts';
import { searchOfCompositions } from '../calls/compositions/compositions.ts';
import { type Policies, type StepPolicies, stepPolicies } from '../orchestrators/policies.ts';
import { withOrigin } from '../services/origins.ts';
import type { NodesById, Services } from '../services/services.ts';
import { compile, familiesOf, familyOf } from './compile.ts';
import { compositionDispatcher } from './dispatcher.ts';
import type { Directory } from './flow-messages.ts';
import { type Composition, isComposition, servicesOf, transactionalServicesOf } from './plan.ts';

/**
 * A composition as a service: a node whose dispatcher, `ID/desk`, accepts calls, and whose instances are `ID/flow/KEY`.
 * Its progress is lost in a crash. A retry under the same key starts a new instance, whose calls have the same keys as
 * before.
 */
export function defineComposition(
  id: NodeId,
  composition: Composition,
  directory: Directory,
): Node {
  return compositionNode(id, composition, directory, {
    stackOf: () => undefined,
    stacksOf: () => [],
  });
}

/** The node of a composition, with its own instances of the policies that its calls pass through. */
function compositionNode(
  id: NodeId,
  composition: Composition,
  directory: Directory,
  { stackOf, stacksOf }: Pick<StepPolicies, 'stackOf' | 'stacksOf'>,
): Node {
  const viaPolicies = (service: string, key: string, direct: Send): Send => {
    const stack = stackOf(service, key);
    return stack === undefined ? direct : { ...direct, to: stack.top };
  };
  const stacks = stacksOf(composition);
  const guardedDirectory: Directory = {
    call: (service, key, input) => viaPolicies(service, key, directory.call(service, key, input)),
    cancel: (service, key) => viaPolicies(service, key, directory.cancel(service, key)),
  };
  const compiled = compile(composition, id, stacks.length === 0 ? directory : guardedDirectory);
  const desk = defineProcess({ machine: compositionDispatcher(id), isMain: true });
  const node = defineNode({
    processes: Object.assign({ desk }, ...stacks.map(({ processes }) => processes)),
    families: Object.assign(
      { flow: familyOf(compiled), ...familiesOf(compiled) },
      ...stacks.map(({ families }) => families),
    ),
  });
  return withOrigin(
    node,
    {
      kind: 'composition',
      workflows: { [id]: composition },
      directory,
      policiesOf: (service, key) => stackOf(service, key)?.policies,
    },
    searchOfCompositions,
  );
}

/**
 * The registry of the services and of the compositions. One id can have several releases of a composition. Throws a
 * {@link UserError} for a task with an unknown service, and for a duplicate id.
 */
export function registryWith<TService extends string, TId extends string>(
  services: Omit<Services<TService>, 'nodes'>,
  compositions: Readonly<Record<TId, unknown>>,
  dispatcherAddress: (id: TId) => Address | readonly Address[],
): Omit<Services<TService | TId>, 'nodes'> {
  const compositionIds = Object.keys(compositions) as TId[];
  const ids: readonly (TService | TId)[] = [...services.ids, ...compositionIds];
  const isService = (id: string): id is TService =>
    (services.ids as readonly string[]).includes(id);
  for (const id of compositionIds) {
    if ((services.ids as readonly string[]).includes(id))
      throw new UserError(
        `the composition ${id} has the same id as a service; rename it`,
        'invalid-system',
      );
    const releases = ([compositions[id]].flat() as unknown[]).filter(isComposition);
    for (const service of releases.flatMap((release) => [...servicesOf(release)]))
      if (!(ids as readonly string[]).includes(service))
        throw new UserError(
          `the composition ${id} calls ${JSON.stringify(service)}, which is not a known service${suggestion(service, ids)}`,
          'invalid-system',
        );
    for (const service of releases.flatMap((release) => [...transactionalServicesOf(release)]))
      if (!isService(service) || services.canHold?.(service) !== true)
        throw new UserError(
          `the composition ${id} has an atomic step over ${service}, which supports neither prepare nor compensation; make it a resource (withResources), or the last call of the step: { last: task("${service}") }`,
          'invalid-system',
        );
  }
  const dispatcherOf = (id: string): Address | readonly Address[] => {
    if ((compositionIds as readonly string[]).includes(id)) return dispatcherAddress(id as TId);
    throw new UserError(
      `there is no service ${JSON.stringify(id)}${suggestion(id, ids)}`,
      'invalid-system',
    );
  };
  return {
    ids,
    call(id, key, input) {
      if (isService(id)) return services.call(id, key, input);
      const call = { type: 'call', service: id, key } as const;
      const message = input === undefined ? call : { ...call, input };
      return { type: 'send', to: dispatcherOf(id), message };
    },
    cancel(id, key) {
      if (isService(id)) return services.cancel(id, key);
      return { type: 'send', to: dispatcherOf(id), message: { type: 'cancel', service: id, key } };
    },
    effects(id) {
      if (isService(id)) return services.effects(id);
      dispatcherOf(id);
      // A composition is idempotent: its dispatcher returns the stored response for a known key.
      return 'once';
    },
  };
}

/**
 * Extends the services with compositions of them, which are called in the same way and may call each
 * other. Throws a {@link UserError} for a task with an unknown service.
 *
 *     const services = withCompositions(defineServices({ stock: {}, payments: {} }), {
 *       order: sequence(task('stock'), task('payments')),
 *       orders: forEach((list: readonly Order[]) => list, task('order'), { concurrency: 2 }),
 *     })
 *
 * `policies` are resilience policies around the calls of services, the outermost first: one list for all services, or
 * lists by the id of a service or of a task. Each composition has its own instances of them.
 */
export function withCompositions<
  TService extends string,
  TId extends string,
  TNodes extends object = NodesById<TService>,
>(
  services: Services<TService, TNodes>,
  compositions: Readonly<Record<TId, Composition>>,
  options: { readonly policies?: Policies } = {},
): Services<TService | TId, TNodes & NodesById<TId>> {
  validateOptions('withCompositions', options, { policies: true });
  const registry = registryWith(services, compositions, (id) => `${id}/desk`);
  const directory = registry as Directory;
  const catalog = {
    compositions: Object.values<Composition>(compositions).filter(isComposition),
    hasCode: false,
    has: (id: string) => Object.hasOwn(compositions, id),
  };
  const policies = stepPolicies(
    options.policies,
    catalog,
    directory,
    (service, key) => directory.cancel(service, key).to,
  );
  const nodes = (Object.keys(compositions) as TId[]).map(
    (id) => [id, compositionNode(id, compositions[id], directory, policies)] as const,
  );
  return { ...registry, nodes: { ...services.nodes, ...Object.fromEntries(nodes) } as never };
}
