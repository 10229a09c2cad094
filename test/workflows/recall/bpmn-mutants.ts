/** Changes the type of one gateway, or removes one timer, error boundary event or compensation from a BPMN file. */
import { BpmnModdle } from 'bpmn-moddle';
import { type Element, typeOf } from '../../../src/workflows/bpmn/xml.ts';
import { type Mutant, reachable } from './mutant.ts';

const moddle = new BpmnModdle();

const descendants = (scope: Element): Element[] =>
  (scope.flowElements ?? []).flatMap((one) => [one, ...descendants(one)]);

const triggerOf = ({ eventDefinitions: [first] = [] }: Element): string | undefined =>
  first && typeOf(first).replace('EventDefinition', '');

const codeOf = ({ eventDefinitions }: Element): string | undefined =>
  eventDefinitions?.[0]?.errorRef?.errorCode || undefined;

const isWait = (one: Element): boolean =>
  typeOf(one) === 'ReceiveTask' ||
  (typeOf(one) === 'IntermediateCatchEvent' &&
    /Message|Signal|Conditional/.test(`${triggerOf(one)}`));

/** The tag, the attributes and the content of the element with this id. */
const patternOf = ({ id }: Element): RegExp =>
  new RegExp(
    `<([\\w:]+)(\\s(?:[^<>]*?\\s)?id="${id.replace(/[.*+?^${}()|[\]\\]/g, '\\$&')}"(?:"[^"]*"|[^<>"])*?)(?:/>|>([\\s\\S]*?)</\\1>)`,
  );

