// A draft (a diagram that no engine would run) may omit timeouts and start events, but must still be sound.
import { expect, test } from 'vitest';
import { definitions, event, flows, found, node, processOf, tasks } from './xml.ts';

const forCamunda = (...parts: readonly string[]): string =>
  processOf(...parts)
    .replace('<definitions', '<definitions xmlns:camunda="http://camunda.org/schema/1.0/bpmn"')
    .replace('<process', '<message id="m" name="paid"/><process');

const implemented = node('serviceTask', 'bill', '', 'camunda:class="org.example.Bill"');
const wait = (attributes = 'messageRef="m"'): string =>
  event('intermediateCatchEvent', 'paid', 'message', '', attributes);

test.each([
  ['a deployable process', 'error', implemented, wait()],
  ['a service task without an implementation', 'warning', node('serviceTask', 'bill'), wait()],
  ['only abstract tasks', 'warning', tasks('bill'), wait()],
  ['a message event without a message', 'warning', implemented, wait('')],
])('with %s, a wait without a timeout has the severity %s', async (_, severity, task, paid) => {
  expect(await found(forCamunda(task, paid, flows('s>bill>paid>e')))).toEqual([
    `${severity} unbounded-wait: paid`,
  ]);
});

test('a file that names no engine is not a draft', async () => {
  expect(await found(processOf(tasks('bill'), wait(''), flows('s>bill>paid>e')))).toEqual([
    'error unbounded-wait: paid',
  ]);
});

test('in a draft, an event without an incoming flow may be meant as a start event', async () => {
  const findingsWithTask = (task: string) =>
    found(forCamunda(task, wait(), flows('s>bill>e', 'paid>e')));
  expect(await findingsWithTask(tasks('bill'))).toEqual(['warning disconnected: paid']);
  expect(await findingsWithTask(implemented)).toEqual(['error disconnected: paid']);
});

test('a pool without a start event is started by its first message, and does not wait for it', async () => {
  const buyer = [
    node('startEvent', 's'),
    node('exclusiveGateway', 'needed'),
    node('sendTask', 'order'),
    node('endEvent', 'e'),
    flows('s>needed>order>e', 'needed>e'),
  ];
  const supplier = [node('receiveTask', 'ordered'), tasks('ship'), flows('ordered>ship')];
  const text = definitions(
    `<collaboration id="c"><messageFlow id="f" sourceRef="order" targetRef="ordered"/></collaboration>
    <process id="buyer">${buyer.join('')}</process><process id="supplier">${supplier.join('')}</process>`,
  );
  expect(await found(text)).toEqual([]);
});

test('a deadlock is an error in a draft too', async () => {
  const gateways = node('exclusiveGateway', 'split') + node('parallelGateway', 'join');
  const text = forCamunda(gateways, tasks('a', 'b'), flows('s>split>a>join>e', 'split>b>join'));
  expect(await found(text)).toEqual(['error deadlock: join']);
});

test('a message from another start event of its pool, or to an optional entry point, gives only a warning', async () => {
  const collaborationOf = (student: readonly string[], office: readonly string[]) =>
    definitions(
      `<collaboration id="c"><messageFlow id="f" sourceRef="apply" targetRef="applied"/>
      <messageFlow id="g" sourceRef="enrol" targetRef="enrolled"/></collaboration>
      <process id="student">${student.join('')}</process><process id="office">${office.join('')}</process>`,
    );
  const steps = [node('sendTask', 'apply'), node('receiveTask', 'enrolled')];
  const student = [...steps, node('startEvent', 's'), flows('s>apply>enrolled')];
  const office = [
    event('startEvent', 'applied', 'message'),
    node('sendTask', 'enrol'),
    tasks('file'),
  ];
  const twoStarts = [...office, node('startEvent', 'term'), flows('applied>file', 'term>enrol')];
  const choosing = [...office, node('exclusiveGateway', 'x'), flows('applied>x>file', 'x>enrol')];
  expect(await found(collaborationOf(student, twoStarts))).toEqual(['warning deadlock: enrolled']);
  const appliesLater = [...steps, node('startEvent', 's'), flows('s>enrolled>apply')];
  expect(await found(collaborationOf(appliesLater, twoStarts))).toEqual([
    'warning deadlock: enrolled',
  ]);
  expect(await found(collaborationOf(student, choosing))).toEqual(['error deadlock: enrolled']);
  expect(await found(collaborationOf(steps, choosing))).toEqual(['warning deadlock: enrolled']);
});

test('a file without the namespace is rejected with the fix', async () => {
  const text = processOf(flows('s>e')).replace('xmlns=', 'xmlns:bpmn=');
  await expect(found(text)).rejects.toThrow('<definitions> has no namespace; add xmlns=');
});
