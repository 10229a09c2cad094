/** What makes a long check manageable: findings that are set aside, shards, and the estimate of the runs left. */

import { appendFileSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { type AnySystem, verify } from '../../../src/index.ts';
import { twoPhaseCommit } from '../../../src/protocols/index.ts';
import type { RealServicesSearch } from '../../../src/real-services/search/capability.ts';
import { maxDenseRuns } from '../../../src/real-services/search/dense-runs.ts';
import { counterpoint, root } from '../../cli/terminal.ts';
import { twoBugs } from '../programs/two-bugs.ts';
import { projects } from '../projects.ts';
import { explore } from './outcomes.ts';

const folder = projects()(twoBugs);
mkdirSync(folder.file('node_modules'));
symlinkSync(root, folder.file('node_modules/counterpoint'), 'junction');
const { system } = (await import(folder.url('system.mjs').href)) as { system: AnySystem };
const command = (line: string) => counterpoint(line.split(' '), { cwd: folder.path, width: 300 });

describe('a finding that is set aside', () => {
  test.each([
    [['start'], 'paid', 'GET /charge'],
    [['paid'], 'priced', 'start'],
    [['get /charge'], 'priced', 'start'],
    [['/refund'], 'paid', 'GET /charge'],
  ])('%j does not hide the violation of %s', (setAside, name, finding) => {
    const { properties, schedules } = explore(system, { setAside });
    expect([properties[0], schedules?.finding]).toMatchObject([
      { name, verdict: 'violated' },
      finding,
    ]);
  });

  test('must be a text, and belong to real services', () => {
    expect(() => verify(system, { setAside: [''] })).toThrow(/setAside is .* must be a list/);
    expect(() => verify(twoPhaseCommit, { setAside: ['start'] })).toThrow(
      /only a check of real services/,
    );
  });
});

test('the estimate of the runs left includes those that waiting jobs will add', () => {
  const settings = { pairs: 10, randomBatches: 0 };
  const search = (system.search as RealServicesSearch).divide(
    system,
    { setAside: ['start', 'paid'] },
    settings,
  );
  const totals: number[] = [];
  while (search.tasks[0] !== undefined) {
    search.add(search.execute(search.tasks[0]));
    totals.push(search.progress().runs + search.progress().runsLeft);
  }
  const { runs } = search.progress();
  expect(totals.at(-1)).toBe(runs);
  for (const total of totals.slice(runs / 4)) expect(Math.abs(total / runs - 1)).toBeLessThan(0.25);
});

describe('shards', () => {
  const check = 'check system.mjs --set-aside start paid';
  const resultOf = async (line: string) => ({
    ...JSON.parse((await command(`${line} --json`)).out),
    seconds: 0,
  });
  const outcomesIn = (...files: string[]) =>
    files
      .flatMap((file) => readFileSync(folder.file(file), 'utf8').match(/^\{"task".*\}$/gm) ?? [])
      .sort();

  test('have the outcomes of an undivided check, and only their merge holds', async () => {
    const whole = await resultOf(`${check} --parts whole`);
    expect(whole.verdict).toBe('holds');
    const done = {
      code: 0,
      out: expect.stringMatching(/unknown: shard .\/2 has found no violation/),
    };
    expect(await command(`${check} --parts parts --shard 1/2`)).toMatchObject(done);
    expect((await command(`${check} --parts parts --shard 2/2 --max-states 6`)).code).not.toBe(0);
    appendFileSync(folder.file('parts/check-2-of-2.jsonl'), '\n{"task":"cut o');
    expect((await command('merge parts')).out).toContain(
      'unknown: these shards are missing or unfinished: 2/2',
    );
    expect(await command(`${check} --parts parts --shard 2/2`)).toMatchObject(done);
    expect(await resultOf('merge parts')).toEqual(whole);
    const files = ['1-of-2', '2-of-2', 'rest'].map((name) => `parts/check-${name}.jsonl`);
    expect(outcomesIn(...files)).toEqual(outcomesIn('whole/check-rest.jsonl'));
    expect(outcomesIn('parts/check-rest.jsonl').length).toBeLessThanOrEqual(
      whole.schedules.stages[4].runs + maxDenseRuns,
    );
    expect((await command('merge parts')).out).toMatch(
      /holds, except in \d+ violating runs set aside.*"start": \d+ runs violated "priced"/s,
    );
  });

  test('pass a violation on to the merge, but nothing to another check', async () => {
    const violated = { code: 1, out: expect.stringContaining('search on with --set-aside') };
    expect(await command('check system.mjs --parts bug --shard 1/2')).toMatchObject(violated);
    expect(await command('merge bug')).toMatchObject(violated);
    expect((await command(`${check} --parts bug`)).err).toContain('holds parts of another check');
    expect((await command('check system.mjs --all-schedules --parts bug')).err).toContain(
      'holds parts of another check',
    );
    appendFileSync(folder.file('bank.mjs'), '\n');
    expect((await command('merge bug')).err).toContain('the file bank.mjs has changed');
  });

  test.each([
    ['check system.mjs --shard 1/2', 'needs --parts DIR'],
    ['check two-phase-commit --all-schedules', 'only a check of real services'],
    ['check two-phase-commit --parts x', 'is a model'],
  ])('%s is rejected', async (line, message) => {
    expect((await command(line)).err).toContain(message);
  });
});
