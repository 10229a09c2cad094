/** The `explore` command: what it serves, and how it handles usage errors. */

import { readFileSync } from 'node:fs';
import { get } from 'node:http';
import { afterAll, describe, expect, test } from 'vitest';
import { counterpoint, folderWith, modules, splitArguments } from '../cli/terminal.ts';
import { commandsOf } from '../examples/pages.ts';

const folder = folderWith({
  'good.ts': modules.good,
  'counter.ts': modules.counter,
  'no.txt': 'no',
});
afterAll(() => folder.remove());

/** Starts the command, inspects what it serves, and sends Ctrl-C. */
async function serveAndInspect(line: string) {
  let interrupt = (): void => {};
  let resolveOutput = (_: string): void => {};
  const out = new Promise<string>((resolve) => {
    resolveOutput = resolve;
  });
  const ended = counterpoint(['explore', ...splitArguments(line)], {
    cwd: folder.path,
    out: resolveOutput,
    onInterrupt: (stop) => {
      interrupt = stop;
      return () => {};
    },
  });
  const early = await Promise.race([out, ended.then(({ err }) => Promise.reject(new Error(err)))]);
  const url = /http:\S+/.exec(early)?.[0] ?? '';
  const state = await fetchText(`${url}state`);
  const saved = await fetchText(`${url}run.jsonl`);
  interrupt();
  return { early, url, state: JSON.parse(state), saved, code: (await ended).code };
}

function fetchText(url: string): Promise<string> {
  return new Promise((resolve, reject) => {
    get(url, (response) => {
      let text = '';
      response.on('data', (chunk: Buffer) => {
        text += chunk.toString();
      });
      response.on('end', () => resolve(text));
    }).on('error', reject);
  });
}

test('the command of the manual that disables a rule finds the violation of Figure 8', async () => {
  const line = commandsOf('docs/explorer.md').find((command) => command.includes('disable=')) ?? '';
  const { code, out } = await counterpoint(line.split(' '));
  expect([code, out]).toEqual([1, expect.stringContaining('leader completeness')]);
});

describe('explore', () => {
  test('prints the URL, serves the system until Ctrl-C, and exits 0', async () => {
    const { early, url, state, saved, code } = await serveAndInspect(
      'two-phase-commit --set participants=2 --timing synchronous --scope crashes=2',
    );
    expect(early).toMatch(/^two-phase-commit is at http:\/\/127\.0\.0\.1:\d+\/\n$/);
    expect(state).toMatchObject({
      settings: { timing: 'synchronous', limited: true },
    });
    expect(JSON.parse(saved.split('\n')[0] ?? '').parameters).toEqual({
      participants: 2,
      votes: 'any',
      cooperative: false,
      readers: 0,
    });
    expect(code).toBe(0);
    await expect(fetchText(`${url}state`)).rejects.toThrow();
  });

  test("begins with a run file, also of a user's module", async () => {
    const line = 'run good.ts --seed 1 --trace run.jsonl';
    expect((await counterpoint(splitArguments(line), { cwd: folder.path })).code).toBe(0);
    const { state } = await serveAndInspect('run.jsonl');
    expect(state).toMatchObject({ system: 'two-phase-commit/mine', origin: { kind: 'run' } });
    const lines = readFileSync(folder.file('run.jsonl'), 'utf8').trim().split('\n');
    expect(state.last).toBe(lines.length - 2);
  });

  test('saves a file that `replay` reads and describes correctly', async () => {
    const { saved } = await serveAndInspect('good.ts');
    folder.write('saved.jsonl', saved);
    const { code, out } = await counterpoint(['replay', 'saved.jsonl'], { cwd: folder.path });
    expect(code).toBe(0);
    expect(out.replace(/\s+/g, ' ')).toContain('a path chosen by hand in the explorer');
    expect(out).not.toContain('warning');
  });

  test.each([
    ['two-phase-comit', /^unknown system "two-phase-comit"; did you mean "two-phase-commit"\?$/],
    ['counter.ts', /is a transition system, which has no decisions.*use `check`$/],
    ['no.txt', /^no\.txt is not a run file/],
    ['none.jsonl', /^none\.jsonl cannot be read: there is no such file or folder$/],
    ['two-phase-commit --port x', /^--port is "x"; it must be a whole number from 0/],
    ['two-phase-commit --port 70000', /^--port is "70000"/],
    ['two-phase-commit --timing slow', /^--timing is "slow"; it must be asynchronous/],
    ['two-phase-commit --scope crash=1', /^a scope has no bound "crash"/],
    ['two-phase-commit --set n=1', /has no parameter "n"/],
    ['run.jsonl --set participants=1', /^--set applies only to a SYSTEM; run\.jsonl is a run file/],
  ])('%s gives a one-line error, exit 2', async (line, message) => {
    const { code, out, err } = await counterpoint(['explore', ...splitArguments(line)], {
      cwd: folder.path,
    });
    expect({ code, out }).toEqual({ code: 2, out: '' });
    expect(err.trimEnd()).toMatch(message);
    expect(err.trimEnd()).not.toContain('\n');
  });
});
