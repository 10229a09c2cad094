import { type AnySystem, type CheckOptions, check, describeScope } from 'counterpoint';
import { markdownTable } from './generated.ts';

/** A table of checks of a system: what was asked, and what came of it. */
export function checksOf(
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
