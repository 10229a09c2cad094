/**
 * The editor's jobs, without a browser: every error reports its line, and options are parsed as the CLI parses them.
 */
import { describe, expect, test } from 'vitest';
import { importOf } from '../../notebooks/editor/completion.ts';
import { runJob } from '../../notebooks/editor/job.ts';
import { outlineOf } from '../../notebooks/editor/outline.ts';
import { type Problem, pairsOf, type Report } from '../../notebooks/editor/protocol.ts';
import { textOf } from '../../notebooks/kit/course.ts';
import { full } from '../sizes.ts';

const exampleSource = textOf('docs/examples/first.ts');
const settings = { set: '', scope: '', scenario: '', seed: '1' };
Error.stackTraceLimit = 100;

async function outcomeOf(
  source: string,
  action: 'check' | 'run' = 'check',
): Promise<Report | Problem> {
  const outcome = await runJob({ action, source, file: 'first.ts', settings }, () => {});
  return 'report' in outcome ? outcome.report : outcome;
}

test('the README’s first example violates its invariant, with a run to play', async () => {
  const { verdict, findings } = (await outcomeOf(exampleSource)) as Report;
  expect(verdict).toBe('violated');
  expect(findings.map(({ run }) => run?.decisions.length)).toEqual([5]);
  expect(findings[0]?.rows?.map(({ step }) => step)).toEqual([2, 3, 5]);
});

full.test('a check with durations names them, and the times of its steps', async () => {
  const source = textOf('docs/examples/designs/reconciler.ts').replace(
    'expects: true',
    'expects: false',
  );
  const { scope, findings } = (await outcomeOf(source)) as Report;
  expect(scope).toContain('calls take at most 200 ms');
  expect(findings[0]?.calls?.steps).toContainEqual(
    expect.objectContaining({ atMs: 2000, text: 'sleep(2000) ends' }),
  );
});

describe('the outline', () => {
  const waysOf = async (path: string, set = '') =>
    (await outlineOf(textOf(path), set)).charts.map(({ ways }) =>
      [...new Set(ways.map(({ from, to, label }) => `${from} -${label}-> ${to}`))].sort(),
    );

  test('of a workflow has the paths of its code', async () => {
    expect(await waysOf('docs/examples/designs/trip.ts')).toEqual([
      [
        'bank.charge --> completed',
        'bank.charge -timeout-> bank.refund',
        'bank.refund --> seats.release',
        'seats.release --> failed',
        'seats.reserve --> bank.charge',
        'seats.reserve -sold-out-> failed',
      ],
    ]);
  });

  full.test('follows the parameters, names statements, and draws equal workers once', async () => {
    const [shop, ...workers] = await waysOf('docs/examples/outbox.ts', 'bug=dual-write');
    expect(shop).toEqual(
      expect.arrayContaining(['db.insert orders --> db.commit', 'db.commit --> broker.send']),
    );
    expect(workers).toHaveLength(2);
  });

  test('names the calls of handlers', async () => {
    const [, , users] = await waysOf('docs/examples/designs/nested-calls.ts');
    expect(users).toEqual(expect.arrayContaining(['idle --> orders', 'orders -full-> idle']));
  });

  test('of other systems has the machines that the reader wrote', async () => {
    for (const [path, ids] of [
      ['docs/examples/first.ts', ['shop', 'bank']],
      ['notebooks/examples/order-workflow.ts', ['order']],
    ] as const) {
      const { charts } = await outlineOf(textOf(path), '');
      expect(charts.map(({ states }) => states[0]?.id)).toEqual(ids);
    }
  });
});

test.each([
  ["import { a } from 'm';", "import { a, x } from 'm';"],
  ["import {\n  a,\n} from 'm';", "import {\n  a, x\n} from 'm';"],
  ['import {} from "m";', 'import { x} from "m";'],
  [
    "// c\nimport type { A } from 'm';",
    "// c\nimport { x } from 'm';\nimport type { A } from 'm';",
  ],
  ["import { a } from 'm/n';", "import { x } from 'm';\nimport { a } from 'm/n';"],
])('a completed name is imported into %j', (source, expected) => {
  const { from, insert } = importOf(source, 'x', 'm');
  expect(source.slice(0, from) + insert + source.slice(from)).toBe(expected);
});

