/** The system of a recipe, and the same system as input for the second relation. */
import {
  type AnySystem,
  constant,
  type Decision,
  defineFamily,
  defineNode,
  defineProcess,
  defineSystem,
  exponential,
  type Loop,
  type Loops,
  linearizable,
  type ObservedMark,
  uniform,
  type View,
} from '../../src/index.ts';
import { isLinearizable, type ObjectStep, objects } from './reference-histories.ts';
import {
  choices,
  machineOf,
  type Names,
  names,
  type Role,
  recoveries,
  rulesOf,
  suspicions,
  tickMs,
} from './reference-machines.ts';
import type { Any, Choice, Demand, NodeDefinition, Process, Range } from './reference-nodes.ts';
import type { ReferenceRecipe } from './reference-recipes.ts';
import type { Claim } from './reference-verdicts.ts';
import type { CheckConfig, PropertyView } from './reference-worlds.ts';

const predicates: readonly ((
  one: PropertyView['processes'][number],
  observed: PropertyView,
) => boolean)[] = [
  ({ value }) => value === 'idle',
  ({ value }) => value === 'busy',
  ({ value }) => value === 'done',
  ({ context }) => context?.count > 0,
  ({ context }) => context?.list.length > 0,
  ({ up }) => up,
  ({ records }) => records > 0,
  (_, { observed }) => observed > 0,
  ({ context }) => context?.last !== undefined,
];

const bounds: readonly ((observed: PropertyView) => boolean)[] = [
  ({ observed }) => observed < 1,
  ({ processes }) => processes[1]?.value !== 'done',
  ({ processes }) => processes[0]?.up === true,
  ({ inFlight }) => inFlight < 2,
];

/** A view of the system as the second relation shows it, with the processes of these addresses. */
function projectView(
  { all, observed, inFlight, records, isUp }: View,
  addresses: Names,
): PropertyView {
  return {
    inFlight: inFlight.length,
    observed: observed as number,
    history: [],
    processes: addresses.map((address) => {
      const one = all.find((other) => other.address === address);
      return {
        up: isUp(address.split('/')[0] ?? ''),
        ...(one?.up === true ? { value: one.value, context: one.context } : {}),
        records: records(address).durable.length,
      };
    }),
  };
}

/** The roles of the processes, by address. */
export function rolesOf({ layout, nodes, roles }: ReferenceRecipe): readonly Role[] {
  const [x, y, b, job] = roles as [Role, Role, Role, Role];
  return layout === 'family' ? [x, y, job, job, b] : roles.slice(0, nodes);
}

/** The system of a recipe, and the equivalent input for the second relation. */
export function buildSystems(recipe: ReferenceRecipe): {
  readonly system: AnySystem;
  readonly scope: Readonly<Record<string, unknown>>;
  readonly config: CheckConfig;
  readonly claims: readonly Claim[];
  readonly runOptions: { readonly workload?: Loops };
} {
  const {
    layout,
    starts,
    timing,
    network,
    bound,
    latency,
    force,
    ticks,
    short,
    long,
    skew,
    drift,
  } = recipe;
  const roles = rolesOf(recipe);
  const all = names[layout].slice(0, roles.length);
  const holds = bounds[recipe.within] as (observed: PropertyView) => boolean;
  const observe = (observed: number, { mark: name }: Any): number =>
    name === 'done' ? Math.min(2, observed + 1) : observed;
  const claims = claimsOf(recipe);
  const referenceProcesses = roles.map((role, self) =>
    referenceProcessOf(role, self, all, recipe.workload),
  );
  const definitions: readonly NodeDefinition[] =
    layout === 'apart'
      ? referenceProcesses.map((item) => ({ name: item.address, processes: [item] }))
      : [
          { name: 'a', processes: referenceProcesses.slice(0, -1) },
          { name: 'b', processes: referenceProcesses.slice(-1) },
        ];
  const processes = roles.map((role, self) => processOf(recipe, role, self, all));
  const [x, y, job] = processes as [Any, Any, Any];
  const families = layout === 'family' ? { job: defineFamily(familyOf(job)) } : {};
  const inputs = starts.map((count) => ({ [all[0] ?? 'a']: { count } }));
  const system = defineSystem({
    name: 'random',
    nodes: () =>
      layout === 'apart'
        ? Object.fromEntries(processes.map((process, self) => [all[self], process]))
        : { a: defineNode({ processes: { x, y }, families }), b: processes.at(-1) },
    ...(inputs.length === 0 ? {} : { starts: () => inputs }),
    network,
    timing,
    observe: {
      initial: 0,
      on: (observed: number, { name }: ObservedMark) => observe(observed, { mark: name }),
    },
    ...(bound === undefined ? {} : { [bound]: (view: View) => holds(projectView(view, all)) }),
    properties: (builders: Any) =>
      claims.map(({ name, kind, goal, from, without, object }) => {
        if (kind === 'linearizable') return linearizabilityOf(name, object ?? 0);
        const isGoal = (view: View): boolean => goal(projectView(view, all));
        const isTrigger = (view: View): boolean => from(projectView(view, all));
        const avoids = without && { without: ({ type }: Decision) => type === without };
        if (kind === 'alwaysPossible')
          return builders.alwaysPossible(name, isGoal, { from: isTrigger, ...avoids });
        if (kind === 'leadsTo') return builders.leadsTo(name, isTrigger, isGoal);
        if (kind !== 'transition') return builders[kind](name, isGoal);
        return builders.transition(
          name,
          (one: View, other: View) => !isTrigger(one) || isGoal(other),
        );
      }),
  } as never) as AnySystem;

  const formatRange = ([min, longest]: Range) => `${min}..${longest === Infinity ? '' : longest}`;
  const distributions = { latency: formatRange(latency), forceLatency: formatRange(force) };
  const time = { tickMs, ...distributions, ticks, skew, drift: drift.join('/') };
  const end = ticks === undefined ? {} : { ticks };
  return {
    system,
    scope: { ...recipe.scope, ...(timing === 'timed' ? time : {}) },
    config: {
      nodes: definitions,
      ...network,
      scope: recipe.scope,
      observe,
      initial: 0,
      rangeOf: (delay) =>
        delay === 1001 ? short : delay === 1002 ? long : [delay / tickMs, delay / tickMs],
      starts: inputs.length === 0 ? [{}] : inputs,
      hasHistory: claims.some(({ kind }) => kind === 'linearizable'),
      timing,
      time: { tickMs, latency, force, skew, drift, ...end },
      ...(bound === undefined ? {} : { bound: { counted: bound === 'constraint', holds } }),
    },
    claims,
    runOptions: workloadOf(recipe),
  };
}

