/**
 * Read-only votes (Mohan, Lindsay and Obermarck 1986): a read-only participant votes READ, releases its locks at once,
 * writes nothing and skips phase 2. Compares costs with the formulas (test/calibration/family-costs.json), model-checks
 * a small scope, and tests which messages such a participant may send.
 */
import { describe, expect, test } from 'vitest';
import { type AnySystem, check, type Run, run, UserError, variant } from '../../../src/index.ts';
import { presumedAbort, presumedCommit, twoPhaseCommit } from '../../../src/protocols/index.ts';
import costs from '../../calibration/family-costs.json' with { type: 'json' };
import { evaluate } from '../../calibration/formula.ts';
import { recordNames, records } from './records.ts';

const variants = [
  { id: 'presumedNothing', system: twoPhaseCommit as AnySystem },
  { id: 'presumedAbort', system: presumedAbort as AnySystem },
  { id: 'presumedCommit', system: presumedCommit as AnySystem },
] as const;

const { rules, rows } = costs.readOnlyOptimisation;

/** The paper's cost formula for a variant, if it has one. */
const ruleFor = (id: string, updaters: number) =>
  rules.find(
    (rule) => rule.variants.includes(id) && (rule.condition === 'u = 0') === (updaters === 0),
  );

const runFaultFree = (system: AnySystem, participants: number, readers: number): Run =>
  run(system, {
    seed: 1,
    scenario: 'fault-free',
    parameters: { participants, readers, votes: 'yes' },
    trace: participants === 3 && readers === 3 ? 'full' : 'off',
  });

const observedIn = ({ end }: Run) =>
  end.observed as {
    readonly decided: Readonly<Record<string, string>>;
    readonly votes: Readonly<Record<string, unknown>>;
  };

describe.each(variants)('$id', ({ id, system }) => {
  test('costs what the formulas say, for every number of readers', () => {
    for (let n = 1; n <= 10; n++)
      for (let r = 0; r <= n; r++) {
        const u = n - r;
        const result = runFaultFree(system, n, r);
        const { messages, messagesByType, writes, nodes } = result.metrics;
        expect([result.verdict, result.outcome]).toEqual(['holds', 'recovered']);
        const rule = ruleFor(id, u);
        // If the papers give no formula, use the variant's own costs plus a request and a vote per reader. The
        // presumed-nothing variant has no special case for transactions in which all participants are readers.
        const derived =
          id === 'presumedCommit'
            ? { messages: '3 * u + 2 * r', forcedWrites: 'u + 2' }
            : { messages: '4 * u + 2 * r', forcedWrites: '2 * u + 1' };
        const { messages: sent, forcedWrites } = rule ?? derived;
        const variables = { N: n, u, r };
        expect([n, r, messages.sent]).toEqual([n, r, evaluate(sent, variables)]);
        expect([n, r, writes.forced]).toEqual([n, r, evaluate(forcedWrites, variables)]);
        expect(messagesByType.READ?.sent ?? 0).toBe(r);
        expect(messagesByType.VOTE?.sent ?? 0).toBe(u);
        expect(messagesByType.COMMIT?.sent ?? 0).toBe(u);
        for (let i = u + 1; i <= n; i++)
          expect(nodes[`p${i}`]?.writes ?? { forced: 0, unforced: 0 }).toEqual({
            forced: 0,
            unforced: 0,
          });
      }
  });

  test('equals the published rows', () => {
    for (const { n, r, messages, forcedWrites, variant: variantId } of rows) {
      if (variantId !== id) continue;
      const { metrics } = runFaultFree(system, n, r);
      expect([metrics.messages.sent, metrics.writes.forced]).toEqual([messages, forcedWrites]);
    }
  });

  test('a transaction that only reads commits, and leaves the records that the papers say', () => {
    const result = runFaultFree(system, 3, 3);
    expect(observedIn(result).decided).toEqual({ coordinator: 'commit' });
    const expectedRecords = {
      presumedNothing: recordNames(['commit'], ['end']),
      presumedAbort: [],
      presumedCommit: recordNames(['initiation'], ['end']),
    };
    expect(records(result, /./)).toEqual(expectedRecords[id]);
  });

  test.each([
    { participants: 1, readers: 1, crashes: 2, loss: true, duplication: true },
    { participants: 2, readers: 2, crashes: 1, loss: true, duplication: true },
    { participants: 2, readers: 1, crashes: 1, loss: false, duplication: false },
    { participants: 2, readers: 1, crashes: 1, loss: true, duplication: false, cooperative: true },
  ])(
    'all properties hold: $readers of $participants, loss $loss, copies $duplication',
    ({ participants, readers, cooperative = false, ...scope }) => {
      // Cooperative termination with message loss multiplies the states, so in that case all participants vote yes.
      const votes = cooperative ? 'yes' : 'any';
      const parameters = { participants, readers, cooperative, votes };
      const { verdict, complete, properties } = check(system, { parameters, scope });
      expect([verdict, complete]).toEqual(['holds', true]);
      for (const { name, exercised } of properties) expect([name, exercised]).toEqual([name, true]);
    },
  );
});

