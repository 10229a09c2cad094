/** The figures that `run` prints, and those that it leaves out. */
import { afterAll, expect, test } from 'vitest';
import { counterpoint, folderWith, modules, splitArguments } from './terminal.ts';

const folder = folderWith({
  'broken.ts': modules.broken,
  'load.json': JSON.stringify([
    { loop: 'open', arrivals: { kind: 'constant', everyMs: 100 }, fromMs: 1000, untilMs: 3099 },
  ]),
});
afterAll(() => folder.remove());

const printed = async (line: string): Promise<string> =>
  (await counterpoint(splitArguments(`run ${line}`), { cwd: folder.path, width: 80 })).out;

test('aborts stand beside the availability', async () => {
  const line = 'two-phase-commit --crash p1@before:1:VOTE --for 500';
  expect(await printed(line)).toMatch(/1 aborted \(100 %\).*including\s+aborts/s);
  expect(await printed(`${line} --runs 4`)).toMatch(
    /0 of 4 succeeded, 4 aborted \(100 %\)\navailability +100 % .*including aborts/,
  );
});

test('a fixed list of operations has its rates only in JSON', async () => {
  const line = 'raft --runs 2 --horizon 1000';
  const text = await printed(`${line} --verbose`);
  expect(text).toContain('availability.everyClient');
  expect(text).not.toMatch(/goodput|throughput|outage/i);
  expect(JSON.parse(await printed(`${line} --json`)).figures).toMatchObject({
    goodputPerSecond: { n: 2 },
    'operations.throughputPerSecond': { n: 2 },
  });
});

test.each(['', '--runs 2'])('ten requests a second are a goodput of ten: %s', async (runs) => {
  expect(await printed(`service --workload load.json ${runs}`)).toMatch(/^goodput +10(\.0\d)? /m);
});

test('unanswered requests are counted, and leave no share of time', async () => {
  const text = await printed(
    'two-phase-commit --crash coordinator@before:1:PREPARE --runs 3 --verbose',
  );
  expect(text).toContain('3 unanswered (100 %)');
  expect(text).not.toMatch(/everyClient|someClient/);
});

test('figures say that a violation cut their runs short', async () => {
  expect(await printed('broken.ts')).toMatch(/stopped at the violation.*\nmessages/);
  expect(await printed('broken.ts --runs 3')).toMatch(/3 runs stopped at a violation.*\nrequests/);
  expect(await printed('two-phase-commit --runs 3')).not.toContain('stopped');
});

test('the summary of runs with load and ten faults fits 24 lines', async () => {
  const text = await printed('central-orchestrator --scenario crashes --runs 1');
  expect(text).toMatch(/^latency.*^outage.*^goodput.*^cost.*Verdict/ms);
  expect(text.trimEnd().split('\n').length).toBeLessThanOrEqual(24);
});

test('a sweep with added faults does not repeat that its scenario has none', async () => {
  const line =
    'compare two-phase-commit --set participants=2,3 --faults delay --objective availability>=1% --runs 5 --workers 1 --out sweep';
  const { out } = await counterpoint(splitArguments(line), { cwd: folder.path, width: 200 });
  expect(out).toMatch(/with the faults delay\.\n/);
  expect(out).toMatch(/of the\s+requests\s+abort/);
});
