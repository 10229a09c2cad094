/** The proofs and planted bugs of primary-backup that take longest. */
import { describe, expect, it, test } from 'vitest';
import { type AnySystem, check } from '../../src/index.ts';
import { primaryBackupOverSet } from '../../src/protocols/index.ts';
import { checkOptionsOf, expectFound } from '../bugs/primary-backup.ts';
import { bugs } from '../bugs/primary-backup-bugs.ts';

const overSet = primaryBackupOverSet as AnySystem;

describe('the checker finds every planted bug of primary-backup', () => {
  it.each(bugs.filter(({ isSlow }) => isSlow))('$name: $mutation', (bug) => {
    const { distinct } = expectFound(bug);
    console.log(bug.name, distinct);
  });
});

describe('the correct protocol passes', () => {
  const singleClientBugs = bugs.filter(({ parameters }) => parameters.clients === 1);
  const configs = new Map(
    singleClientBugs.map((bug) => [JSON.stringify(checkOptionsOf(bug)), checkOptionsOf(bug)]),
  );
  it.each([...configs])('%s', (_, config) => {
    const { verdict, complete, distinct } = check(overSet, { ...config, maxStates: 10_000_000 });
    console.log(distinct);
    expect([verdict, complete]).toEqual(['holds', true]);
  });
});

test('from the start, with a crash: s1 alone, then with a backup, which then takes over', () => {
  const { verdict, complete, distinct } = check(overSet, {
    parameters: { servers: 2, clients: 1, operations: 1, views: 3, patience: 1 },
    scope: { crashes: 1 },
  });
  console.log(distinct);
  expect([verdict, complete]).toEqual(['holds', true]);
});
