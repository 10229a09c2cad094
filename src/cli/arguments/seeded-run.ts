/** The arguments of a run with one seed, and the command that has them. */
import type { Io } from '../io.ts';
import { shellCommand } from './arguments.ts';
import { againstArguments, type RunArguments, runOptionArguments } from './run-arguments.ts';
import type { NamedSystem } from './system-argument.ts';

export type SeededArguments = RunArguments & { readonly seed: number | string };

/** The command that repeats the run. It names the scenario, even if the user did not. */
export function reproduceCommand(
  { typed }: NamedSystem,
  flags: SeededArguments,
  scenario: string | undefined,
  io: Io,
): string {
  const args = ['run', typed, '--seed', String(flags.seed), ...againstArguments(flags.against)];
  args.push(...runOptionArguments({ ...flags, scenario }));
  return `${io.commandName} ${shellCommand(args)}`;
}
