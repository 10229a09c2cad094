// docs/composition.md: its programs run, its commands answer, its tables are what the program says today.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  type AnySystem,
  type CheckOptions,
  check,
  describeScope,
  type OperationMetrics,
  run,
} from 'counterpoint';
import {
  centralOrchestrator,
  centralOrchestratorWithoutKeys,
  compile,
  compositionSystem,
  distributedOrchestratorSmall,
  order,
} from 'counterpoint/patterns';
import { afterAll, expect, test } from 'vitest';
import { happenings } from '../../src/studies/orchestrators/measure-orchestrators.ts';
import { orchestratorFigures } from '../../src/studies/orchestrators/orchestrator-figures.ts';
import { detectorNames, suspicionText } from '../../src/studies/orchestrators/orchestrator-page.ts';
import { isFull } from '../sizes.ts';
import { expectGenerated, markdownTable } from './generated.ts';
import { blocksOf, commandsOf, readersFolder, root, started } from './pages.ts';
import { stateDiagram } from './state-diagram.ts';

const page = 'docs/composition.md';
const folder = readersFolder();
afterAll(() => folder.remove());

test.each([
  ['order.ts', '1 2\n'],
  ['atomic.ts', 'saga 1 2 0\n2pc 1 0 2\n'],
  ['orchestrator.ts', '1 2 56\n1 2 137\n'],
  ['orchestrators.ts', '1 2 1\n2 2 1\n'],
  ['actor.ts', '{"status":"completed","output":["stock 5","payments 5"],"abandoned":{}}\n'],
])('%s runs and prints what it must', async (name, printed) => {
  const program = folder.file(name, blocksOf(page, name)[0] ?? '');
  expect(await started([], program)).toEqual({ code: 0, printed });
});

const trip = 'workflow docs/examples/trip.ts';

test.each(commandsOf(page).filter((line) => line !== trip))('%s', async (line) => {
  const { code, printed } = await started(line.split(' '));
  expect({ code, printed }).toMatchObject({ code: 0 });
});

test('the trip is unsound, as the page says', async () => {
  expect(blocksOf(page, 'trip.ts')).toEqual([
    readFileSync(join(root, 'docs/examples/trip.ts'), 'utf8'),
  ]);
  const { code, printed } = await started(trip.split(' '));
  expect(code).toBe(1);
  expect(printed).toContain(blocksOf(page, 'says')[0]);
});

test('the picture is that of the machines', () => {
  const { machine, families } = compile(order, 'order');
  const pictures = [machine, ...Object.values(families).map((part) => part.machine)];
  expectGenerated(page, 'chart', pictures.map((one) => stateDiagram(one)).join('\n'));
});

/** A table of checks of a system: what was asked, and what came of it. */
function checksOf(
  system: AnySystem,
  questions: readonly CheckOptions<Record<string, unknown>>[],
): string {
  const rows = questions.map((options) => {
    const { properties, scope, distinct, verdict } = check(system, options as never);
    const violated = properties.filter((one) => one.verdict === 'violated');
    return [
      Object.entries(options.parameters ?? {})
        .map(([name, value]) => `${name}=${value}`)
        .join(' ') || 'defaults',
      scope === undefined ? '' : describeScope(scope),
      verdict,
      verdict === 'holds' ? distinct : violated.map(({ name }) => name).join(', '),
    ];
  });
  return markdownTable(['parameters', 'scope', 'verdict', 'states, or what is violated'], rows);
}

test.skipIf(!isFull)('the page says what the checker answers', () => {
  const table = checksOf(compositionSystem as AnySystem, [
    { parameters: {}, scope: { loss: false, duplication: false } },
    { parameters: { items: 2 }, scope: { loss: false, duplication: false } },
    { parameters: {}, scope: { duplication: false } },
    { parameters: { items: 0 }, scope: { loss: false, duplication: false } },
  ]);
  expectGenerated(page, 'checks', table);
});

test.skipIf(!isFull)('the page says what the checker answers about the orchestrator', () => {
  const table = checksOf(centralOrchestrator as AnySystem, [
    { parameters: {}, scope: { crashes: 1 } },
    { parameters: {}, scope: { crashes: 0, loss: true, duplication: true } },
    { parameters: {}, scope: { crashes: 1, restarts: 0 } },
    { parameters: {}, scope: { crashes: 1, lostForces: 1 } },
    { parameters: { effects: 'every' }, scope: { crashes: 0, duplication: true } },
  ]);
  expectGenerated(page, 'orchestrator-checks', table);
});

/** The longest time between two answers, of those that end after a moment. */
function silenceIn(trace: ReturnType<typeof run>['trace'], afterMs = 0): number {
  const answers = trace.flatMap(({ atUs = 0, effects }) =>
    effects.some((one) => one.type === 'mark' && one.name === 'returned') ? [atUs / 1000] : [],
  );
  const gaps = answers.map((at, index) => (at < afterMs ? 0 : at - (answers[index - 1] ?? 0)));
  return Math.max(...gaps);
}

