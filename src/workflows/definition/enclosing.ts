/**
 * Extracts definitions that are embedded in other files: CloudFormation and SAM templates, `serverless.yml`, and the
 * output of `aws stepfunctions describe-state-machine`.
 */
import { type Document, isScalar, type Node, visit } from 'yaml';
import { isObject, type Json, type JsonObject } from '../data/json.ts';

import { terraformDefinitions } from '../sources/terraform.ts';

import { collectReferences, type References } from './references.ts';

export interface EnclosedDefinition {
  readonly name: string;
  /** An object, or a string of JSON or YAML. */
  readonly definition?: Json;
  /** The external location of the definition, according to the template. */
  readonly elsewhere?: string;
  readonly references?: References;
}

/** The named state machines that are embedded in a template or an AWS CLI output; undefined for any other file. */
export function enclosedDefinitions(value: JsonObject): readonly EnclosedDefinition[] | undefined {
  const { stateMachineArn, name: machineName, definition } = value;
  if (stateMachineArn !== undefined && typeof definition === 'string')
    return [{ name: String(machineName), definition }];
  if (isObject(value.Resources)) return templateDefinitions(value.Resources);
  return terraformDefinitions(value) ?? serverlessDefinitions(value);
}

function templateDefinitions(resources: JsonObject): readonly EnclosedDefinition[] {
  return Object.entries(resources).flatMap(([name, one]): readonly EnclosedDefinition[] => {
    if (!isObject(one) || !isObject(one.Properties) || !isStateMachine(one.Type)) return [];
    const {
      Definition: object,
      DefinitionString: text,
      DefinitionUri: file,
      DefinitionS3Location: bucket,
    } = one.Properties;
    const definition = withPlaceholders(object ?? text ?? null);
    if (definition !== null) {
      const variables = [object ?? text].flatMap((one) =>
        isObject(one) && Array.isArray(one['Fn::Sub']) ? [one['Fn::Sub'][1] as Json] : [],
      );
      const references = collectReferences(
        resources,
        withPlaceholders(one.Properties.DefinitionSubstitutions ?? variables[0] ?? null),
      );
      return [{ name, definition, references }];
    }
    const elsewhere = withPlaceholders(file ?? bucket ?? null);
    const location = typeof elsewhere === 'string' ? elsewhere : JSON.stringify(elsewhere);
    return [{ name, elsewhere: location }];
  });
}

/**
 * The state machines of `serverless.yml`, or of a part of it that `${file(...)}` includes: the value of `stepFunctions`,
 * of `stateMachines`, or of one machine.
 */
function serverlessDefinitions(value: JsonObject): readonly EnclosedDefinition[] | undefined {
  const { stepFunctions, resources } = value;
  const isMachine = (one: Json): boolean =>
    isObject(one) && isObject(one.definition) && one.definition.States !== undefined;
  const machines =
    (isObject(stepFunctions) ? stepFunctions.stateMachines : stepFunctions) ??
    value.stateMachines ??
    (isMachine(value)
      ? { [typeof value.name === 'string' ? value.name : 'definition']: value }
      : Object.fromEntries(Object.entries(value).filter(([, one]) => isMachine(one))));
  const found = Object.entries(isObject(machines) ? machines : { stateMachines: machines }).flatMap(
    ([name, one]): readonly EnclosedDefinition[] => {
      const definition = isObject(one) ? one.definition : one;
      const [, file] =
        (typeof definition === 'string' && /^\$\{file\((.+?)\)/.exec(definition)) || [];
      if (file !== undefined) return [{ name, elsewhere: file }];
      return isObject(one) && definition !== undefined
        ? [{ name, definition: withPlaceholders(definition) }]
        : [];
    },
  );
  if (isObject(resources) && isObject(resources.Resources))
    found.push(...templateDefinitions(resources.Resources));
  return found.length > 0 || stepFunctions !== undefined ? found : undefined;
}

const isStateMachine = (type: Json | undefined): boolean =>
  type === 'AWS::Serverless::StateMachine' || type === 'AWS::StepFunctions::StateMachine';

/** A plain definition with placeholders, if it was written to be included in a template: a Resource is then a function. */
export function resolveIncluded(value: JsonObject): Json {
  const isIncluded = /"Resource":\{"(Ref|Fn::\w+)":/.test(JSON.stringify(value));
  return isIncluded ? withPlaceholders(value) : value;
}

/** Replaces CloudFormation's intrinsic functions with `${...}` placeholders. */
function withPlaceholders(value: Json): Json {
  if (Array.isArray(value)) return value.map((one) => withPlaceholders(one as Json));
  if (!isObject(value)) return value;
  const [[name = '', argument = null] = [], ...others] = Object.entries(value);
  if (others.length === 0) {
    if (name === 'Ref') return `\${${String(argument)}}`;
    if (name === 'Fn::GetAtt')
      return `\${${Array.isArray(argument) ? argument.map(String).join('.') : String(argument)}}`;
    if (name === 'Fn::Sub') return String(Array.isArray(argument) ? argument[0] : argument);
    if (name === 'Fn::Join' && Array.isArray(argument) && Array.isArray(argument[1]))
      return argument[1]
        .map((one) => String(withPlaceholders(one as Json)))
        .join(String(argument[0]));
    if (name.startsWith('Fn::')) return `\${${name}}`;
  }
  return Object.fromEntries(
    Object.entries(value).map(([key, one]) => [key, withPlaceholders(one)]),
  );
}

/** Expands CloudFormation's short YAML tags: `!Sub text` becomes `Fn::Sub: text`. */
export function expandShortTags(document: Document): void {
  visit(document, {
    Node(_, node: Node) {
      const tag = (node as { tag?: string }).tag;
      if (tag === undefined || !/^![A-Za-z]/.test(tag)) return undefined;
      (node as { tag?: string }).tag = undefined as never;
      const name = tag === '!Ref' || tag === '!Condition' ? tag.slice(1) : `Fn::${tag.slice(1)}`;
      const value = isScalar(node) ? node.value : node;
      return document.createNode({ [name]: value }) as Node;
    },
  });
}
