// Checks that the same seed gives the same run, by comparing digests across processes and Node versions.

import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));
const command = 'run two-phase-commit --seed 7 --json';
const otherVersions = ['22', '24'];

const runs = [
  { name: `Node ${process.version}, first process`, node: process.execPath },
  { name: `Node ${process.version}, second process`, node: process.execPath },
  ...otherVersions.flatMap(installNode),
];

const digests = runs.map(({ name, node }) => {
  const digest = digestOf(node, name);
  console.log(`${digest}  ${name}`);
  return digest;
});

if (new Set(digests).size > 1) {
  fail(`\`counterpoint ${command}\` has different digests (above); it must have one`);
}
console.log(`check:determinism: one digest in ${runs.length} runs`);

function digestOf(node, name) {
  let output;
  try {
    output = execFileSync(node, ['bin/counterpoint.mjs', ...command.split(' ')], {
      cwd: root,
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'pipe'],
      timeout: 120_000,
    });
  } catch (error) {
    // Exit codes 1 (violated) and 3 (unknown) are verdicts: such a run has a digest too.
    if (error.status !== 1 && error.status !== 3) {
      fail(`${name} could not run \`counterpoint ${command}\`:\n${error.stderr || error.message}`);
    }
    output = error.stdout;
  }
  const digest = parse(output)?.digest;
  if (typeof digest !== 'string' || digest === '') {
    fail(`${name} printed no digest:\n${output.slice(0, 500)}`);
  }
  return digest;
}

function parse(text) {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/**
 * Installs another Node version from the registry and returns it as a one-element list. If that fails, prints a message
 * and returns an empty list.
 */
function installNode(version) {
  const npm = process.env.npm_execpath;
  if (npm === undefined) fail('start this script with `npm run check:determinism`');
  const printScript = 'process.stdout.write(JSON.stringify([process.version, process.execPath]))';
  const options = ['exec', '--yes', '--package', `node@${version}`, '--', 'node', '-e'];
  try {
    const output = execFileSync(process.execPath, [npm, ...options, printScript], {
      cwd: root,
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'pipe'],
      timeout: 120_000,
    });
    const [installedVersion, node] = JSON.parse(output);
    if (!installedVersion.startsWith(`v${version}.`))
      throw new Error(`unexpected Node version ${installedVersion}`);
    return [{ name: `Node ${installedVersion}`, node }];
  } catch (error) {
    const lines = `${error.stderr || error.message}`.trim().split('\n');
    console.log(`Node ${version} is not available, not compared (${lines.at(-1)})`);
    return [];
  }
}

function fail(message) {
  console.error(`check:determinism: ${message}`);
  process.exit(1);
}
