import { suggestion, UserError } from '../../model/data/errors.ts';
import { choiceOperators } from '../data/choices.ts';
import { isObject, type Json, type JsonObject } from '../data/json.ts';
import { isOpenWorkflow, openDefinition } from '../open/read.ts';
import { checkExpressions } from './expressions.ts';
import { machineFields, numberFields, stateFields } from './fields.ts';
import { checkHandlers, checkLimits, numberError, objectList } from './handlers.ts';
import { otherLanguage } from './languages.ts';
import {
  type MachineDefinition,
  type StateDefinition,
  type StateType,
  usesQueries,
} from './types.ts';

/** Deeper nesting of branches and iterations is rejected. */
const maxNesting = 50;

export function validateDefinition(value: Json, file: string): MachineDefinition {
  const reject = (place: string, why: string): never => {
    throw new UserError(`${file}${place === '' ? '' : `, ${place}`}: ${why}`);
  };
  if (isOpenWorkflow(value)) return openDefinition(value, file);
  if (isObject(value) && value.specVersion !== undefined)
    return reject(
      '',
      `it is in the Serverless Workflow format ${String(value.specVersion)}; version 1.0 is read, which begins with document and dsl`,
    );
  if (!isObject(value) || value.States === undefined)
    return reject('', 'it has no States; a definition begins with StartAt and States');
  checkMachine(value, '', reject, { depth: 0, names: new Map(), language: value.QueryLanguage });
  return value as unknown as MachineDefinition;
}

type Reject = (place: string, why: string) => never;

/** The context that a state inherits from its enclosing machines. */
interface EnclosingContext {
  readonly depth: number;
  /** The location of each state seen so far: names must be unique in the whole definition. */
  readonly names: Map<string, string>;
  readonly language: Json | undefined;
}

function checkMachine(
  machine: JsonObject,
  place: string,
  reject: Reject,
  around: EnclosingContext,
): void {
  if (around.depth > maxNesting) reject(place, `states nest at most ${maxNesting} levels deep`);
  const at = (name: string): string => (place === '' ? name : `${place}.${name}`);
  for (const name of Object.keys(machine))
    if (!machineFields.includes(name))
      reject(place, `a state machine has no field "${name}"${suggestion(name, machineFields)}`);
  checkNumbers(machine, place, reject);
  const { States: states, StartAt: start, QueryLanguage: language } = machine;
  if (language !== undefined && !queryLanguages.includes(language))
    reject(at('QueryLanguage'), languageError(language));
  if (!isObject(states) || Object.keys(states).length === 0)
    return reject(at('States'), 'there are no states');
  const names = Object.keys(states);
  if (typeof start !== 'string') return reject(at('StartAt'), 'the first state is missing');
  const target = (name: Json | undefined, where: string): void => {
    if (typeof name !== 'string' || !Object.hasOwn(states, name))
      reject(where, `there is no state ${JSON.stringify(name)}${suggestion(String(name), names)}`);
  };
  target(start, at('StartAt'));
  for (const [name, state] of Object.entries(states)) {
    const before = around.names.get(name);
    if (before !== undefined)
      reject(
        at(`States.${name}`),
        `${before} has the same name; names must be unique in the whole definition`,
      );
    around.names.set(name, at(`States.${name}`));
    checkState(state, at(`States.${name}`), target, reject, around);
  }
}

function checkState(
  state: Json,
  place: string,
  target: (name: Json | undefined, where: string) => void,
  reject: Reject,
  around: EnclosingContext,
): void {
  if (!isObject(state)) return reject(place, 'it is not an object');
  const type = state.Type as StateType;
  const types = Object.keys(stateFields);
  const fields = stateFields[type];
  if (!types.includes(type)) {
    return reject(
      place,
      `there is no type ${JSON.stringify(state.Type)}${suggestion(String(state.Type), types)}`,
    );
  }
  for (const name of Object.keys(state))
    if (!fields.includes(name))
      reject(place, `a ${type} has no field "${name}"${suggestion(name, fields)}`);
  checkLanguage(state, place, reject, around);
  checkNumbers(state, place, reject);
  checkLimits(state, place, reject);
  const inner = { ...around, depth: around.depth + 1 };
  const goesOn = !['Choice', 'Succeed', 'Fail'].includes(type);
  if (goesOn && (state.Next === undefined) === (state.End !== true))
    reject(place, 'it needs either Next or "End": true');
  if (state.Next !== undefined) target(state.Next, `${place}.Next`);
  checkHandlers(state, place, reject);
  for (const [index, one] of listOf(state.Catch).entries())
    target(one.Next, `${place}.Catch[${index}].Next`);
  for (const [index, one] of listOf(state.Retry).entries())
    checkNumbers(one, `${place}.Retry[${index}]`, reject);
  if (type === 'Choice') checkChoice(state as StateDefinition, place, target, reject);
  if (type === 'Task' && typeof state.Resource !== 'string') reject(place, 'it has no Resource');
  if (type === 'Parallel') {
    if (!Array.isArray(state.Branches) || state.Branches.length === 0)
      reject(place, 'it has no Branches');
    for (const [index, branch] of objectList(state, 'Branches', place, reject).entries())
      checkMachine(branch, `${place}.Branches[${index}]`, reject, inner);
  }
  const isQuery = usesQueries(state as StateDefinition, around.language);
  checkExpressions(state as StateDefinition, place, isQuery, reject);
  if (type !== 'Map') return;
  const processor = state.ItemProcessor ?? state.Iterator;
  if (!isObject(processor)) return reject(place, 'it has no ItemProcessor');
  checkMachine(processor, `${place}.ItemProcessor`, reject, inner);
}

