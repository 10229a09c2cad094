/** `npm run test:soak -- MINUTES [FILTER ...]`: repeats the random tests at their size in CI, with new seeds. */
import { randomInt, randomUUID } from 'node:crypto';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { limitedRun } from '../limited-run.ts';
import { keyOf, storedSeconds } from '../slowest-files.ts';
import { matching, soakFiles } from '../tiers.ts';

interface FileResult {
  readonly name: string;
  readonly status: string;
  readonly assertionResults: readonly { readonly status: string }[];
}

/** Starting Vitest takes longer than most files, so a process gets files for about this long. */
const batchSeconds = 30;
const limitMinutes = 10;

const [minutes = '', ...filters] = process.argv.slice(2);
if (!(Number(minutes) > 0)) {
  console.error(`The time is "${minutes}"; give it in minutes, as in npm run test:soak -- 15.`);
  process.exit(2);
}
const files = matching(soakFiles(), filters);
const endMs = Date.now() + 60_000 * Number(minutes);
const ran: string[] = [];
const skipping = new Set<string>();
const failures: string[] = [];

for (const batch of batches()) {
  const found = await failuresOf(batch, randomInt(1, 1e9));
  failures.push(...found);
  if (Date.now() >= endMs) break;
  for (const failure of found) console.error(failure);
}
console.log(
  `Files: ${new Set(ran).size} of ${files.length}. Runs: ${ran.length}. Failures: ${failures.length}.`,
);
if (skipping.size > 0)
  console.log(`These files skipped tests; see CONTRIBUTING.md: ${[...skipping].sort().join(' ')}`);
for (const failure of failures) console.error(failure);
process.exitCode = failures.length > 0 || ran.length === 0 ? 1 : 0;

/** Endless rounds over all files. The order is random, so that short soaks cover different files. */
function* batches(): Generator<string[]> {
  const stored = storedSeconds();
  for (;;) {
    const left = [...files];
    while (left.length > 0) {
      const batch: string[] = [];
      while (
        left.length > 0 &&
        batch.reduce((sum, file) => sum + (stored[file] ?? 2), 0) < batchSeconds
      )
        batch.push(...left.splice(randomInt(left.length), 1));
      yield batch;
    }
  }
}

async function failuresOf(batch: readonly string[], offset: number): Promise<string[]> {
  const report = join(tmpdir(), `counterpoint-soak-${randomUUID()}.json`);
  const env = { TEST_SIZE: 'full', TEST_SEED_OFFSET: String(offset), TEST_REPORT: report };
  const outcome = await limitedRun(batch, limitMinutes, env);
  const results: FileResult[] = existsSync(report)
    ? JSON.parse(readFileSync(report, 'utf8')).testResults
    : [];
  rmSync(report, { force: true });
  for (const { name, assertionResults: tests } of results) {
    if (tests.some(({ status }) => status === 'passed' || status === 'failed'))
      ran.push(keyOf(name));
    if (tests.some(({ status }) => status === 'skipped')) skipping.add(keyOf(name));
  }
  if (outcome === 'passed') return [];
  const failed = results.filter(({ status }) => status === 'failed').map(({ name }) => keyOf(name));
  // A crash or a timeout names no file, so the command repeats the whole batch.
  return (failed.length > 0 ? failed : [batch.join(' ')]).map(
    (names) =>
      `A test ${outcome}. Repeat it with: TEST_SIZE=full TEST_SEED_OFFSET=${offset} npx vitest run ${names}`,
  );
}
