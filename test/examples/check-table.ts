import { type AnySystem, type CheckOptions, check, describeScope } from 'counterpoint';
import { markdownTable } from './generated.ts';

/** A table of checks of a system: the configuration and the result of each. */
export function checksOf(
  system: AnySystem,
  configurations: readonly CheckOptions<Record<string, unknown>>[],
): string {
  const rows = configurations.map((options) => {
    const { properties, scope, distinct, verdict } = check(system, options as never);
    const violated = properties.filter((property) => property.verdict === 'violated');
    return [
      Object.entries(options.parameters ?? {})
        .map(([name, value]) => `${name}=${value}`)
        .join(' ') || 'defaults',
      scope === undefined ? '' : faultsOf(describeScope(scope)),
      verdict,
      verdict === 'holds' ? distinct : violated.map(({ name }) => name).join(', '),
    ];
  });
  return markdownTable(['parameters', 'faults', 'verdict', 'states, or what is violated'], rows);
}

/** Shortens the description of a scope by removing the faults that are turned off and the default `copies <= 1`. */
function faultsOf(scope: string): string {
  const parts = scope.replace(/crashes <= 0, restarts <= \d+, /, '').split(', ');
  return parts.filter((part) => !/^no |<= 0$|^copies <= 1$/.test(part)).join(', ') || 'none';
}
