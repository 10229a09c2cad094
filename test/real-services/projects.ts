/** Small projects in temporary folders, whose function `main` runs in the simulator or in Node itself. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, expect } from 'vitest';
import { run } from '../../src/index.ts';
import { client, defineRealServices } from '../../src/real-services/index.ts';
import { folderWith } from '../cli/terminal.ts';
import { resultsOf } from './results.ts';

export type Files = Readonly<Record<string, string>>;

/** Returns a function that writes a project, which is removed after the tests of the file. */
export function projects() {
  const folders: ReturnType<typeof folderWith>[] = [];
  afterAll(() => {
    for (const folder of folders) folder.remove();
  });
  return (files: Files) => {
    const folder = folderWith({ 'package.json': '{}' });
    folders.push(folder);
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(folder.file(name)), { recursive: true });
      folder.write(name, text);
    }
    return { ...folder, url: (name: string) => pathToFileURL(folder.file(name)) };
  };
}

export function runMain(entry: string, input = '', seed = 1) {
  const nodes = { user: client(pathToFileURL(entry), { operations: [{ type: 'main', input }] }) };
  return run(defineRealServices({ name: 'project', nodes }), { seed, trace: true });
}

/** What `main` returns. A system's first run is executed twice, so state that outlives a start shows. */
export function simulate(entry: string, input = '', seed = 1): unknown[] {
  const result = runMain(entry, input, seed);
  expect(result.reason ?? '').not.toMatch(/nondeterministic|not simulated/);
  return resultsOf(result);
}

export function inNode(entry: string, input = ''): unknown {
  const code = `const { main } = await import(${JSON.stringify(pathToFileURL(entry))});
    console.log(JSON.stringify(await main(${JSON.stringify(input)})));`;
  writeFileSync(`${entry}.runner.mjs`, code);
  return JSON.parse(
    String(execFileSync(process.execPath, ['--no-warnings', `${entry}.runner.mjs`])),
  );
}
