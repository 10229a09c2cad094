/** Turns the declarations of real nodes into the nodes of a system. */

import { registry } from '../designs/messages/registry.ts';
import { threadEntry } from '../files/installation.ts';
import { suggestion, UserError } from '../model/data/errors.ts';
import { formatValue } from '../model/data/fields.ts';
import { defineNode, type Node, type Process } from '../model/machine/process.ts';
import type { Nodes, View } from '../model/system/view.ts';
import { keyQueriesByNode, queriesByDatabase, type ResolvedCondition } from './conditions.ts';
import { executorOf } from './node/executor.ts';
import { type RealNode, realProcess } from './node/machine.ts';
import type { NodeDeclaration } from './nodes.ts';
import type { DatabaseSettings } from './postgres/lockstep.ts';
import type { DatabaseDefinition } from './postgres/worker.ts';
import type { ProgramSettings } from './program/incarnation.ts';
import type { ProgramDefinition } from './program/worker.ts';
import type { RedisSettings } from './redis/lockstep.ts';

export interface Deployment {
  readonly nodes: Nodes;
  readonly real: readonly RealNode[];
  /** The state of each modelled service. */
  readonly statesOf: (view: View) => Readonly<Record<string, unknown>>;
}

const workers = {
  program: threadEntry('program'),
  postgres: threadEntry('postgres'),
  redis: threadEntry('redis'),
};

const kinds = ['program', 'client', 'postgres', 'redis', 'gateway'];

export function deploy<V>(
  declarations: Readonly<Record<string, NodeDeclaration>>,
  conditions: readonly ResolvedCondition<V>[],
): Deployment {
  const entries = Object.entries(declarations ?? {});
  const names = entries.map(([name]) => name);
  for (const [name, declaration] of entries) validateNode(name, declaration, names);
  const databases = names.filter((name) => declarations[name]?.kind === 'postgres');
  const queries = queriesByDatabase(conditions, databases);
  const keyQueries = keyQueriesByNode(
    conditions,
    names.filter((name) => declarations[name]?.kind === 'redis'),
  );
  const services = entries.flatMap(([name, node]) =>
    node.kind === 'gateway' ? [[name, node.service] as const] : [],
  );
  const models =
    services.length > 0
      ? registry(Object.fromEntries(services))
      : { nodes: {}, states: () => ({}) };
  const addresses = Object.fromEntries(
    entries.map(([name, { kind }]) => [name, kind === 'gateway' ? `${name}/http` : name]),
  );
  // URLs put host names in lower case.
  const hosts = Object.fromEntries(
    names.flatMap((name) => [
      [name, name],
      [name.toLowerCase(), name],
    ]),
  );
  const real = entries.map(([name, node]): RealNode => {
    const common = { name, kind: node.kind as RealNode['kind'], addresses };
    if (node.kind === 'postgres') {
      const definition: DatabaseDefinition = { node: name, schema: node.schema };
      const settings: DatabaseSettings = { queries: queries.get(name) ?? [] };
      return { ...common, executor: executorOf(workers.postgres, definition), settings };
    }
    if (node.kind === 'redis') {
      const { persistence } = node;
      const settings: RedisSettings = { persistence, queries: keyQueries.get(name) ?? [] };
      return { ...common, executor: executorOf(workers.redis, { node: name }), settings };
    }
    const base: ProgramSettings = { node: name, env: {}, hosts, databases };
    if (node.kind === 'gateway') {
      const executor = executorOf(workers.program, { node: name } satisfies ProgramDefinition);
      return { ...common, executor, settings: { ...base, routes: node.routes } };
    }
    const { entry, env = {}, restartAfterMs, operations } = node;
    const settings: ProgramSettings = {
      ...base,
      env: Object.fromEntries(Object.entries(env).map(([key, value]) => [key, String(value)])),
      hosts: { ...hosts, ...node.hosts },
      ...(restartAfterMs !== undefined && { restartAfterMs }),
    };
    const executor = executorOf(workers.program, { node: name, entry } satisfies ProgramDefinition);
    return { ...common, executor, settings, ...(operations && { operations }) };
  });
  const nodeOf = (node: RealNode): Process | Node => {
    const model = (models.nodes as Nodes)[node.name] as Node | undefined;
    if (model === undefined) return realProcess(node);
    return defineNode({
      processes: { ...model.processes, http: realProcess(node) },
      families: model.families,
    });
  };
  return {
    nodes: Object.fromEntries(real.map((node) => [node.name, nodeOf(node)])),
    real,
    statesOf: models.states,
  };
}

function validateNode(name: string, node: NodeDeclaration, names: readonly string[]): void {
  if (!kinds.includes(node?.kind))
    throw new UserError(
      `the node ${name} is ${formatValue(node)}; it must be the result of program, client, postgres, redis or httpService`,
      'real-service-failed',
    );
  if (node.kind !== 'program' && node.kind !== 'client') return;
  for (const [host, target] of Object.entries(node.hosts ?? {}))
    if (!names.includes(target))
      throw new UserError(
        `the node ${name} maps ${host} to "${target}", which is no node${suggestion(target, names)}`,
        'real-service-failed',
      );
  for (const [key, value] of Object.entries(node.env ?? {}))
    if (!['string', 'number', 'boolean'].includes(typeof value))
      throw new UserError(
        `the node ${name} has ${formatValue(value)} as env.${key}; it must be a string`,
        'real-service-failed',
      );
}
