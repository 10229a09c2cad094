/** Rewrites commander's usage errors. */
import type { Command, CommanderError } from 'commander';
import { suggestion } from '../model/data/errors.ts';

/** The required first argument of each command. */
const requiredArguments: Readonly<Record<string, string>> = {
  run: 'a SYSTEM: a built-in name, or the path of a module or workflow file',
  explore: 'a SYSTEM or a run FILE',
  replay: 'a run FILE, or - for standard input',
  history: 'a history FILE, or - for standard input',
  workflow: 'a workflow FILE, or a folder of workflows',
  alerts: 'a FILE with Prometheus alert rules',
  merge: 'the folder that was given to `run --parts`',
};

const scopeHint =
  'a check explores every interleaving, with all faults within its scope, as in --scope crashes=1 partitions=1';
const faultsHint =
  'a run takes its faults from --scenario, --faults and --crash; only `check` has a scope';
const latencyHint = 'in a run, timers fire in virtual time; only `check` has --timing';

/** Hints for options that belong to other commands. */
const optionHints: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  check: {
    '--seed': scopeHint,
    '--runs': scopeHint,
    '--scenario': scopeHint,
    '--faults': scopeHint,
    '--crash': scopeHint,
    '--for': scopeHint,
  },
  run: { '--scope': faultsHint, '--timing': latencyHint },
  fuzz: {
    '--scope': 'it generates faults, or takes them from --faults; only `check` has a scope',
    '--timing': latencyHint,
  },
};

export function usageError(
  error: CommanderError,
  program: Command,
  argv: readonly string[],
  commandName: string,
): string {
  const commands = program.commands.map((command) => command.name());
  const subcommand = argv.find((argument) => !argument.startsWith('-')) ?? '';
  const command = commands.includes(subcommand) ? `${subcommand} ` : '';
  const message = error.message
    .replace(/^error: /, '')
    .replace(/\s*\(Did you mean (one of )?([^?)]*)\?\)/, '; did you mean $2?')
    .replaceAll('\n', ' ')
    .trim();
  const option = /^unknown option '([^']+)'/.exec(message)?.[1] ?? '';
  const hint = optionHints[subcommand]?.[option];
  if (hint !== undefined) return `\`${subcommand}\` has no ${option}: ${hint}`;
  switch (error.code) {
    case 'commander.help':
      return `name a command: ${commands.join(', ')}; \`${commandName} --help\` describes them`;
    case 'commander.unknownCommand':
      return `there is no command "${subcommand}"${suggestion(subcommand, commands)}`;
    case 'commander.missingArgument':
      return `\`${subcommand}\` needs ${requiredArguments[subcommand] ?? requiredArguments.run}; \`${commandName} ${command}--help\` shows examples`;
    case 'commander.excessArguments':
      return `\`${subcommand}\` takes one SYSTEM or FILE but was given more; options start with two dashes, as in --json`;
    case 'commander.optionMissingArgument':
      return `${message.replace(/ argument missing$/, '')} needs a value; \`${commandName} ${command}--help\` shows examples`;
    default:
      return message.includes('did you mean')
        ? message
        : `${message}; \`${commandName} ${command}--help\` lists the options`;
  }
}

const listOption = /^--(set|scope|strategies|buckets|for|status)(=|$)/;

/**
 * PowerShell can pass an unquoted `0,4,16` as `0 4 16`. If the message rejects such a value, this adds the fix. Spaces
 * are not read as commas, since `1m 30s` or `1 500` would silently become two values.
 */
export function withListHint(message: string, argv: readonly string[]): string {
  const spaced = argv.find((argument, index) => {
    const option = argv.slice(0, index + 1).findLast((word) => word.startsWith('--')) ?? '';
    const [, value] = /^(?:\S*=)?([^\s,=]+(?: [^\s,=]+)+)$/.exec(argument) ?? [];
    if (value === undefined || !listOption.test(option)) return false;
    const hasSpaceBeforeUnit = /^[\d.]+ [a-z%]+$/.test(value);
    return !hasSpaceBeforeUnit && message.includes(`${value}"`);
  });
  if (spaced === undefined) return message;
  return `${message} (a list needs commas, and in PowerShell also quotes: "${spaced.replaceAll(' ', ',')}")`;
}
