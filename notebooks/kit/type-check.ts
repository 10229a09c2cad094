/** Type-checks the cells of the lessons. Each lesson is one module with the line numbers of its Markdown file. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { moduleOf } from './cells.ts';
import { root } from './course.ts';

const lessons = join(root, 'notebooks');

const textOf = (name: string): string => readFileSync(join(lessons, `${name}.md`), 'utf8');

/** The compiler's errors, with the lines of the Markdown files; empty if there are none. */
export function checkLessons(names: readonly string[], markdownOf = textOf): string {
  const folder = join(lessons, '.cells');
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  for (const name of names) {
    // The cells' imports are relative to the lesson, which is one folder up.
    const text = moduleOf(markdownOf(name)).replace(/'(\.\/page|\.\.\/docs)\//g, "'../$1/");
    writeFileSync(join(folder, `${name}.ts`), text);
  }
  const compiler = createRequire(import.meta.url).resolve('typescript/bin/tsc');
  try {
    execFileSync(process.execPath, [compiler, '-p', join(lessons, 'tsconfig.json')], {
      stdio: 'pipe',
      encoding: 'utf8',
    });
    return '';
  } catch (error) {
    const { stdout } = error as { readonly stdout?: string };
    if (stdout === undefined || stdout === '') throw error;
    return stdout.replace(/\S*\.cells\/([\w-]+)\.ts/g, 'notebooks/$1.md').trim();
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
