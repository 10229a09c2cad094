/** Tests waits that have no timer but are bounded in another way, and the order of events on the path to a wait. */
import { describe, expect, test } from 'vitest';
import { connectCallers } from '../../../src/workflows/bpmn/callers.ts';
import { bpmnFindings, readBpmn } from '../../../src/workflows/index.ts';
import { analyseBpmn, definitions, event, flows, found, node, processOf, tasks } from './xml.ts';

describe('a wait in a called process', () => {
  const process = (id: string, activity: string): string =>
    `<process id="${id}">${node('startEvent', `${id}s`)}${activity}${node('endEvent', `${id}e`)}${flows(`${id}s>${id}a>${id}e`)}</process>`;
  const waiting = process('w', node('receiveTask', 'wa'));
  const calling = (id: string, called: string, timer?: 'interrupting' | 'reminder'): string =>
    process(
      id,
      node('callActivity', `${id}a`, '', `calledElement="${called}"`) +
        (timer === undefined
          ? ''
          : event(
              'boundaryEvent',
              `${id}t`,
              'timer',
              `attachedToRef="${id}a" cancelActivity="${timer === 'interrupting'}"`,
            ) +
            node('endEvent', `${id}late`) +
            flows(`${id}t>${id}late`)),
    );

  test.each([
    ['no caller', [], 'error'],
    ['a caller with a timeout', [calling('a', 'w', 'interrupting')], 'warning'],
    ['a caller with a reminder', [calling('a', 'w', 'reminder')], 'error'],
    [
      'a second caller without one',
      [calling('a', 'w', 'interrupting'), calling('b', 'w')],
      'error',
    ],
    ['a timeout two calls away', [calling('a', 'w'), calling('b', 'a', 'interrupting')], 'warning'],
    [
      'callers that call each other',
      [calling('a', 'w'), calling('b', 'a'), calling('c', 'c')],
      'error',
    ],
  ])('with %s, in one file or several', async (_, callers, severity) => {
    expect(await found(definitions(waiting + callers.join('')))).toEqual([
      `${severity} unbounded-wait: wa`,
    ]);
    const called = await readBpmn(definitions(waiting), 'w.bpmn');
    const others = await Promise.all(callers.map((xml) => readBpmn(definitions(xml), 'a.bpmn')));
    connectCallers([called, ...others].map(({ graph }) => graph));
    expect(bpmnFindings(called).findings).toMatchObject([{ severity }]);
  });

  test.each(['message', 'timer'])(
    'stays an error if a %s also starts the process',
    async (trigger) => {
      const start = event('startEvent', 'own', trigger) + flows('own>wa');
      const called = process('w', start + node('receiveTask', 'wa'));
      expect(await found(definitions(called + calling('a', 'w', 'interrupting')))).toEqual([
        'error unbounded-wait: wa',
      ]);
    },
  );

  test('stays an error if two processes have the called id', async () => {
    const files = await Promise.all(
      [waiting, waiting, calling('a', 'w', 'interrupting')].map((xml) =>
        readBpmn(definitions(xml), 'a.bpmn'),
      ),
    );
    connectCallers(files.map(({ graph }) => graph));
    expect(files.flatMap((file) => bpmnFindings(file).findings)).toMatchObject([
      { severity: 'error' },
      { severity: 'error' },
    ]);
  });
});

test.each([
  ['the process itself', true, 'done', 'warning'],
  ['someone else', true, 'other', 'error'],
  ['the process itself', false, 'done', 'error'],
])(
  'a timer that a message from %s can stop (it ends the wait: %s)',
  async (_, endsWait, sent, severity) => {
    const text = processOf(
      node('parallelGateway', 'fork'),
      node('receiveTask', 'wait'),
      event('intermediateThrowEvent', 'send', 'message', '', `messageRef="${sent}"`),
      node(
        'subProcess',
        'deadline',
        node('startEvent', 'ds') +
          event('intermediateCatchEvent', 'timer', 'timer') +
          node('endEvent', 'de') +
          flows('ds>timer>de'),
      ),
      event('boundaryEvent', 'stop', 'message', 'attachedToRef="deadline"', 'messageRef="done"'),
      endsWait ? event('endEvent', 'expired', 'terminate') : node('endEvent', 'expired'),
      node('endEvent', 'stopped'),
      tasks('log', 'notify'),
      flows('s>fork>wait>send>e', 'fork>deadline>log>notify>expired', 'stop>stopped'),
    ).replace(
      '<process ',
      '<message id="done" name="done"/><message id="other" name="other"/><process ',
    );
    expect(await found(text)).toEqual([`${severity} unbounded-wait: wait`]);
  },
);

test.each([true, false])(
  'an event subprocess starts before the last task ends (interrupting: %s)',
  async (isInterrupting) => {
    const subprocess =
      event('startEvent', 'request', 'message', `isInterrupting="${isInterrupting}"`) +
      node('receiveTask', 'wait') +
      node('endEvent', 'handled') +
      flows('request>wait>handled');
    const { findings } = await analyseBpmn(
      processOf(
        tasks('work'),
        node('subProcess', 'handler', subprocess, 'triggeredByEvent="true"'),
        flows('s>work>e'),
      ),
    );
    const [, firstEvent] = findings[0]?.story ?? [];
    expect(firstEvent).toMatch(/^request (occurs|interrupts)/);
  },
);
