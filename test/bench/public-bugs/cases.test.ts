/** CI does not run the benchmark, so this keeps its designs and their parameters valid. */
import { expect, test } from 'vitest';
import { instantiate } from '../../../src/index.ts';
import { fileOf, publicBugs } from './cases.ts';

test.each(publicBugs)('$name loads with its bug, and defaults to its fix', async (design) => {
  const { system } = await import(fileOf(design));
  expect(instantiate(system, design.bug).parameters).toMatchObject(design.bug);
  expect(instantiate(system).parameters).not.toMatchObject(design.bug);
});
