/** Declares the commands for reports and the course: `compare`, `site` and `lab`. */
import { Option } from 'commander';
import { collectPairs, parsePositiveNumber } from '../arguments/arguments.ts';
import type { ComparePageArguments } from '../commands/compare.ts';
import type { LabArguments } from '../commands/lab.ts';
import type { SiteArguments } from '../commands/site.ts';
import { type Declarations, jsonOption } from './shared.ts';

export function declarePublishing({ add, io, finish, finishLong }: Declarations): void {
  add('compare', '[SYSTEM ...] [options]')
    .argument('[systems...]', 'built-in names, modules or workflow files; default: all studies')
    .option('--out <folder>', 'the output folder for the pages and data.json', 'report')
    .option('--quick', 'use fewer points in parameter sweeps')
    .option('--full', 'all studies with large samples; takes many minutes')
    .addOption(
      new Option(
        '--set <name=value...>',
        'settings of "deployment" or "orders", as in nodes=5',
      ).argParser(collectPairs('--set')),
    )
    .addOption(jsonOption)
    .action((systems: readonly string[], flags: ComparePageArguments) =>
      finishLong(async () => {
        const { compareCommand } = await import('../commands/compare.ts');
        return compareCommand(systems, flags, io);
      }),
    );

  add('site', '[options]')
    .option('--out <folder>', 'the output folder for the site', 'site')
    .option('--report <folder>', 'include the report that `compare` wrote there')
    .action((flags: SiteArguments) =>
      finish(import('../commands/site.ts').then((loaded) => loaded.siteCommand(flags, io))),
    );

  add('lab', 'LAB [FILE|DIR ...] [options]')
    .argument('<lab>', '1, 2 or 3')
    .argument('[files...]', 'submissions, or folders of them; default: the file that --init wrote')
    .option('--init', 'write the starter file, labN.ts')
    .option('--solution', 'grade the reference solution')
    .option(
      '--timeout <seconds>',
      'time limit for one call of a rule; default 10',
      parsePositiveNumber('--timeout', 'seconds'),
    )
    .addOption(jsonOption)
    .action((lab: string, files: readonly string[], flags: LabArguments) =>
      finish(
        import('../commands/lab.ts').then((loaded) => loaded.labCommand(lab, files, flags, io)),
      ),
    );
}
