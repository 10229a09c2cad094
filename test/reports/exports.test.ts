/** Exports for other tools: logs for ShiViz, and sequence diagrams for Mermaid. */
import { describe, expect, test } from 'vitest';
import { nodeEvents, type Run, replay, run, runFileOf, UserError } from '../../src/index.ts';
import { twoPhaseCommit } from '../../src/protocols/index.ts';
import { mermaid, shiviz, shivizExpression } from '../../src/studies/index.ts';
import { expectPinned } from './golden.ts';

const tracedRun = (scenario: string): Run =>
  run(twoPhaseCommit, { seed: 1, scenario, parameters: { participants: 2 }, trace: true });
const scenarios = Object.keys(twoPhaseCommit.scenarios ?? {});

describe('a log for ShiViz', () => {
  test.each(scenarios)('of %s is read whole by its expression, with the clocks', (scenario) => {
    const result = tracedRun(scenario);
    const log = shiviz(result);
    const matches = [...log.matchAll(new RegExp(shivizExpression, 'g'))];
    expect(matches.map(([full]) => `${full}\n`).join('')).toBe(log);
    expect(matches.map(({ groups }) => [groups?.host, JSON.parse(groups?.clock ?? '')])).toEqual(
      nodeEvents(result).map(({ node, clock }) => [node, clock]),
    );
    for (const { groups } of matches) expect(groups?.event).not.toBe('');
  });

  test('is that of the replayed file too', () => {
    const result = tracedRun('one-informed-cooperative');
    expect(shiviz(replay(twoPhaseCommit, runFileOf(result)))).toBe(shiviz(result));
  });

  test('matches its pinned text', () => {
    expectPinned(
      shiviz(tracedRun('coordinator-crash-and-return')),
      'test/golden/exports/shiviz.txt',
    );
  });
});

/** The statements of Mermaid's sequence diagrams (mermaid.js.org/syntax) that we use, line by line. */
const statements = [
  /^participant n\d+ as [^#;\n]+$/,
  /^n\d+(->>|-x)n\d+: \S([^#;\n<>]|#\d+;)*$/,
  /^Note over n\d+(,n\d+)?: \S([^#;\n<>]|#\d+;|<br\/>)*$/,
];

describe('a Mermaid sequence diagram', () => {
  test.each(scenarios)('of %s has nothing but statements of the grammar', (scenario) => {
    const [first, ...lines] = mermaid(tracedRun(scenario), { decisions: 500 })
      .trimEnd()
      .split('\n');
    expect(first).toBe('sequenceDiagram');
    for (const line of lines)
      expect(
        statements.some((pattern) => pattern.test(line.trim())),
        line,
      ).toBe(true);
  });

  test('has an arrow for each delivery and a cross for each loss, and notes for forced writes and crashes', () => {
    const result = tracedRun('lost-messages');
    const text = mermaid(result, { decisions: 10_000 });
    const count = (pattern: RegExp): number => [...text.matchAll(pattern)].length;
    const { messages, writes } = result.metrics;
    expect(count(/->>/g)).toBe(messages.delivered);
    expect(count(/-x/g)).toBe(messages.dropped);
    expect(messages.dropped).toBeGreaterThan(0);
    expect(count(/\bforces /g)).toBe(writes.forced);
    expect(mermaid(tracedRun('coordinator-crash'))).toContain('crashes');
  });

  test('says what it leaves out', () => {
    const text = mermaid(tracedRun('coordinator-crash'), { decisions: 10 });
    expect(text).toMatch(/Note over n1,n3: \d+ more decisions, until \d+ ms, are omitted here\n/);
  });

  test('escapes text that Mermaid would read as syntax', () => {
    const result = tracedRun('fault-free');
    const messageWithSyntax = { type: 'A;B#<i>\n' };
    const trace = result.trace.map((entry) =>
      entry.decision.type === 'deliver'
        ? { ...entry, decision: { ...entry.decision, message: messageWithSyntax } }
        : entry,
    );
    expect(mermaid({ ...result, trace } as Run)).toContain(': 10 ms: A#59;B#35;#60;i>\n');
  });

  test('matches its pinned text', () => {
    expectPinned(
      mermaid(tracedRun('coordinator-crash-and-return')),
      'test/golden/exports/mermaid.mmd',
    );
  });
});

test('neither can be made from a run that recorded no effects', () => {
  for (const trace of ['off', 'decisions'] as const)
    for (const exporter of [shiviz, mermaid])
      expect(() => exporter(run(twoPhaseCommit, { seed: 1, trace }))).toThrow(UserError);
});
