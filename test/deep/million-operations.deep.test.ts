/** A million operations of an open loop need little memory. */
import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';

test('memory stays below 200 MB, and every operation gets a response', { timeout: 900_000 }, () => {
  // The enlarged young generation of a test worker would take most of that, so the run has a process with Node's defaults.
  const script = fileURLToPath(new URL('million-operations.ts', import.meta.url));
  const result = JSON.parse(
    execFileSync(process.execPath, ['--import', 'tsx', script], { encoding: 'utf8' }),
  );
  expect(result).toMatchObject({ arrived: 1e6, returned: 1e6, attempts: 1e6 });
  expect(result.addedBytes).toBeLessThan(200e6);
});
