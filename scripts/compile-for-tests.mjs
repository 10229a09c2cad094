// Vitest's global setup: updates dist/ before a run, and before each further run in watch mode.

import { compileSources } from './compile-sources.mjs';

export async function setup(project) {
  await compileSources();
  project.onTestsRerun(() => compileSources());
}
