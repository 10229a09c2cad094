/** Resolves the placeholders in a task's Resource, as far as the enclosing template defines them. */
import { isObject, type Json, type JsonObject } from '../data/json.ts';

/** The ARN for each placeholder name. */
export type References = ReadonlyMap<string, string>;

const arnOf = (service: string, rest: string): string =>
  `arn:\${AWS::Partition}:${service}:\${AWS::Region}:\${AWS::AccountId}:${rest}`;

/** The activities and functions of a template, and the substitutions of one of its state machines. */
export function collectReferences(
  resources: JsonObject,
  substitutions: Json | undefined,
): References {
  const declared = new Map<string, string>();
  for (const [name, resource] of Object.entries(resources)) {
    const type = isObject(resource) ? String(resource.Type) : '';
    if (type === 'AWS::StepFunctions::Activity')
      for (const id of [name, `${name}.Arn`])
        declared.set(id, arnOf('states', `activity:\${${name}.Name}`));
    if (/^AWS::(Lambda|Serverless)::Function$/.test(type))
      declared.set(`${name}.Arn`, arnOf('lambda', `function:\${${name}}`));
  }
  const substituted = Object.entries(isObject(substitutions) ? substitutions : {})
    .map(([name, value]) => [name, resolveReference(String(value), declared)] as const)
    .filter(([, arn]) => arn.startsWith('arn:'));
  return new Map([...declared, ...substituted]);
}

const resolveReference = (text: string, references: References): string =>
  references.get(/^\$\{([^}]*)\}$/.exec(text)?.[1] ?? '') ?? text;

/** The definition with the known placeholders replaced in the Resource of its tasks. */
export function withReferences(value: Json, references: References): Json {
  if (Array.isArray(value)) return value.map((item) => withReferences(item as Json, references));
  if (!isObject(value)) return value;
  if (value.Type === 'Task' && typeof value.Resource === 'string')
    return { ...value, Resource: resolveReference(value.Resource, references) };
  return Object.fromEntries(
    Object.entries(value).map(([name, child]) => [name, withReferences(child, references)]),
  );
}
