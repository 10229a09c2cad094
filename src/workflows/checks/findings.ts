/** What is wrong with a workflow: each finding with its shortest story. */

import { check } from '../../checker/check.ts';
import { validateOptions } from '../../model/data/fields.ts';
import type { JsonObject } from '../data/json.ts';
import {
  isDistributed,
  type MachineDefinition,
  partsOf,
  type StateDefinition,
} from '../definition/types.ts';
import { matches, names } from '../execution/errors.ts';
import {
  type Finding,
  findingOf,
  type WorkflowAnswer,
  type WorkflowQuestion,
} from '../rules/finding.ts';
import { nameInFile, needsTwoItems, withItems } from './items.ts';
import {
  exceededThreshold,
  type Hidden,
  type ModelOptions,
  mayMatchNothing,
  type Place,
  toleratesFailures,
  type WorkflowState,
  waitsOutside,
  workflowModel,
} from './model.ts';
import { type Undoing, undoingOf, waysOf } from './undo.ts';

/** Looks at every way that the workflow can take with services that succeed, fail, time out or never answer. */
export function workflowFindings(
  definition: MachineDefinition,
  options: WorkflowQuestion = {},
): WorkflowAnswer {
  validateOptions('workflowFindings', options, {
    undoing: true,
    maxStates: true,
    compensations: true,
    idempotent: true,
    onProgress: true,
    signal: true,
  });
  const { undoing: given, maxStates = 200_000 } = options;
  const undoing = undoingOf(definition, given);
  const { found, ...looked } = searched(definition, undoing, maxStates, { undoingFails: true });
  let { distinct, isComplete } = looked;
  // What two items leave, first where all that undoes something succeeds: such a story says more.
  for (const undoingFails of needsTwoItems(definition, undoing) ? [false, true] : []) {
    const two = searched(withItems(definition, 2), undoing, maxStates - distinct, { undoingFails });
    for (const finding of two.found) {
      const isKnown = found.some(
        (one) => isSame(one, finding) && (undoingFails || !isUndone(one, undoing)),
      );
      if (finding.kind !== 'half done' || isKnown) continue;
      const what = `the workflow fails, and with two items this stays done: ${undoneWords(finding.states, undoing)}`;
      found.push({ ...finding, what });
    }
    distinct += two.distinct;
    isComplete &&= two.isComplete;
  }
  return {
    findings: [...(definition.Findings ?? []), ...found, ...definitionFindings(definition)],
    undoing,
    distinct,
    isComplete,
    checked: ['waits without a timeout', ...(undoing.size > 0 ? ['missing compensation'] : [])],
    notChecked: undoing.size > 0 ? [] : ['compensation (no pair of tasks was recognised)'],
  };
}

/** Whether its story has tried to undo what stays done. */
const isUndone = ({ states, path = [] }: Finding, undoing: Undoing): boolean =>
  states.some((task) => path.includes(undoing.get(task) as string));

const undoneWords = (tasks: readonly string[], undoing: Undoing): string =>
  tasks.map((task) => `${task} (${undoing.get(task)} would undo it)`).join(', ');

type About = Pick<Finding, 'kind' | 'states'>;

const isSame = (one: About, other: About): boolean =>
  one.kind === other.kind && one.states.join() === other.states.join();

function searched(
  definition: MachineDefinition,
  undoing: Undoing,
  maxStates: number,
  options: ModelOptions,
) {
  const model = workflowModel(definition, undoing, options);
  if (maxStates <= 0) return { found: [], distinct: 0, isComplete: false };
  const result = check(model, { maxStates, counterexamples: 50, stopAtViolation: false });
  const found: Finding[] = [];
  for (const property of result.properties) {
    const paths = (property.counterexamples ??
      (property.counterexample === undefined ? [] : [property.counterexample])) as readonly Path[];
    for (const path of paths) {
      const finding = findingOfPath(property.name, path, undoing);
      if (!found.some((one) => isSame(one, finding))) found.push(finding);
    }
  }
  return { found, distinct: result.distinct, isComplete: result.complete };
}

interface Path {
  readonly initial: WorkflowState;
  readonly steps: readonly { readonly label: string; readonly state: WorkflowState }[];
}

function findingOfPath(property: string, { initial, steps }: Path, undoing: Undoing): Finding {
  const story = steps.map(({ label }) => label);
  const path = [initial, ...steps.map(({ state }) => state)].flatMap(({ place }) =>
    placesIn(place).map(nameInFile),
  );
  const last = steps.at(-1)?.state as WorkflowState;
  const [, waiting = ''] = /^(.*) gets no answer$/.exec(story.at(-1) ?? '') ?? [];
  if (property === 'it never waits forever')
    return findingOf('unbounded-wait', {
      states: [waiting],
      what: `${waiting} waits forever if its answer is lost: neither it nor the workflow has a time limit`,
      story,
      path,
    });
  const { hidden } = last;
  if (hidden !== undefined) {
    const places = [initial, ...steps.slice(0, -1).map(({ state }) => state)].map(
      ({ place }) => place,
    );
    const failed = failedBefore(hidden.end, places);
    return findingOf('swallowed-error', {
      states: [failed],
      what: hiddenWords(failed, hidden),
      story,
      path,
    });
  }
  const done = [...new Set(last.done.map(nameInFile))];
  return findingOf('missing-compensation', {
    states: done,
    what: `the workflow fails, and this stays done: ${undoneWords(done, undoing)}`,
    story,
    path,
  });
}

