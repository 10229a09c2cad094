/**
 * Starts the longest files of each project first, so that no core idles at the end. The files of a project stay
 * together, since they can share a process. Those of the command follow the others: they register tsx for the rest of
 * their process, which triples the cost of every later import.
 */
import { readFileSync } from 'node:fs';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { keyOf, storedSeconds } from './slowest-files.ts';

export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    const late = new Set(
      sorted.filter(
        ({ moduleId, project }) =>
          !project.config.isolate && readFileSync(moduleId, 'utf8').includes("/terminal.ts'"),
      ),
    );
    // The shared project has the most short files, so it comes last.
    const projects = [...new Set(sorted.map(({ project }) => project))].sort(
      (a, b) => Number(b.config.isolate) - Number(a.config.isolate),
    );
    const rank = (file: TestSpecification): number =>
      2 * projects.indexOf(file.project) + Number(late.has(file));
    const stored = storedSeconds();
    const seconds = ({ moduleId }: TestSpecification): number => stored[keyOf(moduleId)] ?? 0;
    return sorted.toSorted((a, b) => rank(a) - rank(b) || seconds(b) - seconds(a));
  }
}
