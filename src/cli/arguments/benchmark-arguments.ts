/** Reads the options of `compare A B ...`: the deployment, the common parameters, the faults and the mix. */
import { readWorkload } from '../../files/index.ts';
import { suggestion, UserError } from '../../model/data/errors.ts';
import { clientsOf } from '../../model/situation/loop-rules.ts';
import { instantiate } from '../../model/system/instance.ts';
import type { AnySystem } from '../../model/system/system.ts';
import type { Mix } from '../../studies/benchmark/mix.ts';
import { checkedParameters, type SystemSettings } from '../../studies/own/user-systems-report.ts';
import { deploymentFrom, deploymentSettings } from '../../studies/protocols/deployment.ts';
import { scalingOf } from '../../studies/protocols/placement.ts';
import type { Io } from '../io.ts';
import { isDesign } from '../review/value-lists.ts';
import { faultsArgument } from './faults-argument.ts';
import type { SweepArguments } from './sweep-arguments.ts';
import { type NamedSystem, requireMachines } from './system-argument.ts';
import { isWorkflowFile } from './workflow-argument.ts';

/** Why a system has no sites that a deployment could place. */
export function obstacleOf(subject: NamedSystem): string | undefined {
  const isApplication =
    isDesign(subject) ||
    subject.isCode ||
    isWorkflowFile(subject.typed) ||
    requireMachines(subject).execution !== undefined;
  return isApplication
    ? 'it is an application with its own services and load; measure it with run --against'
    : undefined;
}

/** The settings of each system. A parameter that is a system's size, as in `servers=5`, sets the nodes of all. */
export async function benchmarkSettings(
  subjects: readonly NamedSystem[],
  { set = {}, seed = 1, quick = false, requests, ...flags }: SweepArguments,
  io: Io,
): Promise<readonly SystemSettings[]> {
  const systems = subjects.map((subject) => requireMachines(subject));
  const settings: Record<string, string> = {};
  const parameters: [string, string][] = [];
  for (const [name, value] of Object.entries(set)) {
    if (Object.hasOwn(deploymentSettings, name)) settings[name] = value;
    else if (systems.some((system) => isSize(system, name))) {
      const nodes = set.nodes ?? settings.nodes ?? value;
      if (Number(nodes) !== Number(value) && nodes !== value)
        throw new UserError(
          `${name} is ${value}, but the deployment has ${nodes} nodes; give only nodes`,
          'invalid-option',
        );
      settings.nodes = value;
    } else if (systems.some((system) => namesOf(system).includes(name)))
      parameters.push([name, value]);
    else {
      const names = Object.keys(deploymentSettings);
      const hint = suggestion(name, [...new Set([...names, ...systems.flatMap(namesOf)])]);
      throw new UserError(
        `"${name}" is neither a setting of the deployment nor a parameter of these systems${hint || `; the settings are ${names.join(', ')}`}`,
        'invalid-option',
      );
    }
  }
  const deployment = deploymentFrom(settings);
  const faults = await faultsArgument(flags.faults, io);
  const mix =
    flags.workload === undefined ? undefined : await mixArgument(flags.workload, systems, io);
  return subjects.map((subject) => {
    const system = requireMachines(subject);
    const own = Object.fromEntries(parameters.filter(([name]) => namesOf(system).includes(name)));
    const lacks = parameters.map(([name]) => name).filter((name) => !Object.hasOwn(own, name));
    const result = {
      deployment,
      parameters: own,
      lacks,
      faults,
      mix,
      seed,
      quick,
      requests,
      obstacle: obstacleOf(subject),
    };
    // Rejects an invalid value before any work starts.
    instantiate(system, checkedParameters(system, result));
    return result;
  });
}

async function mixArgument(path: string, systems: readonly AnySystem[], io: Io): Promise<Mix> {
  const file = await readWorkload(path, io);
  const [loop, ...others] = 'workload' in file ? file.workload : [];
  if (loop === undefined || others.length > 0)
    throw new UserError(
      `${path} must have exactly one loop, whose mix a comparison takes, as in [{"loop":"closed","mix":[{"operation":{"type":"READ"},"weight":9}, ...]}]`,
      'invalid-workload',
    );
  const { mix, fields } = loop;
  const types = systems.flatMap((system) =>
    [...clientsOf(instantiate(system)).values()].flatMap(({ types }) => types),
  );
  for (const { operation } of mix ?? [])
    if (!types.includes(operation.type))
      throw new UserError(
        `${path} has the operation "${operation.type}", which none of these systems declares${suggestion(operation.type, types)}`,
        'invalid-workload',
      );
  return { ...(mix && { mix }), ...(fields && { fields }) };
}

const namesOf = (system: AnySystem): readonly string[] => [
  ...Object.keys(system.parameters ?? {}),
  ...(system.rules === undefined ? [] : ['disable']),
  ...(system.lemmas === undefined ? [] : ['lemmas']),
];

function isSize(system: AnySystem, name: string): boolean {
  const scaled = scalingOf(system);
  return [3, 5].every((nodes) => scaled(nodes)[name] === nodes);
}
