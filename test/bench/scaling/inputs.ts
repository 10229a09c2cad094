/** Generates input files whose length is proportional to a size. */

export const times = <T>(count: number, item: (index: number) => T): T[] =>
  Array.from({ length: count }, (_, index) => item(index));

/** A linearizable history of a key-value store. Four clients call at once, each on its own key. */
export function historyEvents(operations: number) {
  const stored = new Map<string, string>();
  return times(Math.ceil(operations / 4), (round) => {
    const calls = times(4, (process) => {
      const key = `k${(round * 7 + process * 5) % 23}`;
      const f = (round + process) % 3 === 0 ? 'put' : 'get';
      if (f === 'put') stored.set(key, `v${round}`);
      return { process, f, key, value: stored.get(key) ?? '' };
    });
    return [
      ...calls.map((call) => ({
        ...call,
        type: 'invoke',
        value: call.f === 'put' ? call.value : null,
      })),
      ...calls.map((call) => ({ ...call, type: 'ok' })),
    ];
  }).flat();
}

/** A pipeline in Amazon States Language. Every tenth task misspells an error, which gives a finding with a fix. */
export function pipeline(tasks: number) {
  const states = times(tasks, (index) => [
    `Step${index}`,
    {
      Type: 'Task',
      Resource: `arn:aws:lambda:eu-west-1:123456789012:function:step-${index}`,
      TimeoutSeconds: 30,
      Retry: [{ ErrorEquals: [index % 10 > 0 ? 'Lambda.ServiceException' : 'TaskFailed'] }],
      Catch: [{ ErrorEquals: ['States.ALL'], Next: 'Failed' }],
      Next: index + 1 < tasks ? `Step${index + 1}` : 'Done',
    },
  ]);
  return {
    StartAt: 'Step0',
    States: { ...Object.fromEntries(states), Done: { Type: 'Succeed' }, Failed: { Type: 'Fail' } },
  };
}

/** A sequence of tasks in BPMN, as a list of XML tags. */
export function bpmnTags(tasks: number): readonly string[] {
  const ids = ['start', ...times(tasks, (index) => `task${index}`), 'end'];
  return [
    '<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" id="file">',
    '<process id="pipeline">',
    '<startEvent id="start"/>',
    ...times(tasks, (index) => `<serviceTask id="task${index}" name="Step ${index}"/>`),
    '<endEvent id="end"/>',
    ...times(
      tasks + 1,
      (index) =>
        `<sequenceFlow id="flow${index}" sourceRef="${ids[index]}" targetRef="${ids[index + 1]}"/>`,
    ),
    '</process>',
    '</definitions>',
  ];
}

export const alertRules = (count: number) => ({
  groups: [
    {
      name: 'errors',
      rules: times(count, (index) => ({
        alert: `Errors${index}`,
        expr: `sum(rate(requests_total{code!="ok"}[${2 + (index % 4)}m])) / sum(rate(requests_total[5m])) > ${(index + 1) / (count + 1)}`,
        for: '2m',
        labels: { severity: 'page' },
      })),
    },
  ],
});
