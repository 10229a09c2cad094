// `alerts`: rules of a Prometheus against a simulated incident.
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, describe, expect, test } from 'vitest';
import { hasPromtool } from '../monitoring/promtool.ts';
import { counterpoint, folderWith, words } from './terminal.ts';

const rules = `groups:
- name: shop
  rules:
  - alert: Down
    expr: up == 0
  - alert: Noisy
    expr: sum(requests_in_flight) >= 0
    for: 2s
  - alert: Elsewhere
    expr: http_requests_total > 0
`;
const names = `groups:
- name: names
  rules:
  - record: http_requests_total
    expr: requests_total{code="ok"}
`;

const folder = folderWith({ 'rules.yml': rules, 'names.yml': names, 'quiet.yml': names });
afterAll(() => folder.remove());

// The short incident of the built-in shop: two replicas are down from 1.5 to 3 s.
const short = '--incident incidents --scenario dependency-down --scrape 1s --runs 2';
const alerts = (line: string) => counterpoint(['alerts', ...words(line)], { cwd: folder.path });

test('says when each alert fires, how late, and how often for nothing', async () => {
  const { code, out } = await alerts(`rules.yml ${short}`);
  expect(code).toBe(0);
  expect(out).toContain('The incident begins after 1.5s and lasts 1.5s.');
  expect(out).toMatch(/Down +0s +2 of 2 +0.5s +0s +none/);
  // It fires from the beginning, so that it says nothing about the incident.
  expect(out).toMatch(/Noisy +2s +0 of 2 +4/);
  expect(out).toContain('These metrics do not exist here: http_requests_total.');
});

test('names the metric that is missing, and not one that a rule of the file records from it', async () => {
  const recording = `groups:
- name: shop
  rules:
  - record: shop:errors
    expr: rate(http_errors_total[1m])
  - alert: Errors
    expr: shop:errors > 1
`;
  writeFileSync(folder.file('recording.yml'), recording);
  const { out } = await alerts(`recording.yml ${short}`);
  expect(out).toMatch(/These metrics do not exist here: http_errors_total\./);
});

test('tells an alert that never fired from one that was late or fired anyway', async () => {
  const late = `groups:
- name: shop
  rules:
  - alert: Late
    expr: sum(max_over_time((up == bool 0)[8s:1s])) > 0
    for: 2s
  - alert: Never
    expr: up > 5
  - alert: Patient
    expr: up == 0
    for: 1m
  - alert: Noisy
    expr: sum(requests_in_flight) >= 0
`;
  folder.write('late.yml', late);
  const { out } = await alerts(`late.yml ${short}`);
  // The incident is over 1.5 s after its start.
  expect(out).toMatch(/Late +2s +2 of 2 +2.5s/);
  expect(out).toContain('\nLate fired only after the end of the incident.\n');
  expect(out).toContain('\nNever never fired: the condition never held in the first run.\n');
  // The incident lasts 1.5 s, and the monitor looks each second.
  expect(out.replaceAll(/\s+/g, ' ')).toMatch(
    /Patient never fired: in the first run the condition held for [12]s at most, and `for` is 1m\./,
  );
  expect(out).toContain('\nNoisy fired, but not because of the incident');
});

test('after each run, keeps what Ctrl-C would print', async () => {
  const kept: string[] = [];
  const soFar = (text: string): void => {
    kept.push(text);
  };
  const argv = words(`alerts rules.yml ${short} --act Down=failover`);
  await counterpoint(argv, { cwd: folder.path, soFar });
  expect(kept[0]).toMatch(/Down +0s +1 of 1 [\s\S]*Stopped after 1 of 2 runs\./);
  expect(kept[1]).toMatch(/Down +0s +2 of 2 [\s\S]*what\s+acting\s+changes\s+is\s+unknown/);
  await counterpoint([...argv, '--json'], { cwd: folder.path, soFar });
  expect(JSON.parse(kept[2] ?? '')).toMatchObject({
    complete: false,
    alerts: [{ runs: 1 }, {}, {}],
  });
});

test('a recording rule gives a metric the name that the rules know', async () => {
  const { out } = await alerts(`names.yml rules.yml ${short} --json`);
  const { alerts: found } = JSON.parse(out) as {
    readonly alerts: readonly { readonly alert: string; readonly falseAlarms: number }[];
  };
  expect(found.find(({ alert }) => alert === 'Elsewhere')?.falseAlarms).toBeGreaterThan(0);
});

