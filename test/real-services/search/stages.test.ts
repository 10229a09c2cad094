/** What the stages of the search cover, and what its verdict claims, on a server without a database. */
import { describe, expect, test } from 'vitest';
import { type CheckResult, oneOf, type RunFile, replay, verify } from '../../../src/index.ts';
import type { ScheduleReport } from '../../../src/model/system/schedule-report.ts';
import { client, defineRealServices, program } from '../../../src/real-services/index.ts';
import { schedulesSummary } from '../../../src/reports/text/schedules-text.ts';
import { matchers } from '../../../src/vitest/matchers.ts';
import { full } from '../../sizes.ts';
import { shortLookAhead } from '../short-look-ahead.ts';
import { explore, programFile } from './outcomes.ts';

expect.extend(matchers);

const terminal = { width: 500, hasColour: false };

const modes = [
  'plain',
  'poller',
  'counting poller',
  'early poller',
  'slow timer',
  'terse',
  'broken',
  'nondeterministic',
] as const;

function journal(type: string, inputs: readonly (string | string[])[], forbidden = /!/) {
  return defineRealServices({
    name: 'journal',
    ...shortLookAhead,
    parameters: { mode: oneOf(modes) },
    nodes: ({ mode }) => ({
      journal: program(programFile('journal'), {
        env: { MODE: mode, FORBIDDEN: forbidden.source },
      }),
      ...(mode === 'early poller' && {
        poller: program(programFile('journal'), { env: { MODE: mode } }),
      }),
      writer: client(programFile('writer'), {
        operations: inputs.map((input) => ({ type, input })),
      }),
    }),
    invariants: {
      'the journal is in order': ({ results }) =>
        results.every(({ output = '' }) => !forbidden.test(output)),
    },
  });
}

const statusesOf = ({ schedules }: CheckResult) => schedules?.stages.map(({ status }) => status);

describe('the stages', () => {
  test('interleave two operations in exactly the ways that one preemption allows', () => {
    const { ends, schedules } = explore(journal('write', ['ab', 'xy']));
    const journalsOf = (...stages: string[]) => {
      const outputs = ends
        .filter(({ stage }) => stages.includes(stage))
        .flatMap(({ observed }) => observed.results.map(({ output }) => output as string));
      return [...new Set(outputs.filter((output) => output?.length === 4))].sort();
    };
    expect(journalsOf('orders')).toEqual(['abxy', 'xyab']);
    // axby and xayb need two preemptions.
    expect(journalsOf('orders', 'preemption')).toEqual(['abxy', 'axyb', 'xaby', 'xyab']);
    // Each of the four requests and its response is a point, and those of the first operation again before a pause.
    // The two orders have different responses, so both are disturbed.
    expect(schedules?.stages.slice(2, 4)).toMatchObject([
      { name: 'fault', status: 'exhausted', points: 24 },
      { name: 'late message', status: 'exhausted', points: 24 },
    ]);
  });

  test('find a retry after a lost response, as a run file that replays', () => {
    const system = journal('writeWithRetry', ['a'], /aa/);
    const { verdict, result } = verify(system);
    expect([verdict, result.schedules?.foundIn]).toEqual(['violated', 'fault']);
    const file = result.properties[0]?.counterexample as RunFile;
    expect(replay(system, file)).toMatchObject({
      same: true,
      violated: ['the journal is in order'],
    });
  });

  full.test('wait for a slow timer that only a fault arms', () => {
    const { properties } = explore(journal('writeWithRetry', ['a']), {
      parameters: { mode: 'slow timer' },
    });
    expect(properties[0]).toMatchObject({ name: 'no program exits', verdict: 'violated' });
  });

  full.test.each(['poller', 'counting poller'])('come to an end with a %s', (mode) => {
    const result = explore(journal('write', ['a']), { parameters: { mode }, maxStates: 1000 });
    expect(result.verdict).toBe('holds');
  });
});

