// The tables of a commit protocol's page: its costs, its scenario outcomes, and its checks.
import { type AnySystem, type CheckOptions, check, describeScope, run } from 'counterpoint';
import { expect } from 'vitest';
import { markdownTable } from './generated.ts';

/**
 * A table of the costs of fault-free commits. `formula` gives the published numbers of messages and forced writes,
 * which must match.
 */
export function costsTable(
  system: AnySystem,
  formula: (participants: number) => readonly [messages: number, forced: number],
): string {
  const rows = [1, 2, 3, 5, 10].map((participants) => {
    const parameters = { participants };
    const { metrics } = run(system, { seed: 1, scenario: 'fault-free', parameters });
    const { sent } = metrics.messages;
    const { forced, unforced } = metrics.writes;
    expect([sent, forced]).toEqual(formula(participants));
    return [participants, sent, forced, unforced, `${metrics.operations.latency.maxMs} ms`];
  });
  const head = ['participants', 'messages', 'forced writes', 'unforced', 'client response time'];
  return markdownTable(head, rows);
}

/** One run of each scenario; only those named in `beyondFaultModel` are outside the protocol's fault model. */
export function scenariosTable(system: AnySystem, beyondFaultModel: readonly string[]): string {
  const rows = Object.entries(system.scenarios ?? {}).map(([scenario, { description }]) => {
    const { verdict, outcome, reason, end, properties } = run(system, { seed: 1, scenario });
    const { decided } = end.observed as { readonly decided: Readonly<Record<string, string>> };
    const values = [...new Set(Object.values(decided))];
    const expected = beyondFaultModel.includes(scenario) ? 'violated' : 'holds';
    expect([scenario, verdict]).toEqual([scenario, expected]);
    const violations = properties.filter((property) => property.verdict === 'violated');
    const outcomeText =
      violations.length === 0
        ? (reason ?? outcome)
        : `${violations.map(({ name }) => name).join(', ')} violated`;
    return [`\`${scenario}\``, description, values.join(' and ') || 'none', outcomeText];
  });
  return markdownTable(['scenario', 'what happens', 'decision', 'how it ends'], rows);
}

/** The checker's results for these configurations, each with all violated properties. */
export function checksTable(configs: readonly (readonly [AnySystem, CheckOptions])[]): string {
  const rows = configs.map(([system, options]) => {
    const result = check(system, { ...options, stopAtViolation: false });
    const violated = result.properties.filter(({ verdict }) => verdict === 'violated');
    return [
      `\`${system.name}\``,
      sizeOf(result.parameters),
      result.scope === undefined ? '' : describeScope(result.scope),
      result.timing ?? '',
      result.verdict,
      violated.map(({ name }) => name).join(', '),
    ];
  });
  return markdownTable(['system', 'participants', 'scope', 'timing', 'verdict', 'violated'], rows);
}

/** The number of participants, and the other parameters that enlarge the check. */
function sizeOf(parameters: Readonly<Record<string, unknown>>): string {
  const { participants, cooperative, acceptorFailures, leaders } = parameters;
  if (acceptorFailures === undefined)
    return `${participants}${cooperative === true ? ', cooperative' : ''}`;
  const count = (number: unknown, noun: string) => `${number} ${noun}${number === 1 ? '' : 's'}`;
  return `${participants}, ${count(2 * Number(acceptorFailures) + 1, 'acceptor')}, ${count(leaders, 'leader')}`;
}