export async function* bpmnMutants(text: string): AsyncGenerator<Mutant> {
  const roots = ((await moddle.fromXML(text)).rootElement as Element).rootElements ?? [];
  const messageFlows = roots.flatMap((one) => one.messageFlows ?? []);
  for (const process of roots.filter((one) => typeOf(one) === 'Process')) {
    const all = descendants(process);
    const flows = all.filter((one) => typeOf(one) === 'SequenceFlow');
    const incoming = (node: Element) => flows.filter(({ targetRef }) => targetRef === node);
    const outgoing = (node: Element) => flows.filter(({ sourceRef }) => sourceRef === node);
    const boundaries = (node: Element) => all.filter(({ attachedToRef }) => attachedToRef === node);
    const successors = (node: Element) =>
      outgoing(node).map(({ targetRef }) => targetRef as Element);
    const next = (node: Element) => [...successors(node), ...boundaries(node)];
    const removeNodes = (nodes: Iterable<Element>): string =>
      [...nodes]
        .flatMap((node) => [...incoming(node), ...outgoing(node), node])
        .reduce((rest, one) => rest.replace(patternOf(one), ''), text);
    /** The event, and what only it leads to. */
    const pathOf = (event: Element): Element[] => {
      const path = reachable([event], next);
      const entered = [...path].filter((node) =>
        incoming(node).some(({ sourceRef }) => node !== event && !path.has(sourceRef as Element)),
      );
      const kept = reachable(entered, (node) => next(node).filter((one) => one !== event));
      return [...path].filter((node) => !kept.has(node));
    };
    /** It synchronises whatever branches were taken. */
    const isInclusiveJoin = (node: Element): boolean =>
      typeOf(node) === 'InclusiveGateway' && incoming(node).length > 1;
    const isFromOutside = (wait: Element): boolean =>
      !messageFlows.some(
        ({ sourceRef, targetRef }) =>
          targetRef === wait && typeOf(sourceRef as Element) !== 'Participant',
      );
    const isTimeout = (one: Element): boolean =>
      triggerOf(one) === 'Timer' && one.cancelActivity !== false && one.isInterrupting !== false;
    /** The events on a node, and on or in the scopes around it. */
    const eventsAround = (node: Element): Element[] =>
      [node, process, ...all.filter((one) => descendants(one).includes(node))].flatMap((scope) => [
        ...boundaries(scope),
        ...(scope.flowElements ?? [])
          .filter(({ triggeredByEvent }) => triggeredByEvent)
          .flatMap(({ flowElements = [] }) => flowElements)
          .filter((one) => typeOf(one) === 'StartEvent'),
        ...(typeOf(scope) === 'EventBasedGateway' ? successors(scope) : []),
      ]);
    const compensated = all
      .filter((one) => typeOf(one) === 'BoundaryEvent' && triggerOf(one) === 'Compensate')
      .map(({ attachedToRef }) => attachedToRef as Element);
    const throwsCompensation = (one: Element): boolean =>
      triggerOf(one) === 'Compensate' && /Throw|End/.test(typeOf(one));

    for (const node of all.filter(({ id }) => id !== undefined)) {
      const mutant = (kind: string, changed: string, isDefect: boolean, location: Element[]) => ({
        kind: `BPMN: ${kind}`,
        element: node.name ?? node.id,
        text: changed,
        isDefect,
        place: location.map(({ id }) => id),
      });
      const [type, trigger, host] = [typeOf(node), triggerOf(node), node.attachedToRef];
      const isJoin = incoming(node).length > 1;
      if (
        /^(Exclusive|Parallel|Inclusive)Gateway$/.test(type) &&
        (isJoin || outgoing(node).length > 1)
      ) {
        const branches = successors(node).map((first) =>
          [...reachable([first], (one) => (isInclusiveJoin(one) ? [] : next(one)))].filter(
            (one) => !isInclusiveJoin(one),
          ),
        );
        const branchesRejoin = branches.some((one, index) =>
          branches.slice(index + 1).some((other) => one.some((shared) => other.includes(shared))),
        );
        const hasConditions = outgoing(node).some(({ conditionExpression }) =>
          conditionExpression?.body?.trim(),
        );
        const to = type === 'ParallelGateway' ? 'exclusive' : 'parallel';
        const changed = text.replace(patternOf(node), (_, tag, attributes, content = '') => {
          const other = tag.replace(/\w+Gateway/, `${to}Gateway`);
          return `<${other}${attributes.replace(/ default="[^"]*"/, '')}>${content}</${other}>`;
        });
        yield mutant('gateway type changed', changed, isJoin || branchesRejoin || hasConditions, [
          node,
        ]);
      }
      const gateway = incoming(node).find(
        ({ sourceRef }) => typeOf(sourceRef as Element) === 'EventBasedGateway',
      )?.sourceRef;
      const limited = host ?? gateway;
      if (isTimeout(node) && limited !== undefined) {
        const waits = [limited, ...descendants(limited)].filter((one) =>
          (typeOf(one) === 'EventBasedGateway' ? successors(one) : [one]).some(
            (event) => isWait(event) && isFromOutside(event),
          ),
        );
        const isDefect = waits.some(
          (wait) => !eventsAround(wait).some((one) => one !== node && isTimeout(one)),
        );
        const kind = `timer removed${process.isExecutable === false ? ', process not executable' : ''}`;
        yield mutant(kind, removeNodes(pathOf(node)), isDefect, waits);
      }
      if (trigger === 'Error' && host !== undefined) {
        const path = pathOf(node);
        const code = codeOf(node);
        const catches = (handler: Element, thrown: string | undefined): boolean =>
          triggerOf(handler) === 'Error' && [undefined, thrown].includes(codeOf(handler));
        const throwing = descendants(host).filter(
          (one) => typeOf(one) === 'EndEvent' && triggerOf(one) === 'Error',
        );
        const raises = /bpmnError\(|errorEventDefinition/i.test(
          `${host.flowElements ? '' : patternOf(host).exec(text)?.[0]}`,
        );
        const isThrown = [...throwing, ...(raises ? [host] : [])].some((source) => {
          const thrown = source === host ? code : codeOf(source);
          return !eventsAround(source).some((one) => one !== node && catches(one, thrown));
        });
        const location = [host, ...throwing];
        const ledToCompensation =
          [...reachable([node], next)].some(throwsCompensation) &&
          compensated.some((one) => one !== host);
        const isDefect = isThrown || ledToCompensation;
        yield mutant(
          'error boundary event removed',
          removeNodes([node]),
          isDefect || path.length > 1,
          [...location, ...path, ...successors(node)],
        );
        if (path.length > 1)
          yield mutant('error boundary event removed with its path', removeNodes(path), isDefect, [
            ...location,
            ...(ledToCompensation ? compensated : []),
          ]);
      }
      if (trigger === 'Compensate' && host !== undefined) {
        const handlers = all.filter(({ isForCompensation }) => isForCompensation);
        yield mutant('compensation removed', removeNodes([node]), true, [host, ...handlers]);
      }
      if (throwsCompensation(node)) {
        const changed = text.replace(patternOf(node), (element) =>
          element.replace(/<((?:\w+:)?compensateEventDefinition)[^>]*?(\/>|>[\s\S]*?<\/\1>)/, ''),
        );
        // Another event that compensates everything, on the same path or in the same handler, does its work.
        const scope = [process, ...all].find(({ flowElements }) => flowElements?.includes(node));
        const isRedundant = [
          ...(scope?.triggeredByEvent ? descendants(scope) : reachable([node], next)),
        ].some(
          (one) =>
            one !== node && throwsCompensation(one) && !one.eventDefinitions?.[0]?.activityRef,
        );
        yield mutant('compensation removed', changed, compensated.length > 0 && !isRedundant, [
          node,
          ...compensated,
        ]);
      }
    }
  }
}