full.describe('the default check', () => {
  test('says how many schedules it has left out', () => {
    const system = journal('write', ['a']);
    const parameters = { mode: 'early poller' };
    const result = explore(system, { parameters });
    const all = explore(system, { parameters, allSchedules: true });
    const [report, whole] = [result.schedules, all.schedules] as [ScheduleReport, ScheduleReport];
    expect([result.verdict, all.verdict, whole.leftOut]).toEqual(['holds', 'holds', 0]);
    expect(report.runs + report.leftOut).toBeLessThanOrEqual(whole.runs);
    expect(statusesOf(result)).toContain('reduced');
    const summaryOf = (of: CheckResult) =>
      schedulesSummary({ result: of }, of.schedules as ScheduleReport, system, terminal);
    expect(summaryOf(result)).toContain(`(${report.runs} runs; ${report.leftOut} left out)`);
    expect(summaryOf(result)).not.toContain('every schedule');
    expect(summaryOf(all)).toContain('every schedule');
  });

  test('has a fault among its first runs, however many orders there are', () => {
    const { ends } = explore(journal('write', ['a', 'b', 'c', 'd']), { maxStates: 12 });
    expect(ends.map(({ stage }) => stage)).toContain('fault');
  });

  test.each(['', '2031-05-06T10:00:0', '123e4567-e89b-42d3-a456-42661417400'])(
    'does not merge operations with one path and the inputs "%s" + 1 and 2',
    (stem) => {
      const [first, second] = [`item/${stem}1`, `item/${stem}2`];
      const system = journal('writeWithRetry', [[first], [second]], RegExp(`^(${second}){2}`));
      expect(explore(system).schedules?.foundIn).toBe('fault');
    },
  );

  test.each([/badc/, /bdac/])('lets two operations overtake a third, as in %s', (forbidden) => {
    const system = journal('write', ['a', 'bc', 'd'], forbidden);
    const { schedules } = explore(system, { parameters: { mode: 'terse' } });
    expect(schedules?.foundIn).toBe('preemption');
  });

  test('disturbs an equal request again if it is for another item', () => {
    const system = journal('writeSlowly', ['atbtc'], /btt/);
    const { schedules } = explore(system, { parameters: { mode: 'terse' } });
    expect(schedules?.foundIn).toBe('fault');
  });
});

describe('the verdict', () => {
  const system = journal('write', ['a']);

  full.test('is holds after every stage, with the stated numbers of samples', () => {
    const { verdict, result } = verify(system);
    expect(verdict).toBe('holds');
    expect(result.schedules?.stages.slice(4)).toMatchObject([
      { name: 'pairs', status: 'sampled' },
      { name: 'random', status: 'sampled', runs: 5 },
    ]);
    expect(result.assumptions?.join()).toMatch(/random inputs.*idle/);
    expect(result.complete).toBe(false);
    const { schedules } = explore(journal('write', ['ab']), {}, { pairs: 10 });
    expect(schedules?.stages[4]?.runs).toBe(10);
  });

  full.test('is unknown if the budget ends in any stage', () => {
    const runs = explore(system).schedules?.runs ?? 0;
    const early = explore(system, { maxStates: 2 });
    expect([early.verdict, statusesOf(early)?.[2]]).toEqual(['unknown', 'unfinished']);
    const late = explore(system, { maxStates: runs }, { randomBatches: 1 });
    expect([late.verdict, ...(statusesOf(late) ?? [])]).toEqual([
      'unknown',
      ...['exhausted', 'exhausted', 'exhausted', 'exhausted', 'sampled', 'unfinished'],
    ]);
    expect(late.properties.map(({ verdict }) => verdict)).not.toContain('holds');
  });

  test('is unknown after an interrupt, and toHold fails with the stages', () => {
    const onProgress = ({ distinct }: { distinct: number }) => distinct < 2;
    expect(verify(system, { onProgress })).toMatchObject({ verdict: 'unknown', stop: 'interrupt' });
    expect(() => expect(system).toHold({ maxStates: 2 })).toThrow(
      /one fault +unfinished.*budget of 2 runs/s,
    );
  });

  full.test.each([
    ['broken', /no operation of a client succeeded/],
    ['nondeterministic', /journal is nondeterministic/],
  ])('is unknown for a %s server', (mode, reason) => {
    const { verdict, schedules } = explore(system, { parameters: { mode } });
    expect([verdict, schedules?.reason]).toEqual(['unknown', expect.stringMatching(reason)]);
  });

  test('is not given for an option that would be ignored', () => {
    expect(() => verify(system, { scope: { crashes: 2 } })).toThrow(/has no option scope/);
    expect(() => verify(system, { safetyOnly: true })).toThrow(/has no option safetyOnly/);
    expect(() => verify(system, { allSchedules: 1 as never })).toThrow(/is 1; it must be true/);
  });
});
