// What the checks of the package share: its tarball, other versions of Node, and commands in a user's project.

import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync, rmSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const root = fileURLToPath(new URL('..', import.meta.url));

export const manifestOf = (folder) => readFileSync(join(folder, 'package.json'), 'utf8');

/** Packs a copy of the checkout, since packing replaces dist/, from which other checks may be running. */
export function packInto(folder) {
  step('npm pack');
  const copy = join(folder, 'checkout');
  const skipped = ['.ci', '.git', 'dist', 'node_modules', 'report'].map((name) => join(root, name));
  cpSync(root, copy, { recursive: true, filter: (path) => !skipped.includes(path) });
  npm(copy, ['ci']);
  npm(copy, ['pack', '--pack-destination', folder]);
  if (manifestOf(copy) !== manifestOf(root)) throw new Error('npm pack changed package.json');
  rmSync(copy, { recursive: true });
  const { name, version } = JSON.parse(manifestOf(root));
  return join(folder, `${name}-${version}.tgz`);
}

/** Installs a version of Node from the registry, and returns its executable. */
export function installNode(version) {
  const script = 'JSON.stringify([process.versions.node, process.execPath])';
  const args = ['exec', '--yes', '--package', `node@${version}`, '--', 'node', '-p', script];
  const [installed, path] = JSON.parse(npm(root, args));
  if (!`${installed}.`.startsWith(`${version}.`))
    throw new Error(`asked for Node ${version}, but got ${installed}`);
  return path;
}

let node = process.execPath;

/** Makes npm, and the commands that it starts, run on this executable. */
export function useNode(path) {
  node = path;
  process.env.PATH = `${dirname(path)}${delimiter}${process.env.PATH}`;
}

/** This real service needs no database or framework, unlike the one that `init` writes. */
export function copyCheckoutService(projectDir) {
  const example = join(projectDir, 'node_modules/counterpoint/docs/examples/real-services');
  cpSync(example, join(projectDir, 'checkout'), { recursive: true });
}

export function expectCommands(projectDir, calls) {
  for (const [line, expectedExitCode, expectedText] of calls) {
    step(`npx counterpoint ${line}`);
    // --no: if our package lacks its command, fail instead of fetching another package of that name.
    const npmArguments = ['exec', '--no', '--', 'counterpoint', ...line.split(' ')];
    const output = npm(projectDir, npmArguments, expectedExitCode).replace(/\s+/g, ' ');
    if (!output.includes(expectedText))
      throw new Error(`expected "${expectedText}" in the output:\n${output}`);
  }
}

/** Runs npm through Node, because npm.cmd cannot be started without a shell on Windows. */
export function npm(folder, args, expectedExitCode = 0) {
  const script = process.env.npm_execpath;
  if (script === undefined) throw new Error('start this script with `npm run`');
  return run(node, [script, ...args], folder, expectedExitCode);
}

/** The output of the command, with stderr if it fails. Throws if the exit code is not the expected one. */
export function run(command, args, folder, expectedExitCode = 0) {
  // Remove the npm settings of this repository from the environment, since a new user has none of them.
  const userEnvironment = Object.entries(process.env).filter(
    ([name]) => !/^(npm_(config_local_prefix|package_|lifecycle_|command)|INIT_CWD)/i.test(name),
  );
  const commandLine = [command, ...args].join(' ');
  let result = { status: 0, stdout: '' };
  try {
    result.stdout = execFileSync(command, args, {
      cwd: folder,
      env: Object.fromEntries(userEnvironment),
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'pipe'],
      timeout: 900_000,
    });
  } catch (error) {
    result = error;
  }
  const output = `${result.stdout ?? ''}${result.stderr ?? ''}`.trim();
  if (result.status === expectedExitCode) return output;
  throw new Error(
    `${commandLine}\nexited with ${result.status}, not ${expectedExitCode}\n${output || result.message}`,
  );
}

export function step(name) {
  console.log(`- ${name}`);
}
