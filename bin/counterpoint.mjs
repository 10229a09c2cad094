#!/usr/bin/env node
// The command `counterpoint`. It runs dist/, which a checkout updates first.

import { existsSync } from 'node:fs';
import module from 'node:module';
import { fileURLToPath } from 'node:url';

const main = new URL('../dist/cli/main.js', import.meta.url);
/** The package includes the sources too, because the docs link to them. Only a checkout has this file. */
const isCheckout = existsSync(new URL('../tsconfig.json', import.meta.url));

const otherRuntime = ['Deno', 'Bun'].find((name) => name.toLowerCase() in process.versions);
if (otherRuntime !== undefined)
  console.error(
    `warning: this is ${otherRuntime}, but the guards against mistakes in your code need Node, so a verdict or an error may be wrong; run the command with Node 26 or later`,
  );

const problem =
  nodeProblem() ?? (isCheckout ? await compileProblem() : installationProblem()) ?? xstateProblem();
if (problem === undefined) {
  // The compiled code is kept, so the next start takes half the time. Other runtimes can lack this function.
  module.enableCompileCache?.();
  await (await import(main.href)).start();
} else {
  console.error(`${fileURLToPath(new URL('..', import.meta.url))} ${problem}`);
  process.exitCode = 2;
}

/** npm only warns about `engines`, and an earlier Node would fail later with a missing function. */
function nodeProblem() {
  const { node } = process.versions;
  return otherRuntime === undefined && Number.parseInt(node, 10) < 26
    ? `needs Node 26 or later, but this is ${node}; upgrade Node`
    : undefined;
}

async function compileProblem() {
  try {
    const { compileSources } = await import('../scripts/compile-sources.mjs');
    await compileSources();
    return undefined;
  } catch (error) {
    return error.code === 'MODULE_NOT_FOUND'
      ? 'has no dependencies yet; run `npm ci` there'
      : `cannot be compiled: ${error.message}`;
  }
}

function installationProblem() {
  return existsSync(main)
    ? undefined
    : 'has no code, because npm did not run its `prepare` script; install it again without --ignore-scripts';
}

/** The package installs beside any version of XState, but its modules cannot even be linked with some of them. */
function xstateProblem() {
  const supported = 'XState from 5.19 to the latest 5.x (npm install xstate@5)';
  let version;
  try {
    ({ version } = module.createRequire(import.meta.url)('xstate/package.json'));
  } catch {
    return `needs ${supported}, and found none`;
  }
  const [major, minor] = version.split('.').map(Number);
  return major === 5 && minor >= 19
    ? undefined
    : `supports ${supported}, but found version ${version}`;
}
