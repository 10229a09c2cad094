/** The central orchestrator: one node that runs any number of workflows, and finishes them after a crash. */

import { constant, type Distribution, validDistribution } from '../../model/data/distribution.ts';
import { suggestion, UserMistake } from '../../model/data/errors.ts';
import { type FieldsOf, givenList, validateOptions } from '../../model/data/fields.ts';
import { type Address, type NodeId, send } from '../../model/machine/effects.ts';
import {
  defineFamily,
  defineNode,
  defineProcess,
  type Family,
  type Node,
} from '../../model/machine/process.ts';
import { compile, familiesOf, familyOf } from '../composition/compile.ts';
import { registryWith } from '../composition/compositions.ts';
import type { Composition } from '../composition/plan.ts';
import type { Directory } from '../composition/rules.ts';
import type { Services } from '../services/services.ts';
import { type LogRecord, readLog } from './compaction.ts';
import { type Ask, type Deploy, type GiveUp, orchestratorDesk, type Workflows } from './desk.ts';
import type { OperatorAct } from './operators.ts';
import { stepMachine } from './step.ts';

export interface OrchestratorOptions {
  /** The id of its node. Default `orchestrator`. */
  readonly id?: string;
  /** A call that has no answer for so long is made again, under the same key. Default `constant(200)`. */
  readonly again?: Distribution;
  /**
   * Whose silence a repeated call of a service takes for a crash: under synchronous timing it is repeated only when one of
   * these nodes is down. Default: it may be repeated at any time.
   */
  readonly suspects?: (service: string) => readonly NodeId[];
  /** After a crash, how long each answer of the log takes until its flow has heard it. Default `constant(1)`. */
  readonly replay?: Distribution;
  /**
   * How long the outcome of a workflow is kept. Until then a call with its key is answered again; later, such a call begins
   * the workflow anew. So it must be longer than callers go on asking. Default: for ever.
   */
  readonly remembers?: Distribution;
  /**
   * When so many records have come, or as many as are still needed if those are more, the log is replaced by what is still
   * needed. Default 1000.
   */
  readonly compactAfter?: number;
  /** What the environment deploys, and what operators do, where no run says it. Default: nothing. */
  readonly deploys?: readonly (Deploy | OperatorAct)[];
}

const knownOptions: FieldsOf<OrchestratorOptions> = {
  id: true,
  again: true,
  suspects: true,
  replay: true,
  remembers: true,
  compactAfter: true,
  deploys: true,
};

/** A workflow, or its releases, the first of which is in use until another is deployed. */
export type Releases = Workflow | readonly Workflow[];

/**
 * A composition, or a machine with the contract of a compiled one: its input is a `FlowInput`, its output an `Outcome`, and it
 * calls services and waits through the directory, under keys that begin with its own key and a colon.
 */
export type Workflow = Composition | ((directory: Directory) => Family);

/** All that flows ask for goes to the desk of their node, the end of a wait too. */
const toTheDesk = (desk: Address): Directory => ({
  call: (service, key, input) => {
    const ask = { type: 'ASK', key, service } as const;
    return send<Ask>(desk, input === undefined ? ask : { ...ask, input });
  },
  wait: (key, law) => send<Ask>(desk, { type: 'ASK', key, law }),
  cancel: (_, key) => send<GiveUp>(desk, { type: 'GIVE_UP', key }),
});

const operationFields: { readonly [O in Deploy | OperatorAct as O['type']]: FieldsOf<O> } = {
  DEPLOY: { type: true, release: true },
  CANCEL_WORKFLOW: { type: true, workflow: true, key: true },
  RETRY_STEP: { type: true, step: true },
  SKIP_STEP: { type: true, step: true, output: true },
  LIST_WORKFLOWS: { type: true },
};

function validateDeploys(owner: string, deploys: OrchestratorOptions['deploys']): void {
  for (const [index, operation] of givenList(deploys, `${owner}: deploys`).entries()) {
    const { type } = operation;
    if (!Object.hasOwn(operationFields, type))
      throw new UserMistake(
        `${owner}: deploys[${index}] has the unknown type ${JSON.stringify(type)}${suggestion(type, Object.keys(operationFields))}`,
      );
    validateOptions<object>(owner, operation, operationFields[type], `deploys[${index}].`);
  }
}