/** The package's linearizability property for a shared object. */
function linearizabilityOf(name: string, object: number) {
  const next = objects[object] as ObjectStep;
  return linearizable(name, {
    model: {
      name: 'shared',
      init: 0,
      step: (state: number, { input, output }) => next(state, input as number, output),
    },
    operation: (call) => ({ f: 'put', input: (call as Any).count ?? 0 }),
  });
}

function claimsOf(recipe: ReferenceRecipe): readonly Claim[] {
  const { length } = rolesOf(recipe);
  return recipe.claims.map(({ kind, goal, from, without }, index): Claim => {
    const requested =
      ([predicateIndex, process]: readonly [number, number]) =>
      (observed: PropertyView) =>
        predicates[predicateIndex]?.(
          observed.processes[process % length] as PropertyView['processes'][number],
          observed,
        ) === true;
    const [isGoal, isTrigger] = [requested(goal), requested(from)];
    if (kind === 'linearizable') {
      const object = goal[0] % objects.length;
      const step = objects[object] as ObjectStep;
      const isExplained = ({ history }: PropertyView) => isLinearizable(history, step);
      return {
        name: `${index} ${kind}`,
        kind,
        goal: isExplained,
        from: isTrigger,
        without,
        object,
      };
    }
    // An invariant combines two conditions, since most single ones are false in the initial state.
    const claimed =
      kind === 'invariant'
        ? (observed: PropertyView) => !isGoal(observed) || !isTrigger(observed)
        : isGoal;
    return { name: `${index} ${kind}`, kind, goal: claimed, from: isTrigger, without };
  });
}

const handles = (role: Role, event: string): boolean =>
  rulesOf(role).some(({ on }) => on === event);

const isClient = (role: Role): boolean => handles(role, 'PUT') && role.operations > 0;

/** The nodes that a timeout of a process suspects. */
function suspectedBy(role: Role, self: number, all: Names, index: number) {
  const nodeOf = (address = ''): string => address.split('/')[0] ?? '';
  const others = [...new Set(all.map(nodeOf))].filter((name) => name !== nodeOf(all[self]));
  const suspects = suspicions[role.suspects[index] ?? 'nobody'];
  return suspects && ((context: Any) => suspects(context, others));
}

/** Operations with one of two counts. Those that are retried have a call id. */
function demandOf(
  { atMost, again }: NonNullable<ReferenceRecipe['workload']>,
  address: string,
): Demand {
  return {
    atMost: atMost ?? Infinity,
    again,
    counts: atMost !== undefined || again,
    anyOf: (number) =>
      [0, 1].map((count) => ({
        type: 'PUT',
        count,
        ...(again ? { call: `${address}#${number}` } : {}),
      })),
  };
}

