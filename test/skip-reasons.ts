/** A Vitest reporter that names, in one line, the tools and data sets for which tests were skipped. */
import { randomUUID } from 'node:crypto';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Reporter } from 'vitest/node';

/** The workers append what is missing to this file; see prerequisites.ts. */
export const missingFile = join(tmpdir(), `counterpoint-missing-${randomUUID()}`);

export const skipReasons: Reporter = {
  onTestRunEnd(modules) {
    if (!existsSync(missingFile)) return;
    const missing = [...new Set(readFileSync(missingFile, 'utf8').trim().split('\n'))].sort();
    rmSync(missingFile);
    // A test that this size leaves out can have asked for a tool too.
    if (modules.every(({ children }) => children.allTests('skipped').next().done)) return;
    console.log(`The skipped tests need ${missing.join(', ')}; see CONTRIBUTING.md.`);
  },
};
