/**
 * Runs the tests of the command after the other files of their project. They register tsx for the rest of their
 * process, which triples the cost of every later import.
 */
import { readFileSync } from 'node:fs';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

export class LoaderLast extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    const late = new Set(
      sorted.filter(({ moduleId }) => readFileSync(moduleId, 'utf8').includes("/terminal.ts'")),
    );
    const projects = [...new Set(sorted.map(({ project }) => project))];
    const rank = (file: TestSpecification): number =>
      2 * projects.indexOf(file.project) + Number(late.has(file));
    return sorted.toSorted((a, b) => rank(a) - rank(b));
  }
}
