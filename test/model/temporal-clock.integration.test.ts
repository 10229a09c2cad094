/** Each guard treats `Temporal.Now` as it treats `Date.now`. Before Node 26, only a process with a flag has that API. */
import { spawnSync } from 'node:child_process';
import { afterAll, expect, test } from 'vitest';
import { createUserFolder, root } from '../examples/pages.ts';

const folder = createUserFolder();
afterAll(() => folder.remove());

const flags = 'Temporal' in globalThis ? [] : ['--harmony-temporal'];
const node = (...args: string[]) =>
  spawnSync(process.execPath, [...flags, ...args], { cwd: root, encoding: 'utf8' });
const hasTemporal = node('--eval', 'Temporal.Now.instant()').status === 0;

const now = 'Temporal.Now.instant().epochMilliseconds';

const design = (value: string, limit: string) => `
  import { defineDesign, job, service } from 'counterpoint/designs';
  export const system = defineDesign({
    name: 'gate',
    services: { gate: service({ state: { at: 0 }, operations: { enter(state) { state.at = ${value}; } } }) },
    processes: ({ gate }) => ({ visit: job(function* () { yield* gate.enter(); }) }),
    properties: ({ invariant }) => [invariant('in time', ({ gate }) => gate.at === 0 || gate.at < ${limit})],
  });`;

const machine = `
  import { createMachine } from 'xstate';
  const isPinned = () => ${now} === Date.now();
  export const order = createMachine({ id: 'order', initial: 'open', states: {
    open: { on: { GO: [{ guard: isPinned, target: 'done' }] } }, done: { type: 'final' } } });`;

test.runIf(hasTemporal).each([
  ['operation', 'check', 2, design(`Math.sign(${now})`, '2')],
  ['property', 'check', 2, design('1', now)],
  [
    'function',
    'workflow',
    1,
    `export async function order(s) { await s.ship(); return ${now} > 0; }`,
  ],
  ['machine', 'workflow', 0, machine],
])('Temporal.Now in the %s: %s names it, and exits with %i', (name, command, code, source) => {
  const { status, stdout, stderr } = node(
    'bin/counterpoint.mjs',
    command,
    folder.file(`${name}.mjs`, source),
  );
  expect(stdout + stderr).toContain('Temporal.Now');
  expect(status).toBe(code);
});
