/** Converts the scenario, parameter and fault options of the command line to run options. */
export interface RunArguments {
  readonly seed?: number | string;
  /** Options for many runs: their number, the number of threads, and a system to compare with. */
  readonly runs?: number;
  readonly workers?: number;
  /** The folder for block summaries, and the shard to compute. */
  readonly parts?: string;
  readonly shard?: { readonly index: number; readonly of: number };
  readonly against?: string;
  readonly scenario?: string;
  readonly set?: Readonly<Record<string, string>>;
  readonly workload?: string;
  readonly faults?: string;
  readonly crash?: readonly string[];
  readonly for?: number;
  readonly horizon?: number;
  readonly trace?: string;
  readonly picture?: string;
  readonly dashboard?: string;
  readonly export?: readonly string[];
  readonly story?: boolean;
  readonly verbose?: boolean;
  readonly json?: boolean;
}

/** The run options for `--scenario`, `--set` and `--horizon`, if they were given. */
export function runOptionsFromArguments({
  scenario,
  set,
  horizon,
}: Pick<RunArguments, 'scenario' | 'set' | 'horizon'>) {
  return {
    ...(horizon === undefined ? {} : { horizonMs: horizon }),
    ...(scenario === undefined ? {} : { scenario }),
    ...(set === undefined ? {} : { parameters: set }),
  };
}

/** The command-line arguments that select the same scenario, parameters and faults. */
export function runOptionArguments({
  scenario,
  set = {},
  workload,
  faults,
  crash = [],
  for: forMs,
  horizon,
}: Pick<RunArguments, 'set' | 'workload' | 'faults' | 'crash' | 'for' | 'horizon'> & {
  readonly scenario?: string | undefined;
}): readonly string[] {
  return [
    ...(scenario === undefined ? [] : ['--scenario', scenario]),
    ...Object.entries(set).flatMap(([name, value]) => ['--set', `${name}=${value}`]),
    ...(workload === undefined ? [] : ['--workload', workload]),
    ...(faults === undefined ? [] : ['--faults', faults]),
    ...crash.flatMap((point) => ['--crash', point]),
    ...(forMs === undefined ? [] : ['--for', String(forMs)]),
    ...(horizon === undefined ? [] : ['--horizon', String(horizon)]),
  ];
}

export const againstArguments = (against: string | undefined): readonly string[] =>
  against === undefined ? [] : ['--against', against];
