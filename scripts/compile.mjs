// Updates dist/, and prints the first errors if a source cannot be compiled.

import { compileSources } from './compile-sources.mjs';

try {
  await compileSources();
} catch (error) {
  console.error(error.message);
  process.exitCode = 1;
}
