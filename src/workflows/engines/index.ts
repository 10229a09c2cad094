/** Workflow files under an orchestrator that can crash. */
import type { AnySystem } from '../../model/system/system.ts';
import type { MachineDefinition } from '../definition/types.ts';
import type { Engine } from '../system/engine.ts';
import { workflowSystem } from '../system/system.ts';
import { boundaryOf, nodesUnder } from './nodes.ts';

const engines: Readonly<Record<string, Engine>> = {
  central: { nodes: nodesUnder, boundary: boundaryOf },
};

/** One execution of the workflow, by a managed service or by the central orchestrator: the parameter `engine`. */
export const executedWorkflow = (
  definition: MachineDefinition,
  name: string,
  undoing?: ReadonlyMap<string, string>,
): AnySystem => workflowSystem(definition, name, undoing, engines) as unknown as AnySystem;
