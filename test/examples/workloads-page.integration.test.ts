// docs/workloads.md: its workloads are valid input files, and its commands run.
import { run } from 'counterpoint';
import { readWorkload } from 'counterpoint/files';
import { serviceSystem } from 'counterpoint/patterns';
import { afterAll, describe, expect, test } from 'vitest';
import { counterpoint, splitArguments } from '../cli/terminal.ts';
import { blocksOf, commandsOf, createUserFolder, root } from './pages.ts';

const page = 'docs/workloads.md';
const folder = createUserFolder();
afterAll(() => folder.remove());

const names = ['workload.json', 'mix.json', 'operations.json', 'two-calls.json'];
const files = new Map(
  names.map((name) => {
    const [quoted] = blocksOf(page, name);
    return [name, quoted ? folder.file(name, quoted) : `docs/examples/workloads/${name}`] as const;
  }),
);

test.each(names)(
  '%s is a workload file, and all its operations complete in a run',
  async (name) => {
    const workloadOptions = await readWorkload(files.get(name) ?? '', { cwd: root });
    const { verdict, outcome, metrics } = run(serviceSystem, {
      seed: 1,
      ...workloadOptions,
      horizonMs: 100_000,
    });
    expect({ verdict, outcome }).toEqual({ verdict: 'holds', outcome: 'recovered' });
    expect(metrics.operations.arrived).toBeGreaterThanOrEqual(2);
  },
);

describe('the commands of the page', () => {
  const commands = commandsOf(page);

  test('are not empty', () => expect(commands.length).toBe(4));

  test.each(commands)('%s', async (line) => {
    let commandLine = line;
    for (const [name, file] of files) commandLine = commandLine.replace(` ${name}`, ` ${file}`);
    const { code, err } = await counterpoint(splitArguments(commandLine), { cwd: root });
    expect({ code, err }).toMatchObject({ code: 0 });
  });
});