test.runIf(hasPromtool)(
  'promtool sees the same alerts, and Prometheus loads the series',
  async () => {
    const { out } = await alerts(
      `rules.yml names.yml ${short} --confirm promtool --series series.txt`,
    );
    expect(out).toMatch(/promtool \S+ sees the same alerts at all 11 times/);
    const text = readFileSync(folder.file('series.txt'), 'utf8');
    expect(text).toMatch(/^# TYPE ALERTS gauge\n/);
    const loaded = spawnSync('promtool', [
      ...[
        'tsdb',
        'create-blocks-from',
        'openmetrics',
        folder.file('series.txt'),
        folder.file('data'),
      ],
    ]);
    expect(loaded.status).toBe(0);
  },
);

test.each([
  ['csv', /^metric,[^\n]*\bcode,instance,[^\n]*,time_ms,value\n/],
  ['jsonl', /^\{"labels":\{.*"__name__":"up"/],
])('the series are written as %s', async (format, begins) => {
  await alerts(`rules.yml ${short} --series out.${format} --detect sum(up)`);
  expect(readFileSync(folder.file(`out.${format}`), 'utf8')).toMatch(begins);
});

test('the page has a bar for each alert and loads nothing', async () => {
  await alerts(`rules.yml ${short} --out page.html`);
  const html = readFileSync(folder.file('page.html'), 'utf8');
  expect(html).toContain("default-src 'none'");
  expect(html).toContain('The first alert, Down, fires');
  expect(html.match(/<rect/g)?.length).toBeGreaterThan(2);
  // Times are parts of the width, so that a telephone shows the whole incident without scrolling.
  expect(html).toContain('<figure><svg width="100%"');
  for (const [, at = ''] of html.matchAll(/<rect x="([^"]+)"/g)) expect(at).toMatch(/^[\d.]+%$/);
});

test('a monitor that acts is compared with one that only watches, on the same seeds', async () => {
  const line = `rules.yml ${short} --act Down=failover --out acting.html`;
  const { code, out } = await alerts(line);
  expect(code).toBe(0);
  expect(out).toContain('--act Down=failover');
  expect(out).toContain('a monitor that acts: Down=failover, once in each run.');
  const [, without = '', acting = ''] =
    /that failed +(\d+) ± \d+ +(\d+) ± \d+ +−\d+/.exec(out) ?? [];
  expect(Number(acting)).toBeLessThan(Number(without));
  const html = readFileSync(folder.file('acting.html'), 'utf8');
  for (const part of ['Who is told, and when', 'What acting changes', 'failover (Down)'])
    expect(html).toContain(part);
});

test('a watched run is the same as an unwatched one', async () => {
  const { Scraper, SeriesStore } = await import('../../src/monitoring/index.ts');
  const { run } = await import('../../src/index.ts');
  const { incidentSystem } = await import('../../src/patterns/incidents/system.ts');
  const options = { seed: 1, scenario: 'replica-bad' } as const;
  const store = new SeriesStore();
  const listener = new Scraper(['shop', 'payments1', 'payments2'], store, { everyMs: 100 });
  const watched = run(incidentSystem, { ...options, listener });
  expect(watched.digest).toBe(run(incidentSystem, options).digest);
  const { returned, errors } = watched.metrics.operations;
  listener.scrapeUntil(watched.virtualMs * 1000 + 200_000);
  const total = store
    .all()
    .filter(({ labels }) => labels.__name__ === 'requests_total')
    .reduce((sum, { values }) => sum + (values.at(-1) ?? 0), 0);
  expect(total).toBe(returned + errors);
});

describe('a mistake is told in one sentence', () => {
  test.each([
    [
      'rules.yml --incident dependency-dwn',
      /there is no incident "dependency-dwn"; did you mean "dependency-down"/,
    ],
    ['quiet.yml', /quiet.yml has no alert; a rule with `alert:` is one/],
    ['rules.yml --scrape often', /--scrape is "often"; it must be a duration such as 30s/],
    ['rules.yml --confirm spin', /--confirm is "spin"; for alerts it must be promtool/],
    ['missing.yml', /missing.yml/],
    ['rules.yml --act Dwn=failover', /have no alert Dwn; did you mean "Down"/],
    ['rules.yml --act Down=fail-over', /no action "fail-over"; did you mean "failover"/],
    ['rules.yml --stay', /--stay belongs to --act/],
    [
      'rules.yml --act Down=failover --set policy=hedge',
      /the policy hedge chooses the replica itself/,
    ],
    [`rules.yml --incident incidents --scenario quiet`, /the scenario quiet has no faults/],
  ])('%s', async (line, reason) => {
    const { code, err } = await alerts(line.includes('--confirm') ? `${line} ${short}` : line);
    expect(err.trimEnd().split('\n').at(-1)).toMatch(reason);
    expect(code).toBe(2);
  });
});