/** What runs workflows on any node: families, and the names under which the desk starts them. */
export function workflowEngine(
  workflows: Readonly<Record<string, Releases>>,
  directory: Directory,
  options: OrchestratorOptions,
  deskAddress: Address,
) {
  const { id = 'orchestrator', again = constant(200), replay = constant(1), suspects } = options;
  validateDeploys(`orchestrator ${id}`, options.deploys);
  validDistribution(again, `orchestrator ${id}: again`);
  validDistribution(replay, `orchestrator ${id}: replay`);
  if (options.remembers !== undefined)
    validDistribution(options.remembers, `orchestrator ${id}: remembers`);
  const compiled = Object.entries(workflows).flatMap(([workflow, releases]) =>
    ([releases].flat() as Workflow[]).map((release, index) => {
      const family = index === 0 ? workflow : `${workflow}@${index + 1}`;
      if (typeof release === 'function')
        return { workflow, family, flow: release(toTheDesk(deskAddress)), items: {} };
      const parts = compile(release, workflow, toTheDesk(deskAddress), `${family}-each`);
      return { workflow, family, flow: familyOf(parts), items: familiesOf(parts) };
    }),
  );
  const known: Workflows = {
    familyOf: (workflow, release) => {
      const own = compiled.filter((one) => one.workflow === workflow);
      return (own[release - 1] ?? own.at(-1))?.family ?? workflow;
    },
    workflowOf: (family) => compiled.find((one) => one.family === family)?.workflow ?? family,
  };
  const step = defineFamily({
    machine: stepMachine(directory),
    delays: { again, time: ({ context }) => context.law ?? constant(0) },
    ...(suspects && {
      suspects: { again: ({ context: { service = '' } }) => suspects(service) },
    }),
  });
  const flows = compiled.map((one) => [one.family, one.flow] as const);
  const items = compiled.flatMap((one) => Object.entries(one.items));
  return { known, replay, families: { step, ...Object.fromEntries([...flows, ...items]) } };
}

/** The node of a central orchestrator with these workflows. Their calls go where the directory says. */
export function defineOrchestrator(
  workflows: Readonly<Record<string, Releases>>,
  directory: Directory,
  options: OrchestratorOptions = {},
): Node {
  validateOptions('defineOrchestrator', options, knownOptions);
  const { known, replay, families } = workflowEngine(workflows, directory, options, 'desk');
  const { id = 'orchestrator', deploys, remembers, compactAfter = 1000 } = options;
  if (!(Number.isSafeInteger(compactAfter) && compactAfter >= 1))
    throw new UserMistake(
      `orchestrator ${id}: compactAfter is ${compactAfter}; it must be a whole number, 1 or more`,
    );
  const recover = (records: readonly LogRecord[]) => {
    const log = readLog(records, compactAfter);
    return { ...log.known, log };
  };
  const desk = defineProcess({
    machine: orchestratorDesk(known, undefined, remembers !== undefined),
    input: recover([]),
    recover,
    delays: { replay, ...(remembers && { memory: remembers }) },
    ...(deploys && { operations: deploys }),
  });
  return defineNode({ processes: { desk }, families });
}

/**
 * The services and, beside them, workflows of one central orchestrator, which are called in the same way.
 *
 *     const services = withOrchestrator(defineServices({ stock: once, payments: once }), {
 *       order: sequence(task('stock'), task('payments')),
 *     })
 *
 * Throws a {@link UserMistake} for a task whose service nobody is, and for an option that is not legal.
 */
export function withOrchestrator<TService extends string, TId extends string>(
  services: Services<TService>,
  workflows: Readonly<Record<TId, Releases>>,
  options: OrchestratorOptions = {},
): Services<TService | TId> {
  validateOptions('withOrchestrator', options, knownOptions);
  const { id = 'orchestrator' } = options;
  if ((services.ids as readonly string[]).includes(id))
    throw new UserMistake(
      `a service has the id ${JSON.stringify(id)}, as the orchestrator has; give one of them another`,
    );
  refuseTaken(workflows);
  const registry = registryWith(services, workflows, () => `${id}/desk`);
  const node = defineOrchestrator(workflows, registry as Directory, options);
  return { ...registry, nodes: { ...services.nodes, [id]: node } as never };
}

/** Throws a {@link UserMistake} for a workflow whose id is that of a part of every orchestrator. */
export function refuseTaken(
  workflows: Readonly<Record<string, Releases>>,
  others: readonly string[] = [],
): void {
  for (const taken of ['desk', 'step', ...others])
    if (Object.hasOwn(workflows, taken))
      throw new UserMistake(
        `a workflow has the id ${JSON.stringify(taken)}, which the orchestrator uses itself; give it another`,
      );
}