/** The state whose error was caught, on a way that has come to the last state of its machine. */
function failedBefore(end: string, places: readonly (Place | null)[]): string {
  const way = indicesOf(end, places.at(-1) ?? null) as readonly number[];
  const states = places.map((place) => at(place, way));
  const caught = states.findLastIndex((place) => place?.caught === undefined);
  return (states[caught] as Place).state;
}

/** Which branches lead to a state. */
function indicesOf(name: string, place: Place | null): readonly number[] | undefined {
  if (place === null || place.state === name) return place === null ? undefined : [];
  for (const [index, inner] of place.inner.entries()) {
    const found = indicesOf(name, inner);
    if (found !== undefined) return [index, ...found];
  }
  return undefined;
}

const at = (place: Place | null | undefined, way: readonly number[]): Place | null | undefined =>
  way.reduce<Place | null | undefined>((inner, index) => inner?.inner[index], place);

function hiddenWords(state: string, { reporter, within }: Hidden): string {
  if (within !== undefined)
    return `if ${state} fails, ${within} goes on as if it had succeeded, and nothing tells of the error`;
  const reported = reporter === undefined ? '' : `; only ${reporter} tells of it`;
  return `if ${state} fails, the execution still ends as succeeded, and its output does not tell of the error${reported}`;
}

function placesIn(place: Place | null): readonly string[] {
  return place === null ? [] : [place.state, ...place.inner.flatMap(placesIn)];
}

/** What can be read off the definition without taking a step. */
function definitionFindings(machine: MachineDefinition, isTolerated = false): readonly Finding[] {
  const reached = reachedFrom(machine);
  const findings: Finding[] = Object.keys(machine.States)
    .filter((name) => !reached.has(name))
    .map((name) =>
      findingOf('unreachable', {
        states: [name],
        what: `${name} is never reached: no state leads to it`,
        story: [],
      }),
    );
  if (machine.TimeoutSeconds === undefined)
    for (const loop of loopsOf(machine))
      findings.push(
        findingOf('unbounded-loop', {
          states: loop,
          what: `${loop.join(', ')} ${loop.length > 1 ? 'repeat' : 'repeats'} as long as the data say so, and the workflow has no time limit`,
          story: [],
        }),
      );
  for (const [name, state] of Object.entries(machine.States)) {
    if (state.Type === 'Task' && mayHappenTwice(state))
      findings.push(
        findingOf('duplicate-effect', {
          states: [name],
          what: `${name} can have its effect twice: it is tried again after a time-out, when its first attempt may have worked`,
          story: [],
        }),
      );
    if (mayMatchNothing(state) && !isTolerated)
      findings.push(
        findingOf('missing-default', {
          states: [name],
          what: `${name} has no Default: if none of its rules holds, it ends the workflow with States.Runtime, which no Catcher takes`,
          story: [],
        }),
      );
    // An iteration that is an execution of its own ends alone.
    const isAlone = isDistributed(state);
    const isCaught = toleratesFailures(state) || isCaughtHere(state, exceededThreshold);
    for (const part of partsOf(state))
      findings.push(...definitionFindings(part, isAlone ? isCaught : isTolerated));
  }
  const gaps = Object.entries(machine.States).flatMap(([name, state]) =>
    uncaughtTimeout(state) ? [name] : [],
  );
  if (gaps.length > 0)
    findings.push(
      findingOf('uncaught-timeout', {
        states: gaps,
        what: `no Catcher takes a time-out (States.Timeout) of ${gaps.join(', ')}: it ends the workflow`,
        story: [],
      }),
    );
  return findings;
}

const handlersOf = (state: StateDefinition, field: 'Retry' | 'Catch'): readonly JsonObject[] =>
  (state[field] ?? []) as readonly JsonObject[];

function mayHappenTwice(state: StateDefinition): boolean {
  if (state.TimeoutSeconds === undefined || waitsOutside(state)) return false;
  const retrier = handlersOf(state, 'Retry').find((one) =>
    names(one).some((name) => matches(name, 'States.Timeout')),
  );
  return retrier !== undefined && retrier.MaxAttempts !== 0;
}

const isCaughtHere = (state: StateDefinition, error: string): boolean =>
  handlersOf(state, 'Catch').some((one) => names(one).some((name) => matches(name, error)));

function uncaughtTimeout(state: StateDefinition): boolean {
  if (handlersOf(state, 'Catch').length === 0 || state.TimeoutSeconds === undefined) return false;
  return !isCaughtHere(state, 'States.Timeout');
}

function reachedFrom(machine: MachineDefinition): ReadonlySet<string> {
  const reached = new Set([machine.StartAt]);
  for (const name of reached)
    for (const next of waysOf(machine.States[name] as StateDefinition)) reached.add(next);
  return reached;
}

/** Sets of states that lead to each other (Tarjan's strongly connected components). */
function loopsOf(machine: MachineDefinition): readonly (readonly string[])[] {
  const order = new Map<string, number>();
  const low = new Map<string, number>();
  const stack: string[] = [];
  const loops: string[][] = [];
  const visit = (name: string): number => {
    const own = order.size;
    order.set(name, own);
    stack.push(name);
    let least = own;
    const ways = waysOf(machine.States[name] as StateDefinition);
    for (const next of ways) {
      if (!order.has(next)) least = Math.min(least, visit(next));
      else if (stack.includes(next))
        least = Math.min(least, low.get(next) ?? (order.get(next) as number));
    }
    low.set(name, least);
    if (least === own) {
      const members = stack.splice(stack.indexOf(name));
      if (members.length > 1 || ways.includes(name)) loops.push(members);
    }
    return least;
  };
  visit(machine.StartAt);
  return loops;
}
