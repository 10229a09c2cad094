/** Each exercise on orchestration fails as it is given, passes with the solution in its lesson, and rejects shortcuts. */
import { describe, expect, test } from 'vitest';
import { runJob } from '../../../notebooks/editor/job.ts';
import { exampleAt, textOf } from '../../../notebooks/kit/course.ts';

type Edit = readonly [before: string | RegExp, after: string];

/** The edits of the first `diff` block after the exercise's editor. `@@` separates them. */
function solutionOf(lesson: string, exercise: string): readonly Edit[] {
  const text = textOf(`notebooks/${lesson}.md`).split(`(examples/${exercise}.ts)`)[1] ?? '';
  const hunks = /```diff\n([\s\S]*?)\n```/.exec(text)?.[1]?.split('\n@@\n') ?? [];
  const without = (hunk: string, sign: string): string =>
    hunk
      .split('\n')
      .flatMap((line) => (line.startsWith(sign) ? [] : [line.slice(1)]))
      .join('\n');
  return hunks.map((hunk) => [without(hunk, '+'), without(hunk, '-')]);
}

/** The names of the violated properties, or the verdict if there are none, after the editor's main button. */
async function resultOf(exercise: string, edits: readonly Edit[]): Promise<string> {
  const example = exampleAt(`notebooks/examples/${exercise}.ts`);
  const source = edits.reduce((text, [before, after]) => {
    expect(text).toMatch(before);
    return text.replace(before, after);
  }, example.source);
  const settings = { set: '', scope: '', scenario: '', seed: '1', ...example.settings };
  const action = example.actions === undefined ? 'check' : 'run';
  const outcome = await runJob({ action, source, file: example.file, settings }, () => {});
  if (!('report' in outcome)) throw new Error(outcome.message);
  const violated = outcome.report.properties.filter(({ verdict }) => verdict === 'violated');
  return violated.map(({ name }) => name).join(', ') || outcome.report.verdict;
}

interface Exercise {
  readonly lesson: string;
  readonly name: string;
  readonly violates: string;
  /** Changes of the solution that the lesson or a student may come up with, and their results. */
  readonly variants: Readonly<Record<string, readonly [...Edit, result: string]>>;
}

const served = 'the last 30 customers are served in time';

const exercises: readonly Exercise[] = [
  {
    lesson: '07-workflows',
    name: 'insured-order',
    violates: 'no watch is sent uninsured',
    variants: {
      'without the compensation': [
        'yield* shop.insurer.cancel(item.id)',
        '',
        'sent or compensated',
      ],
      'without the condition': ['if (item.value > 100) ', '', 'the pen is never insured'],
    },
  },
  {
    lesson: '08-orchestrators',
    name: 'durable-order',
    violates: 'charged at most once',
    variants: {
      'a workflow alone': ['idempotent = true', 'idempotent = false', 'charged at most once'],
    },
  },
  {
    lesson: '08-orchestrators',
    name: 'deposed-leader',
    violates: 'never both shipped and refunded',
    variants: {
      'the old leader is always rejected': [
        'epoch < state.epoch',
        'epoch < 2',
        'an order can be shipped',
      ],
    },
  },
  {
    lesson: '09-retries',
    name: 'retry-storm',
    violates: served,
    variants: {
      'backoff alone': ["'constant', ms: 0 }, budget", "'exponential', ms: 500 }", served],
      'no retry': ['attempts: 3', 'attempts: 1', served],
      'cancellation instead': [/, budget([\s\S]*)cancelLosers: false/, '$1', 'holds'],
      'no timeout': ['  timeout({ after: constant(1000), cancelLosers: false }),\n', '', served],
    },
  },
  {
    lesson: '09-retries',
    name: 'second-provider',
    violates: 'never charged twice',
    variants: {
      'no failover': [
        'yield* second.charge();',
        '',
        'the order is paid, the second provider is used',
      ],
    },
  },
  {
    lesson: '10-monitoring',
    name: 'alert-rule',
    violates: 'the blip pages nobody',
    variants: {
      'the long window': ["window = '1m'", "window = '5m'", 'the blip pages nobody'],
      'a higher threshold instead': [
        /'1m';[\s\S]*'1m';/,
        "'5m', threshold = 0.25, pendingFor = '0s';",
        'holds',
      ],
      'a long wait': [
        "pendingFor = '1m'",
        "pendingFor = '2m'",
        'the outage pages within two minutes',
      ],
    },
  },
];

describe.each(exercises)('$name', ({ lesson, name, violates, variants }) => {
  const solution = solutionOf(lesson, name);

  test('fails as given, and passes with its solution', async () => {
    expect(await resultOf(name, [])).toBe(violates);
    expect(await resultOf(name, solution)).toBe('holds');
  });

  test.each(Object.entries(variants))('%s', async (_, [before, after, result]) => {
    expect(await resultOf(name, [...solution, [before, after]])).toBe(result);
  });
});

test('idempotent services alone do not save a job from a crash', async () => {
  const edit: Edit = ['idempotent = false', 'idempotent = true'];
  expect(await resultOf('durable-order', [edit])).toBe('charged at most once');
});
