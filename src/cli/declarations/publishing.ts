/** Declares the commands for reports and the course: `compare`, `site` and `lab`. */
import { Option } from 'commander';
import {
  collectPairs,
  durationParser,
  parseSeed,
  positiveIntegerParser,
} from '../arguments/arguments.ts';
import type { ComparePageArguments } from '../commands/compare.ts';
import type { LabArguments } from '../commands/lab.ts';
import type { SiteArguments } from '../commands/site.ts';
import {
  type Declarations,
  jsonOption,
  shardOption,
  workersOption,
  workloadOption,
} from './shared.ts';

export function declarePublishing({ add, io, finish, finishLong }: Declarations): void {
  add('compare', '[SYSTEM ...] [options]')
    .argument('[systems...]', 'built-in names, modules or workflow files; default: all studies')
    .option('--out <folder>', 'the output folder for the pages and data.json', 'report')
    .option('--quick', 'smaller samples; in a sweep, 5 runs of a setting')
    .option('--full', 'all studies with large samples; takes many minutes')
    .addOption(
      new Option(
        '--set <name=value...>',
        'values to sweep, as in attempts=1,3; or settings of a deployment, of its systems or of "orders"',
      ).argParser(collectPairs('--set')),
    )
    .option(
      '--objective <objective...>',
      'what a sweep selects by, as in "availability>=99%" p99Ms=lowest',
    )
    .option('--sweep <name>', 'a sweep that the system declares; default: the first')
    .option(
      '--scenario <name>',
      'the scenario of a sweep; default: the first that the system declares',
    )
    .addOption(workloadOption)
    .option('--faults <file>', 'a fault file or preset that is added to a sweep or a deployment')
    .option('--seed <seed>', 'the base seed of a sweep or a deployment; default 1', parseSeed)
    .option(
      '--horizon <ms>',
      'time limit of each run of a sweep, in virtual time',
      durationParser('--horizon', 'milliseconds'),
    )
    .option(
      '--runs <n>',
      'the most runs of one setting; default 20',
      positiveIntegerParser('--runs', 'runs'),
    )
    .option(
      '--requests <n>',
      'lengthen the latency runs of a deployment to this many requests',
      positiveIntegerParser('--requests', 'requests', 20_000),
    )
    .addOption(workersOption)
    .option('--parts <dir>', 'store the runs of a sweep in this folder; running it again resumes')
    .addOption(shardOption)
    .option(
      '--verbose',
      'for a deployment or the report: print all figures, faults and differences',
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
    .argument('<lab>', 'a number from 1 to 6')
    .argument('[files...]', 'submissions, or folders of them; default: the file that --init wrote')
    .option('--init', 'write the starter file, labN.ts')
    .option('--solution', 'grade the reference solution')
    .option(
      '--timeout <seconds>',
      'time limit for one call of a rule; default 10',
      durationParser('--timeout', 'seconds'),
    )
    .addOption(jsonOption)
    .action((lab: string, files: readonly string[], flags: LabArguments) =>
      finish(
        import('../commands/lab.ts').then((loaded) => loaded.labCommand(lab, files, flags, io)),
      ),
    );
}