describe('a read-only participant', () => {
  test('may vote no, like any participant, and the others abort', () => {
    const parameters = { participants: 3, readers: 2, votes: 'one-no' } as const;
    const result = run(twoPhaseCommit, { seed: 1, scenario: 'no-vote', parameters });
    const { decided, votes } = observedIn(result);
    expect(votes).toEqual({ p1: true, p2: 'read', p3: false });
    expect(decided).toEqual({ coordinator: 'abort', p1: 'abort', p3: 'abort' });
    // 2N messages, then ABORT and its acknowledgement for the one that voted yes.
    expect(result.metrics.messages.sent).toBe(8);
  });

  test('never learns the decision, so two updating participants stay in doubt despite it', () => {
    const parameters = { participants: 3, readers: 1, cooperative: true };
    const result = run(twoPhaseCommit, { seed: 1, scenario: 'coordinator-crash', parameters });
    expect([result.verdict, result.outcome]).toEqual(['holds', 'blocked']);
    expect(result.reason).toBe('p1, p2 are in doubt and the coordinator is down');
    expect(result.metrics.messagesByType.COMMIT?.sent ?? 0).toBe(0);
    expect(result.metrics.messagesByType.ABORT?.sent ?? 0).toBe(0);
  });

  test('is never in doubt, whichever node crashes', () => {
    const parameters = { participants: 3, readers: 3 };
    const result = run(twoPhaseCommit, { seed: 1, scenario: 'coordinator-crash', parameters });
    expect(result.outcome).toBe('recovered');
    expect(result.metrics.spans.inDoubt?.count ?? 0).toBe(0);
  });

  test('that crashed after its READ votes no on a duplicate request, and never responds with abort', () => {
    const scope = { crashes: 1, loss: false, duplication: true };
    const parameters = { participants: 1, readers: 1, votes: 'yes' } as const;
    const readerVotesNo = {
      kind: 'reachable',
      name: 'a no of a reader that has voted READ',
      holds: ({ observed, inFlight }: never) => {
        const { votes } = observed as { readonly votes: Readonly<Record<string, unknown>> };
        const sent = inFlight as readonly { readonly message: { readonly type: string } }[];
        return votes.p1 === 'read' && sent.some(({ message }) => message.type === 'VOTE');
      },
    };
    const withProperty = variant(twoPhaseCommit, 'asked', { properties: [readerVotesNo as never] });
    expect(check(withProperty, { parameters, scope }).properties[0]?.verdict).toBe('holds');
  });
});

describe('read-only bugs that only other presumptions and timings reveal', () => {
  test('a coordinator that does not count READ as agreement aborts although all agreed', () => {
    const broken = variant(twoPhaseCommit, 'read-is-no-agreement', {
      provide: {
        coordinator: {
          guards: {
            allVotedYes: ({ context }: { context: { yes: unknown[]; participants: unknown[] } }) =>
              context.yes.length === context.participants.length,
          },
        },
      },
    });
    const config = {
      parameters: { participants: 2, readers: 1 },
      scope: { crashes: 0, loss: false, duplication: false },
      timing: 'synchronous',
    } as const;
    const violated = check(broken, config).properties.filter((p) => p.verdict === 'violated');
    expect(violated.map(({ name }) => name)).toEqual(['AC4 non-triviality']);
    expect(check(twoPhaseCommit, config).verdict).toBe('holds');
  });

  test('presumed abort that leaves out phase 2 although one has updated', () => {
    const broken = variant(presumedAbort, 'one-reader-is-enough', {
      provide: {
        coordinator: {
          guards: {
            allOnlyRead: ({ context }: { context: { read: unknown[] } }) => context.read.length > 0,
          },
        },
      },
    });
    const config = {
      parameters: { participants: 2, readers: 1 },
      scope: { crashes: 0, loss: false, duplication: false },
    } as const;
    const violated = check(broken, config).properties.find((p) => p.verdict === 'violated');
    expect(['AC1 agreement', 'durability']).toContain(violated?.name);
    expect(check(presumedAbort, config).verdict).toBe('holds');
  });
});

test('more readers than participants give a one-line error', () => {
  const start = () => run(twoPhaseCommit, { seed: 1, parameters: { participants: 2, readers: 3 } });
  expect(start).toThrow(UserError);
  expect(start).toThrow(
    'readers is 3, but there are 2 participants; it cannot exceed their number',
  );
});
