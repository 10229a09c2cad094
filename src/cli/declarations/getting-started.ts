/** Declares the getting-started commands: `demo`, `init` and `list`. */
import { parsePicturePath } from '../arguments/arguments.ts';
import type { DemoArguments } from '../commands/demo.ts';
import type { ListArguments } from '../commands/list.ts';
import { type Declarations, jsonOption } from './shared.ts';

export function declareGettingStarted({ add, io, finish }: Declarations): void {
  add('demo', '[options]')
    .option('--out <file.html>', 'the output file for the page', 'counterpoint-demo.html')
    .action((flags: DemoArguments) =>
      finish(import('../commands/demo.ts').then((loaded) => loaded.demoCommand(flags, io))),
    );

  add('init', '[NAME]')
    .argument(
      '[name]',
      'writes NAME.ts and NAME.test.ts; saga, outbox, order, real-services and implementation are worked examples',
      'payment',
    )
    .action((name: string) =>
      finish(import('../commands/init.ts').then((loaded) => loaded.initCommand(name, io))),
    );

  add('list', '[SYSTEM] [--json]')
    .argument(
      '[system]',
      'print its details: a built-in name or a module; or presets, or calibration',
    )
    .option(
      '--picture <file.svg>',
      'draw the machines of the system as statecharts',
      parsePicturePath,
    )
    .addOption(jsonOption)
    .action((system: string | undefined, flags: ListArguments) =>
      finish(import('../commands/list.ts').then((loaded) => loaded.listCommand(system, flags, io))),
    );
}