/** The same workload in the package's format. */
function workloadOf(recipe: ReferenceRecipe): { readonly workload?: Loops } {
  const { workload } = recipe;
  if (workload === undefined) return {};
  const { atMost, again } = workload;
  const all = names[recipe.layout];
  const processes = rolesOf(recipe).flatMap((role, self) => {
    const address = all[self] ?? 'a';
    return isClient(role) && address.split('/').length < 3 ? [address] : [];
  });
  if (processes.length === 0) return {};
  const loop: Loop = {
    processes,
    loop: 'open',
    arrivals: { kind: 'constant', everyMs: 10 },
    mix: [{ operation: { type: 'PUT' } }],
    fields: {
      count: { kind: 'values', values: [0, 1] },
      ...(again ? { call: { kind: 'serial' } } : {}),
    },
    ...(again ? { retries: { attempts: 2, pause: constant(10) } } : {}),
    ...(atMost === undefined ? {} : { operations: atMost }),
  };
  return { workload: [loop] };
}

/** A process in the second relation's format. Its delays are numbers that identify distributions. */
function referenceProcessOf(
  role: Role,
  self: number,
  all: Names,
  workload?: ReferenceRecipe['workload'],
): Process {
  const { isImmediate, after, clock } = role;
  const recover = recoveries[role.recovers];
  const delays = {
    short: 1001,
    long: 1002,
    backoff: ({ context }: Any) => 10 + 10 * context.count,
  };
  const operations = [{ type: 'PUT', count: 1 }, { type: 'PUT' }];
  const [, name = '', key] = (all[self] ?? '').split('/');
  const isInstance = key !== undefined;
  return {
    address: all[self] ?? 'a',
    hears: () => handles(role, 'MARKED') && !isInstance,
    // All instances of a family have the machine of the first.
    machine: machineOf(role, isInstance ? 2 : self, all).provide({ delays } as never) as never,
    input: { count: 0 },
    ...(recover === undefined ? {} : { recover }),
    choices: choices.flatMap((type, index): Choice[] => {
      if (!handles(role, type)) return [];
      const isNow = isImmediate && index === 0;
      const distribution = after[index] ?? [0, 0];
      return [{ event: { type }, ...(isNow ? { immediate: true } : { after: distribution }) }];
    }),
    ...(isInstance ? { family: { name, key } } : {}),
    operations: handles(role, 'PUT') && !isInstance ? operations.slice(0, role.operations) : [],
    ...(workload === undefined || isInstance || !isClient(role)
      ? {}
      : { demand: demandOf(workload, all[self] ?? 'a') }),
    clock,
    suspects: (delay, context) =>
      delay < 1001 ? undefined : suspectedBy(role, self, all, delay - 1001)?.(context),
  };
}

const toDistribution = ([min, longest]: Range) => {
  if (longest === Infinity) return exponential(30, min * tickMs);
  return min === longest ? constant(min * tickMs) : uniform(min * tickMs, longest * tickMs);
};

/** The definition of a family: its instances have no operations, and get their inputs when they are started. */
function familyOf({ input: _, operations: __, kind: ___, ...options }: Any): Any {
  return options;
}

/** A process in the package's format. */
function processOf({ short, long }: ReferenceRecipe, role: Role, self: number, all: Names) {
  const {
    choices: allChoices,
    operations,
    input,
    recover,
    hears,
    clock,
  } = referenceProcessOf(role, self, all);
  const machine = machineOf(role, self, all);
  const text = JSON.stringify(machine.config, (_, part) =>
    typeof part === 'function' ? { ...part } : part,
  );
  const isUsed = ([name]: readonly [string, unknown]): boolean => text.includes(`"${name}"`);
  const delays = {
    short: toDistribution(short),
    long: toDistribution(long),
    backoff: ({ context }: Any) => constant(tickMs * (1 + context.count)),
  };
  const suspects = ['short', 'long'].flatMap((name, index): [string, unknown][] => {
    const requested = suspectedBy(role, self, all, index);
    return requested === undefined ? [] : [[name, ({ context }: Any) => requested(context)]];
  });
  return defineProcess({
    machine,
    input,
    operations,
    clock,
    choices: allChoices.map(({ after, ...choice }) =>
      after ? { ...choice, after: toDistribution(after) } : choice,
    ),
    delays: Object.fromEntries(Object.entries(delays).filter(isUsed)),
    suspects: Object.fromEntries(suspects.filter(isUsed)),
    ...(recover === undefined ? {} : { recover }),
    ...(hears('done') ? { hears: 'all' } : {}),
  } as never);
}
