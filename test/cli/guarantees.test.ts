/** `check` with lists of values: each cell of the table says what a check of that cell alone says. */
import { afterAll, describe, expect, test } from 'vitest';
import { namedSystem } from '../../src/cli/arguments/system-argument.ts';
import { verify } from '../../src/index.ts';
import { deepSampled, full } from '../sizes.ts';
import { reviewDesigns } from './review-designs.ts';
import { counterpoint, folderWith, modules, root, splitArguments } from './terminal.ts';

const folder = folderWith({ ...reviewDesigns, 'counter.mjs': modules.counter });
afterAll(() => folder.remove());

const check = (line: string, io = {}) =>
  counterpoint(['check', ...splitArguments(line)], { cwd: folder.path, ...io });

interface Cell {
  readonly name: string;
  readonly verdict: string;
  readonly scope: { readonly crashes: number };
  readonly calls?: { readonly timeouts: number; readonly durations?: object };
  readonly notes: readonly string[];
  readonly implied: boolean;
  readonly command: string;
  readonly trace?: string;
}

interface Table {
  readonly verdict: string;
  readonly variants: readonly {
    readonly parameters: Readonly<Record<string, string>>;
    readonly verdict: string;
    readonly columns: readonly { requested: boolean; skipped: string[]; properties: Cell[] }[];
  }[];
}

async function tableOf(line: string, io = {}) {
  const { code, out, err } = await check(`${line} --json`, io);
  expect(err).toBe('');
  const table = JSON.parse(out) as Table;
  const cells = (variant: number, name: string) =>
    table.variants[variant]?.columns.map((one) =>
      one.properties.find((cell) => cell.name === name),
    );
  const row = (variant: number, name: string) =>
    cells(variant, name)
      ?.map((cell) => cell?.verdict ?? 'skipped')
      .join(' ');
  return { code, ...table, cells, row };
}

