/** `npm run bench -- workers [TARBALL] [SECONDS]`: the speed-up of commands by a second worker. It needs two idle cores. */
import { type Cost, measure, parseArguments, withProject } from './project.ts';
import { printRow } from './table.ts';

/** Each line ends with the option that sets the amount of work. The check uses up its budget, so it ends `unknown`. */
const jobs = [
  {
    line: 'check two-phase-commit --set participants=5 --no-stages --max-states',
    perSecond: 300_000,
    exitCode: 3,
  },
  { line: 'fuzz turnstile.ts --runs', perSecond: 40, exitCode: 0 },
  { line: 'run turnstile.ts --runs', perSecond: 100, exitCode: 0 },
];

export function twoWorkers(args: readonly string[]): void {
  const { tarball, words } = parseArguments(args);
  const seconds = Number(words[0] ?? 20);
  if (!(seconds > 0)) throw new Error(`"${words[0]}" is not a number of seconds, such as 20`);
  withProject(tarball, (folder) => {
    for (const { line, perSecond, exitCode } of jobs) {
      let size = Math.ceil(perSecond * seconds);
      const costWith = (workers: number): Cost =>
        measure(folder, `${line} ${size} --workers ${workers}`, exitCode);
      let one = costWith(1);
      for (let attempt = 1; one.wallSeconds <= seconds; attempt++) {
        if (attempt > 4) throw new Error(`${line} ${size} still takes less than ${seconds} s`);
        size = Math.ceil((size * 1.3 * seconds) / one.wallSeconds);
        one = costWith(1);
      }
      const two = costWith(2);
      console.log(`${line} ${size}`);
      for (const [label, cost] of Object.entries({ 'one worker': one, 'two workers': two }))
        printRow(`  ${label}`, [
          `${cost.wallSeconds.toFixed(1)} s`,
          `${cost.cpuSeconds.toFixed(1)} CPU s`,
          `${cost.peakMb.toFixed(0)} MB`,
        ]);
      const speedUp = one.wallSeconds / two.wallSeconds;
      const verdict = speedUp >= 1.6 ? 'reached' : 'NOT reached';
      console.log(`  speed-up ${speedUp.toFixed(2)}, aim 1.60 or more: ${verdict}`);
    }
  });
}
