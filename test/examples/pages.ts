// Helpers for the tests of documentation pages: extracting code blocks, and running programs as a reader would.
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect } from 'vitest';

export const root = fileURLToPath(new URL('../..', import.meta.url));

/** The code blocks of a page that have this tag after their language. */
export function blocksOf(page: string, name: string): readonly string[] {
  const blocks = readFileSync(join(root, page), 'utf8').matchAll(
    /^```\w+ (\S+)\n([\s\S]*?)^```$/gm,
  );
  return [...blocks].filter((match) => match[1] === name).map((match) => match[2] ?? '');
}

/** Checks that a page has one code block with the name of this example, and that the example contains it. */
export function expectExcerpt(page: string, example: string): void {
  const unindented = (text: string) => text.replace(/^ +/gm, '');
  const blocks = blocksOf(page, basename(example)).map(unindented);
  expect(blocks).toEqual([expect.stringMatching(/\S/)]);
  expect(unindented(readFileSync(join(root, example), 'utf8'))).toContain(blocks[0]);
}

/** The command lines that a page shows in indented blocks. */
export function commandsOf(page: string): readonly string[] {
  const text = readFileSync(join(root, page), 'utf8');
  return [...text.matchAll(/^ {4}npx counterpoint (.*)$/gm)].map(([, line = '']) => line);
}

export interface ProcessResult {
  readonly code: number;
  readonly printed: string;
}

/** Starts a program with tsx. The library comes first, since it takes three times as long to load through tsx. */
export function nodeOptionsFor(program: string): readonly string[] {
  const source = readFileSync(join(root, program), 'utf8');
  const library = source.match(/(?<= from ')counterpoint(\/[\w-]+)?(?=')/g) ?? [];
  return [...library, 'tsx'].flatMap((module) => ['--import', module]);
}

/** Runs a program of the repository with these arguments, or the `counterpoint` command if `program` is absent. */
export async function runProgram(
  argv: readonly string[],
  program?: string,
): Promise<ProcessResult> {
  const nodeArguments =
    program === undefined
      ? ['bin/counterpoint.mjs', ...argv]
      : [...nodeOptionsFor(program), program, ...argv];
  return new Promise((resolve) => {
    execFile(process.execPath, nodeArguments, { cwd: root }, (error, stdout, stderr) => {
      // A process that a signal ended, or that did not start, has no exit code.
      const code = error === null ? 0 : typeof error.code === 'number' ? error.code : -1;
      resolve({ code, printed: code === 0 || code === 1 ? stdout : stdout + stderr });
    });
  });
}

/** A git-ignored folder in the repository, so that files in it can import `counterpoint` by name. */
export function createUserFolder() {
  mkdirSync(join(root, 'report'), { recursive: true });
  const folder = mkdtempSync(join(root, 'report', 'reader-'));
  return {
    path: folder,
    /** Writes a file and returns its path relative to the repository root. */
    file(name: string, text: string): string {
      const path = join(folder, name);
      writeFileSync(path, text);
      return relative(root, path);
    },
    remove: () => rmSync(folder, { recursive: true, force: true }),
  };
}