describe('the table of guarantees', () => {
  test('says which fault a violation needs, and exits with the worst verdict', async () => {
    const { code, out } = await check('payment.mjs --set fix=none,key');
    expect(code).toBe(1);
    expect(out).toMatch(/ crashes <= 0 +crashes <= 1 +crashes <= 0 +crashes <= 1\n/);
    expect(out).toMatch(/ timeouts <= 0 +timeouts <= 0 +timeouts <= 1 +timeouts <= 1\n/);
    expect(out).toMatch(
      /charged once\n {2}fix=none +holds +violated +holds +violated\n {2}fix=key +holds +holds +holds +holds\n/,
    );
    expect(out).toContain('Violated: "charged once" with fix=none, crashes <= 1, timeouts <= 0');
    expect(out).toContain('Verdict  violated with fix=none; holds with fix=key');
    expect(out).toContain('Note: bank.audit is never called');
  });

  full.test.each(
    deepSampled(
      [
        ['payment.mjs', 'fix=none,key strict=true', 32],
        [`${root}docs/examples/designs/trip.ts`, 'remembersRefunds=true,false orders=1', 32],
      ] as const,
      2,
    ),
  )('of %s agrees with a check of each cell alone', async (file, set, count) => {
    const { variants } = await tableOf(`${file} --set ${set}`);
    const { system } = await namedSystem(file, folder.path);
    const fixed = Object.fromEntries(set.split(' ').map((pair) => pair.split('=')));
    const verdicts = variants.flatMap(({ parameters, columns }) =>
      columns.flatMap(({ properties, requested }) =>
        properties.map(({ name, verdict, scope: { crashes }, calls }) => {
          const alone = verify(system, {
            parameters: { ...fixed, ...parameters },
            scope: { crashes, timeouts: calls?.timeouts },
            properties: [name],
            randomWalks: false,
          }).verdict;
          return [verdict === 'out-of-reach' && !requested ? 'violated' : verdict, alone];
        }),
      ),
    );
    expect(verdicts).toHaveLength(count);
    expect(verdicts.map(([shown]) => shown)).toEqual(verdicts.map(([, alone]) => alone));
  });

  full.test('counts a goal only within the bounds that were asked for', async () => {
    const { code, row } = await tableOf(
      'payment.mjs --set fix=key strict=false,true --skip "no doubt"',
    );
    expect(row(0, 'support is called')).toBe('out-of-reach out-of-reach holds holds');
    expect(row(0, 'no doubt')).toBe('skipped skipped skipped skipped');
    expect(code).toBe(0);
    const listed = await tableOf('payment.mjs --set fix=key --scope timeouts=0,1');
    expect([listed.code, listed.row(0, 'support is called')]).toEqual([1, 'violated holds']);
  });

  full.test('has commands and run files that repeat its violations', async () => {
    const { cells } = await tableOf('payment.mjs --set fix=none,key strict=true --trace run.jsonl');
    const violations = [cells(0, 'charged once')?.[1], cells(1, 'no doubt')?.[2]] as Cell[];
    expect(violations.map(({ trace }) => trace)).toEqual(['run.jsonl', 'run-3.jsonl']);
    for (const { name, command, trace = '' } of violations)
      for (const line of [command.replace('counterpoint ', ''), `replay ${trace}`]) {
        const { code, out } = await counterpoint(splitArguments(line), { cwd: folder.path });
        expect([code, out.includes(`FAIL  ${name}`)]).toEqual([1, true]);
      }
  });

  full.test('has a row for a stuck execution, which --safety-only does not check', async () => {
    const { code, row } = await tableOf('lock.mjs --set frees=true,false');
    expect([code, row(0, 'stuck'), row(1, 'stuck')]).toEqual([
      1,
      'holds holds',
      'violated violated',
    ]);
    const safety = await tableOf('lock.mjs --set frees=true,false --safety-only');
    expect([safety.code, safety.row(1, 'stuck')]).toEqual([0, 'skipped skipped']);
  });

  full.test('calls a goal that is lost without any fault violated', async () => {
    const { row } = await tableOf('trap.mjs --set frees=false,true');
    expect(row(0, 'it is free')).toBe('violated violated');
    expect(row(1, 'it is free')).toBe('holds holds');
  });

  full.test('claims nothing beyond a budget or a constraint', async () => {
    const { code, row, cells } = await tableOf(
      'counting.mjs --set most=2,9999 --max-states 500 --scope crashes=0 --no-stages',
    );
    expect([code, row(0, 'never negative'), row(1, 'never negative')]).toEqual([
      3,
      'holds holds',
      'unknown unknown',
    ]);
    for (const cell of cells(0, 'never negative') ?? [])
      expect(cell?.notes).toContain('nothing was checked beyond its constraint');
    expect(cells(0, 'a limit')?.[1]?.notes).toContain('untested: what it reads never changes');
    expect(cells(1, 'never negative')?.[1]?.notes[0]).toContain('budget was exhausted');
  });

  full.test('names a proof whose premise is never true', async () => {
    const { out } = await check('counting.mjs --set most=1,2 --scope crashes=0 timeouts=0');
    expect(out).toContain('Note: The precondition of "large counts are even" is never true.');
  });

  full.test('is unknown from Ctrl-C on', async () => {
    const onInterrupt = (stop: () => void) => {
      stop();
      return () => {};
    };
    const { code, variants } = await tableOf('counting.mjs --set most=9998,9999', { onInterrupt });
    const cells = variants.flatMap(({ columns }) => columns.flatMap((one) => one.properties));
    expect([code, variants.map(({ verdict }) => verdict)]).toEqual([3, ['unknown', 'unknown']]);
    for (const { notes } of cells) expect(notes[0]).toContain('it was interrupted');
  });

  full.test('names the declared durations where they apply, and no others', async () => {
    const { out } = await check('payment.mjs --set fix=key --scope callsWithinMs=any,50');
    expect(out).toMatch(/calls can take any time +calls take at most 50 ms\n/);
    expect(out).not.toMatch(/partitions|copies|call level/);
    expect(out.replace(/\s+/g, ' ')).toContain(
      'with callsWithinMs=50: a request that takes effect more than 50 ms late',
    );
  });

  full.test('has one column for a system that is no design', async () => {
    const { code, row } = await tableOf('counter.mjs --set limit=2,3');
    expect([code, row(0, 'at most two'), row(1, 'at most two')]).toEqual([1, 'holds', 'violated']);
  });
});

describe('a list of values', () => {
  test('that is valid as one value is one', async () => {
    const { out, err } = await check(
      'payment.mjs --set note=a,b --scope crashes=0 timeouts=0 --json',
    );
    expect(JSON.parse(out).parameters.note).toBe('a,b');
    expect(err).toContain('note=a,b is valid as one value');
    const votes = await check(
      'three-phase-commit/quorum --set participants=2 weights=2,1 --max-states 5 --no-stages --json',
    );
    expect([JSON.parse(votes.out).parameters.weights, votes.err]).toEqual(['2,1', '']);
  });

  test.each([
    ['--set fix=none,lock', 'is "lock"; it must be one of none, key'],
    ['--set fix=none,', 'is ""; it must be one of none, key'],
    ['--set fix=key,key', 'lists "key" twice'],
    ['--set fiks=none,key', 'has no parameter "fiks"'],
    ['--scope callsWithinMs=1,000', 'thousands separator'],
    ['--scope callsWithinMs=1,500', '1500 for one number, or 500,1 for two'],
    ['--scope crashes=x,1', `with crashes=x: the scope's crashes is "x"`],
    ['--scope crashes=0,1,2,3,4,5,6,7,8 timeouts=0,1,2,3,4,5,6,7', '72 combinations'],
    ['--set fix=none,key --save check.search', '--save belongs to a single check'],
  ])('is rejected in %s', async (options, message) => {
    const { code, out, err } = await check(`payment.mjs ${options}`);
    expect([code, out]).toEqual([2, '']);
    expect(err).toContain(message);
  });
});