test.each(['check', 'run'] as const)(
  '%s of a system without properties is unknown',
  async (action) => {
    const source = textOf('docs/examples/first-with-log.ts').replace(
      /properties: [\s\S]*\],\n/,
      '',
    );
    expect(await outcomeOf(source, action)).toMatchObject({ verdict: 'unknown' });
  },
);

describe('an error is reported at its line', () => {
  test.each([
    ['a syntax error', "initial: 'waiting',", "initial: 'waiting' 1,", /^Syntax error/],
    ['a duplicate declaration', 'const bank =', 'const shop =', /already been declared/],
    ['an unknown state', "CHARGED: 'paid'", "CHARGED: 'payed'", /payed/],
    ['an unknown name', "emit(send('bank'", "emit(sent('bank'", /sent is not defined/],
    ['an unknown package', "from 'xstate'", "from 'xstat'", /cannot be imported.*xstate/],
    ['another file', "from 'xstate'", "from './machines'", /one module; paste/],
    [
      'a guard that throws',
      "CHARGED: 'paid'",
      "CHARGED: { target: 'paid', guard: ({ context }) => context.a.b }",
      /reading 'b'/,
    ],
    [
      'an action that throws a string',
      "emit(write('charge', 'forced'))",
      "emit(() => { throw 'no funds'; })",
      /no funds/,
    ],
    [
      'a property that throws',
      "records('bank').durable",
      "records('bank').durabel",
      /durabel|length/,
    ],
  ])('%s', async (_, original, broken, message) => {
    const line = exampleSource.split('\n').findIndex((text) => text.includes(original)) + 1;
    expect(line).toBeGreaterThan(0);
    const problem = await outcomeOf(exampleSource.replace(original, broken));
    expect(problem).toEqual({ line, message: expect.stringMatching(message) });
  });

  test('an import that the package does not export', async () => {
    expect(await outcomeOf(exampleSource.replaceAll('defineProcess', 'defineProces'))).toEqual({
      line: 1,
      message: 'counterpoint does not export "defineProces"; did you mean "defineProcess"?',
    });
  });
});

describe('an XState machine without a system', () => {
  const machine = (onError: string) => `
    import { createActor, fromPromise, setup } from 'xstate';
    export const machine = setup({
      actors: { load: fromPromise(async () => { globalThis.hasRun = true; }) },
    }).createMachine({
      initial: 'loading',
      states: { loading: { invoke: { src: 'load', onDone: 'done', ${onError} } }, done: { type: 'final' } },
    });
    export default machine;
    export const samples = { ignore: ['unbounded-wait'] };
    createActor(machine).start();`;

  test('gets the default checks with its samples, and none of its promises runs', async () => {
    const { findings } = (await outcomeOf(machine(''))) as Report;
    expect(findings.map(({ title }) => title)).toEqual([
      'Counterexample to “no unhandled-rejection”',
    ]);
    expect(await outcomeOf(machine("onError: 'done'"))).toMatchObject({ verdict: 'holds' });
    expect(globalThis).not.toHaveProperty('hasRun');
  });

  test('is unknown if a guard reads an output that has no sample', async () => {
    const guarded = "onDone: [{ guard: ({ event }) => event.output.ok, target: 'done' }, 'done']";
    const source = machine("onError: 'done'").replace("onDone: 'done'", guarded);
    const { verdict, notes } = (await outcomeOf(source)) as Report;
    expect(verdict).toBe('unknown');
    expect(notes.join('\n')).toMatch(/Unknown: .*load.*export const samples/s);
  });

  test('of XState 4 is recognised', async () => {
    expect(await outcomeOf("import { Machine } from 'xstate'; Machine({});")).toEqual({
      line: 1,
      message: expect.stringContaining('that is XState 4'),
    });
  });

  test('must be the only one', async () => {
    const source = `${machine('')} export const other = setup({}).createMachine({});`;
    expect(await outcomeOf(source)).toEqual({
      message: expect.stringContaining('several machines'),
    });
  });
});

test('settings are split as a shell splits them', () => {
  expect(pairsOf(` terms=3  logs='1 1 -' "a=b c" empty=`, 'Parameters')).toEqual({
    terms: '3',
    logs: '1 1 -',
    a: 'b c',
    empty: '',
  });
  expect(() => pairsOf('logs=1 1', 'Parameters')).toThrow('Parameters: "1" has no "="');
  expect(() => pairsOf('a=1 a=2', 'Scope')).toThrow('Scope: a is given twice');
});
