/** Creates the command-line parser. The sub-commands and their options are in declarations/. */
import { Command } from 'commander';
import { release } from '../model/release.ts';
import { validateFileArguments } from './arguments/file-arguments.ts';
import { declareAlerts } from './declarations/alerts.ts';
import { declareChecking } from './declarations/checking.ts';
import { declareGettingStarted } from './declarations/getting-started.ts';
import { declarePublishing } from './declarations/publishing.ts';
import type { Declarations } from './declarations/shared.ts';
import { declareSimulation } from './declarations/simulation.ts';
import { declareWorkflow } from './declarations/workflow.ts';
import { commandSummaries, descriptionOf, epilogue, groupItems } from './help.ts';
import type { Io } from './io.ts';

export function createProgram(
  io: Io,
  finish: Declarations['finish'],
  finishLong: Declarations['finishLong'],
): Command {
  const program = new Command('counterpoint')
    .description(commandSummaries.counterpoint)
    .version(release, '--version', 'print the version')
    .helpOption('-h, --help', 'print this help')
    .helpCommand('help [command]', 'print the help of a command')
    .configureHelp({ minWidthToWrap: 12, subcommandTerm: (command) => command.name(), groupItems })
    .exitOverride()
    .configureOutput({
      writeOut: (text) => io.out(text),
      // Error messages are printed by `reportError` in command.ts, in one sentence.
      writeErr: () => {},
      outputError: () => {},
      getOutHelpWidth: () => io.width,
      getOutHasColors: () => io.hasColour,
    })
    .addHelpText('after', () => epilogue('counterpoint', io))
    .hook('preAction', (_, command) => validateFileArguments(command.args, command.opts(), io.cwd));
  const add = (name: keyof typeof commandSummaries, usage: string): Command =>
    program
      .command(name)
      .summary(commandSummaries[name])
      .description(descriptionOf(name))
      .usage(usage)
      .addHelpText('after', () => epilogue(name, io));

  const declarations: Declarations = { io, add, finish, finishLong };
  // The order of these calls is the order of the commands in the help text.
  declareGettingStarted(declarations);
  declareSimulation(declarations);
  declareChecking(declarations);
  declareAlerts(declarations);
  declareWorkflow(declarations);
  declarePublishing(declarations);
  return program;
}
