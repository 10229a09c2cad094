/** Recognises a process that documents work, and that no engine would run as it is. */
import { definitionOf } from './nodes.ts';
import { type Element, typeOf } from './xml.ts';

const engines = /camunda|zeebe|flowable|activiti/i;

/**
 * Whether a process is marked as not executable, or lacks what the engine that it was drawn for requires. Modellers mark
 * every new process as executable, so that the mark alone says little.
 */
export function isDraft(process: Element, definitions: Element): boolean {
  if (process.isExecutable === false) return true;
  if (!engines.test(`${definitions.exporter} ${Object.keys(definitions.$attrs ?? {})}`))
    return false;
  const elements = elementsOf(process);
  const tasks = elements.filter((one) => /Task$|^CallActivity$/.test(typeOf(one)));
  const hasOnlyManualTasks =
    tasks.length > 0 && tasks.every((one) => /^(Manual)?Task$/.test(typeOf(one)));
  return (
    hasOnlyManualTasks || elements.some((one) => lacksImplementation(one) || lacksMessage(one))
  );
}

const elementsOf = ({ flowElements = [] }: Element): readonly Element[] =>
  flowElements.flatMap((one) => [one, ...elementsOf(one)]);

const lacksImplementation = (element: Element): boolean =>
  /^(Service|Send)Task$/.test(typeOf(element)) &&
  (element.extensionElements?.values ?? []).length === 0 &&
  !Object.keys(element.$attrs ?? {}).some((name) => /:(class|\w*expression|type)$/i.test(name));

function lacksMessage(element: Element): boolean {
  const definition = definitionOf(element);
  return (
    typeOf(element) === 'IntermediateCatchEvent' &&
    definition !== undefined &&
    typeOf(definition) === 'MessageEventDefinition' &&
    definition.messageRef === undefined
  );
}