const queryLanguages: readonly Json[] = ['JSONPath', 'JSONata'];
const languageError = (given: Json): string =>
  `it is ${JSON.stringify(given)}; it must be "JSONPath" or "JSONata"`;

/**
 * Validates a state's query language. A state may use JSONata in a JSONPath definition, but not the reverse, and may
 * only have the fields of its own language.
 */
function checkLanguage(
  state: JsonObject,
  place: string,
  reject: Reject,
  { language, depth }: EnclosingContext,
): void {
  const own = state.QueryLanguage;
  if (own !== undefined && !queryLanguages.includes(own))
    reject(`${place}.QueryLanguage`, languageError(own));
  if (language === 'JSONata' && own === 'JSONPath')
    reject(place, 'the whole definition uses JSONata, so that a state cannot use JSONPath');
  // Inside a Map or Parallel that uses JSONata, both query languages are accepted unchanged.
  if (own === undefined && depth > 0 && language !== 'JSONata') return;
  const used = own ?? language ?? 'JSONPath';
  const foreign = otherLanguage[used === 'JSONata' ? 'JSONPath' : 'JSONata'];
  for (const [name, instead] of Object.entries(foreign))
    if (state[name] !== undefined)
      reject(place, `a state in ${String(used)} has no field "${name}"; ${instead}`);
}

/** Validates numeric fields. The only strings allowed are JSONata (`{% ... %}`) and placeholders (`${...}`). */
function checkNumbers(one: JsonObject, place: string, reject: Reject): void {
  for (const name of numberFields) {
    const value = one[name];
    if (value === undefined) continue;
    const at = place === '' ? name : `${place}.${name}`;
    if (typeof value === 'number') {
      const why = numberError(name, value);
      if (why !== undefined) reject(at, why);
      continue;
    }
    if (typeof value === 'string' && /^\s*\{%|\$\{/.test(value)) continue;
    const isQuoted = typeof value === 'string' && /^\s*\d+(?:\.\d+)?\s*$/.test(value);
    reject(
      at,
      `it is ${JSON.stringify(value)}; ${isQuoted ? 'write it without quotes' : 'it must be a number'}`,
    );
  }
}

function checkChoice(
  state: StateDefinition,
  place: string,
  target: (name: Json | undefined, where: string) => void,
  reject: Reject,
): void {
  if (!Array.isArray(state.Choices) || state.Choices.length === 0)
    reject(place, 'it has no Choices');
  if (state.Default !== undefined) target(state.Default, `${place}.Default`);
  const rule = (one: JsonObject, where: string): void => {
    const parts = [...listOf(one.And), ...listOf(one.Or), ...(isObject(one.Not) ? [one.Not] : [])];
    for (const [index, part] of parts.entries()) rule(part, `${where}[${index}]`);
    if (parts.length > 0 || one.Condition !== undefined) return;
    const operators = Object.keys(one).map((name) => name.replace(/Path$/, ''));
    if (!operators.some((name) => choiceOperators.includes(name))) {
      const given = Object.keys(one).filter(
        (name) => !['Variable', 'Next', 'Comment', 'Assign'].includes(name),
      );
      reject(
        where,
        `there is no comparison ${given.join(', ') || 'in it'}${suggestion(given[0] ?? '', choiceOperators)}`,
      );
    }
  };
  for (const [index, one] of objectList(state, 'Choices', place, reject).entries()) {
    target(one.Next, `${place}.Choices[${index}].Next`);
    rule(one, `${place}.Choices[${index}]`);
  }
}

function listOf(value: Json | undefined): readonly JsonObject[] {
  return Array.isArray(value) ? (value.filter((one) => isObject(one as Json)) as JsonObject[]) : [];
}