test.skipIf(!isFull)('the page says what the loss of the orchestrator stops', () => {
  const systems = [centralOrchestrator, centralOrchestratorWithoutKeys] as readonly AnySystem[];
  const rows = systems.flatMap((system) =>
    Object.entries(system.scenarios ?? {}).map(([scenario, { description }]) => {
      const { metrics, trace } = run(system, { seed: 1, scenario, trace: true });
      const { arrived, returned, latency } = metrics.operationsByType.REQUEST as OperationMetrics;
      const [, variant] = system.name.split('/');
      return [
        `\`${scenario}\`${variant === undefined ? '' : ` of \`${variant}\``}`,
        description,
        arrived,
        returned,
        `${latency.meanMs?.toFixed(0)} ms`,
        `${latency.maxMs?.toFixed(0)} ms`,
        `${silenceIn(trace).toFixed(0)} ms`,
        metrics.ratios['bookings an order']?.toFixed(2) ?? '',
      ];
    }),
  );
  const times = ['mean time', 'slowest', 'silence', 'bookings an order'];
  const head = ['scenario', 'what happens', 'orders', 'answered', ...times];
  expectGenerated(page, 'orchestrator-scenarios', markdownTable(head, rows));
});

test.skipIf(!isFull)('the page says what the checker answers about agreement by commitment', () => {
  const questions = [
    { coordination: '2pc', timing: 'synchronous', crashes: 0 },
    { coordination: '2pc', timing: 'synchronous', crashes: 1 },
    { coordination: '3pc', timing: 'synchronous', crashes: 0 },
    { coordination: '3pc', timing: 'synchronous', crashes: 1 },
    { coordination: '3pc', timing: 'asynchronous', crashes: 0 },
  ] as const;
  const rows = questions.map(({ coordination, timing, crashes }) => {
    const { verdict, distinct, properties } = check(distributedOrchestratorSmall as AnySystem, {
      ...{ parameters: { coordination }, timing, scope: { crashes } },
    });
    const violated = properties.filter((one) => one.verdict === 'violated');
    const found = verdict === 'holds' ? distinct : violated.map(({ name }) => name).join(', ');
    return [coordination, timing, crashes, verdict, found];
  });
  const head = ['coordination', 'timing', 'crashes', 'verdict', 'states, or what is violated'];
  expectGenerated(page, 'commitment-checks', markdownTable(head, rows));
});

test.skipIf(!isFull)('the page says how orchestrators differ when one fails', async () => {
  const { data, cells } = await orchestratorFigures({
    ...{ quick: false, seed: 1, runs: 1, progress: () => {} },
  });
  expect(cells.filter(({ isEqual }) => !isEqual)).toEqual([]);
  const says = {
    nothing: 'nothing',
    crash: 'who acts is down for 0.5 s',
    loss: 'who acts is down for good',
    pause: 'who acts stands still for 0.5 s',
    cut: 'who acts is cut off from the others for 0.5 s',
  };
  const rows = happenings.map((happening) => [
    says[happening],
    ...data.rows.map((row) => {
      const found = row.happenings.find((one) => one.happening === happening);
      if (found === undefined) return '';
      if (found.property !== null) return `violates *${found.property}*`;
      return found.silenceMs === null ? 'for good' : `${found.silenceMs.mean.toFixed(0)} ms`;
    }),
  ]);
  const price = (name: 'messagesPerOrder' | 'forcedWritesPerOrder') =>
    data.rows.map((row) => row[name].mean.toFixed(0));
  const table = markdownTable(
    ['what happens', ...data.rows.map(({ way }) => way)],
    [
      ...rows,
      ['messages an order', ...price('messagesPerOrder')],
      ['forced writes an order', ...price('forcedWritesPerOrder')],
      ['states of one order', ...data.rows.map(({ states }) => states)],
    ],
  );
  expectGenerated(page, 'central-or-distributed', table);
  const suspicions = data.networks.map(({ network, found }) => [
    network,
    ...found.map((one) => suspicionText(one)),
  ]);
  expectGenerated(page, 'detectors', markdownTable(['heartbeats', ...detectorNames], suspicions));
});

test('the page says how each scenario ends', () => {
  const rows = Object.entries(compositionSystem.scenarios ?? {}).map(
    ([scenario, { description }]) => {
      const { metrics, outcome, reason } = run(compositionSystem, { seed: 1, scenario });
      const { arrived, returned, errors, latency } = metrics.operations;
      const given = metrics.marks['call-abandoned'] ?? 0;
      const counts = [arrived, returned, errors, given];
      const ending = reason ?? outcome;
      return [
        `\`${scenario}\``,
        description,
        ...counts,
        `${latency.meanMs?.toFixed(1)} ms`,
        ending,
      ];
    },
  );
  const head = ['scenario', 'what happens', 'orders', 'answered', 'failed', 'calls taken back'];
  expectGenerated(page, 'scenarios', markdownTable([...head, 'mean time', 'how it ends'], rows));
});
