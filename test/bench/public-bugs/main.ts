/** `npm run bench -- public-bugs [NAME...]`: `check` with default options, on each bug and its fix. */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type { CheckResult, Verdict } from '../../../src/index.ts';
import { suggestion } from '../../../src/model/data/errors.ts';
import { describeFaults, describeProved } from '../../../src/reports/verdict/proved-bounds.ts';
import { fileOf, type PublicBug, publicBugs } from './cases.ts';

const limitSeconds = 60;
const command = fileURLToPath(new URL('limited-command.mjs', import.meta.url));

export function checkPublicBugs(names: readonly string[]): void {
  const known = publicBugs.map(({ name }) => name);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined) {
    console.error(`There is no design "${unknown}"${suggestion(unknown, known)}`);
    process.exitCode = 2;
    return;
  }
  const chosen = publicBugs.filter(({ name }) => names.length === 0 || names.includes(name));
  // The first start compiles the sources.
  runCommand(['--version']);
  console.log(`public bugs, checked with default options for at most ${limitSeconds} CPU seconds`);
  const verdicts = chosen.map((design) => {
    console.log(
      `${design.name} (${design.report})${design.isFixPartial ? ', with a partial fix' : ''}`,
    );
    return { bug: checkVariant(design, 'bug'), fix: checkVariant(design, 'fix') };
  });
  const count = (variant: 'bug' | 'fix', verdict: Verdict): string =>
    `${verdicts.filter((each) => each[variant] === verdict).length} of ${chosen.length}`;
  console.log(`bugs: ${count('bug', 'violated')} violated, ${count('bug', 'holds')} hold`);
  console.log(`fixes: ${count('fix', 'holds')} hold, ${count('fix', 'violated')} violated`);
}

/** Prints one row. The time is that of the whole command. */
function checkVariant(design: PublicBug, variant: 'bug' | 'fix'): Verdict {
  const parameters = Object.entries(variant === 'bug' ? design.bug : {});
  const settings = parameters.flatMap(([name, value]) => ['--set', `${name}=${value}`]);
  const { stdout, seconds } = runCommand(['check', fileOf(design), ...settings, '--json']);
  const result: CheckResult | undefined = stdout === '' ? undefined : JSON.parse(stdout);
  const verdict = result?.verdict ?? 'unknown';
  const finding = result === undefined ? 'no result after the interrupt' : describeFinding(result);
  console.log(
    `  ${variant}  ${verdict.padEnd(8)} ${seconds.toFixed(1).padStart(5)} CPU s  ${finding}`,
  );
  return verdict;
}

/** The violated properties, or else the bounds that were proved. */
function describeFinding(result: CheckResult): string {
  const { verdict, properties, scope, calls } = result;
  if (verdict === 'violated')
    return properties
      .filter((property) => property.verdict === 'violated')
      .map(({ name, calls }) => `"${name}"${calls ? ` in ${calls.steps.length} steps` : ''}`)
      .join(', ');
  if (verdict === 'unknown') return `proved: ${describeProved(result) || 'no data'}`;
  const bounds = { crashes: scope?.crashes ?? 0, timeouts: calls?.timeouts ?? Infinity };
  return `proved: every property with ${describeFaults(bounds)}`;
}

function runCommand(argv: readonly string[]) {
  const { status, stdout, stderr, output } = spawnSync(
    process.execPath,
    [command, String(limitSeconds), ...argv],
    {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
      maxBuffer: 2 ** 28,
    },
  );
  if (stdout === '' && status !== 3) throw new Error(`${argv.join(' ')} has failed:\n${stderr}`);
  return { stdout, seconds: Number(output[3]) };
}
