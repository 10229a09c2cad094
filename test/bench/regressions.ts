/**
 * `npm run bench -- regressions [COMMIT] [NAME]`: the CPU time of the working tree on the user models, as a ratio to
 * that of an earlier commit. `search` does the same for exhaustive searches, including those of built-in systems.
 *
 * Each measurement runs in a fresh process, since a user's check also starts cold.
 */
import { spawnSync } from 'node:child_process';
import { builtInChecks } from './built-in-checks.ts';
import { withBundles } from './commit-bundles.ts';
import { userModels } from './user-models.ts';

interface Suite {
  readonly names: readonly string[];
  readonly rounds: number;
  readonly maxRatio: number;
}

const timeoutMs = 120_000;

const measuringProgram = `
import { builtInChecks } from './test/bench/built-in-checks.ts';
import { userModels } from './test/bench/user-models.ts';
const work = { ...userModels, ...builtInChecks }[process.argv[2]];
const before = process.cpuUsage();
const summary = work();
const { user, system } = process.cpuUsage(before);
console.log(JSON.stringify({ summary, seconds: (user + system) / 1e6 }));`;

interface Measurement {
  readonly summary: string;
  readonly seconds: number;
}

/** The default commit is the first release. */
export function regressions(commit = 'f26360a', filter = ''): Promise<void> {
  return compareAll({ names: Object.keys(userModels), rounds: 5, maxRatio: 2 }, commit, filter);
}

export function search(commit = '87417fa', filter = ''): Promise<void> {
  // Commit 87417fa treats each order of an object's keys as a distinct state, so it cannot finish the models whose
  // records have many keys.
  const searched = Object.keys(userModels).filter((name) => !/simulated|records?$/.test(name));
  const names = [...Object.keys(builtInChecks), ...searched];
  return compareAll({ names, rounds: 3, maxRatio: 1.1 }, commit, filter);
}

/** Prints one line for each model. Sets exit code 1 if a result differs or a ratio is above the limit. */
async function compareAll(suite: Suite, commit: string, filter: string): Promise<void> {
  await withBundles(measuringProgram, commit, (earlier, current) => {
    console.log(`CPU time of the working tree and of ${commit}, fastest of ${suite.rounds} rounds`);
    for (const name of suite.names.filter((name) => name.includes(filter)))
      if (!compare(suite, name, earlier, current)) process.exitCode = 1;
  });
}

function compare(
  { rounds, maxRatio }: Suite,
  name: string,
  earlier: string,
  current: string,
): boolean {
  let [earlierResult, currentResult] = [measure(earlier, name), measure(current, name)];
  const faster = (a: Measurement, b: Measurement) => (b.seconds < a.seconds ? b : a);
  for (
    let round = 1;
    round < rounds && Number.isFinite(earlierResult.seconds + currentResult.seconds);
    round++
  )
    [earlierResult, currentResult] = [
      faster(earlierResult, measure(earlier, name)),
      faster(currentResult, measure(current, name)),
    ];
  const ratio = currentResult.seconds / earlierResult.seconds;
  const isSame = currentResult.summary === earlierResult.summary;
  const summary = isSame
    ? currentResult.summary
    : `${currentResult.summary}, but earlier: ${earlierResult.summary}`;
  const times = `${currentResult.seconds.toFixed(3)} s against ${earlierResult.seconds.toFixed(3)} s`;
  const verdict = ratio <= maxRatio ? '' : ` (SLOWER than ${maxRatio} times)`;
  console.log(`${name.padEnd(36)} ratio ${ratio.toFixed(2)}${verdict}  ${times}  ${summary}`);
  return isSame && ratio <= maxRatio;
}

function measure(program: string, name: string): Measurement {
  const { status, signal, stdout, stderr } = spawnSync(process.execPath, [program, name], {
    encoding: 'utf8',
    timeout: timeoutMs,
  });
  if (signal !== null) return { summary: 'no result', seconds: Number.POSITIVE_INFINITY };
  if (status !== 0) throw new Error(`"${name}" failed:\n${stderr}`);
  return JSON.parse(stdout) as Measurement;
}
