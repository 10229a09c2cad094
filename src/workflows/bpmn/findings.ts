/** What is wrong with a BPMN process: whether it can get stuck, has dead steps, or does a step twice at once. */
import { check } from '../../checker/check.ts';
import { type Finding, findingOf, type WorkflowAnswer } from '../rules/finding.ts';
import { bpmnModel, type TokenState } from './model.ts';
import type { BpmnProcess } from './read.ts';

interface Path {
  readonly steps: readonly { readonly label: string; readonly state: TokenState }[];
}

export function bpmnFindings(process: BpmnProcess, maxStates = 200_000): WorkflowAnswer {
  const { nodes } = process;
  const result = check(bpmnModel(process), {
    maxStates,
    counterexamples: 20,
    stopAtViolation: false,
  });
  const findings: Finding[] = [];
  const seen = new Set<string>();
  for (const property of result.properties) {
    const [, name] = /^reached (.*)$/.exec(property.name) ?? [];
    if (name !== undefined) {
      if (property.verdict === 'violated' || (property.verdict === 'unknown' && result.complete))
        findings.push(
          findingOf('unreachable', {
            states: [name],
            what: `${name} is never reached`,
            story: [],
          }),
        );
      continue;
    }
    const paths = (property.counterexamples ??
      (property.counterexample === undefined ? [] : [property.counterexample])) as readonly Path[];
    for (const path of paths) {
      const finding = findingOfPath(property.name, path, process);
      const key = `${finding.kind} ${finding.states.join()}`;
      if (!seen.has(key)) findings.push(finding);
      seen.add(key);
    }
  }
  const undoing = [...nodes.values()].flatMap(({ name, undoneBy }) =>
    undoneBy === undefined ? [] : [[name, nodes.get(undoneBy)?.name ?? undoneBy] as const],
  );
  return {
    findings,
    undoing: new Map(undoing),
    distinct: result.distinct,
    isComplete: result.complete,
    checked: ['deadlocks', 'waits without a timeout', 'unreachable elements'],
    notChecked: [],
  };
}

function findingOfPath(property: string, { steps }: Path, { nodes }: BpmnProcess): Finding {
  const story = steps.map(({ label }) => label);
  const last = steps.at(-1)?.state;
  const tokens = last?.tokens ?? [];
  const named = (flows: readonly string[]): readonly string[] => [
    ...new Set(
      [...nodes.values()]
        .filter(({ incoming }) => incoming.some((flow) => flows.includes(flow)))
        .map(({ name }) => name),
    ),
  ];
  if (property === 'it never waits forever') {
    const [, name = ''] = /^(.*) gets no message$/.exec(story.at(-1) ?? '') ?? [];
    const what = `${name} waits forever if its message does not come: nothing limits the time`;
    return findingOf('unbounded-wait', { states: [name], what, story });
  }
  if (property === 'nothing is stuck') {
    const states = named(tokens);
    const what = `the process is stuck at ${states.join(', ')}, which waits for a branch that does not come`;
    return findingOf('deadlock', { states, what, story });
  }
  const twice = named(tokens.filter((flow, index) => tokens.indexOf(flow) !== index));
  const what = `${twice.join(', ')} happens twice: two branches come to it without being joined`;
  return findingOf('duplicate-effect', { states: twice, what, story });
}
