/** Planted bugs: each is a small change to one rule of a correct protocol. The checker and the fuzzer must find it. */
import type { Timing, Variation } from '../../src/index.ts';

export interface PlantedBug {
  readonly name: string;
  /** The bug, in one sentence. */
  readonly mutation: string;
  readonly source: string;
  readonly variation: Variation;
  /** Property names. At least one of these properties must be found violated. */
  readonly breaks: readonly string[];
  /** The smallest configuration that shows the bug. */
  readonly parameters: Readonly<Record<string, number | string | boolean>>;
  readonly scope: Readonly<Record<string, number | boolean>>;
  /** Default: the timing that the system declares. */
  readonly timing?: Timing;
  /** The scenario to which the fuzzer adds faults. Default: the fault-free one. */
  readonly scenario?: string;
}

export type Config = Parameters<NonNullable<Variation['patch']>[string]>[0];
type StateConfig = NonNullable<Config['states']>[string];

/** The config with one state changed: `withState(config, 'inDoubt.following', ...)`. */
export function withState(
  config: Config,
  path: string,
  change: (state: StateConfig) => StateConfig,
): Config {
  const [name = '', ...inner] = path.split('.');
  const state = config.states?.[name];
  if (state === undefined) throw new Error(`the machine has no state ${name}`);
  const changed = inner.length === 0 ? change(state) : withState(state, inner.join('.'), change);
  return { ...config, states: { ...config.states, [name]: changed } };
}

/** The machine config with every list of named actions transformed. */
export function withActions(
  config: Config,
  change: (names: readonly string[]) => readonly string[],
): Config {
  const visit = (value: unknown, key = ''): unknown => {
    if (Array.isArray(value)) {
      const isActions = ['actions', 'entry', 'exit'].includes(key);
      const isNameList = value.every((item) => typeof item === 'string');
      return isActions && isNameList ? change(value) : value.map((item) => visit(item));
    }
    if (typeof value !== 'object' || value === null || key === 'guard') return value;
    return Object.fromEntries(
      Object.entries(value).map(([name, inner]) => [name, visit(inner, name)]),
    );
  };
  return visit(config) as Config;
}
