/** The front page: its sentences follow the data, and it is whole without a network. */
import { beforeAll, describe, expect, it } from 'vitest';
import type { Estimate } from '../../src/statistics/estimate.ts';
import { crashFinding, protocolFinding } from '../../src/studies/front/commit-findings.ts';
import { frontPage } from '../../src/studies/front/front-page.ts';
import { startPagesOf, withFrontPage } from '../../src/studies/front/start-pages.ts';
import {
  alertFinding,
  duelFinding,
  electionFinding,
  orchestratorFinding,
  orderFinding,
  retryFinding,
  stormFinding,
} from '../../src/studies/front/study-findings.ts';
import { distanceFinding, outageFinding } from '../../src/studies/front/time-findings.ts';
import { trustSentences } from '../../src/studies/front/trust.ts';
import { incidentNames } from '../../src/studies/incidents/incident-figures.ts';
import type { IncidentRow } from '../../src/studies/incidents/incident-page.ts';
import { type Comparison, type ComparisonData, compare } from '../../src/studies/index.ts';
import { drawingsSeen, hasBrowser } from './browser.ts';

let comparison: Comparison;
let data: ComparisonData;
const early: string[] = [];

/** Studies that were not run, as small data of the same shape. */
const about = (mean: number, half: number): Estimate => ({
  ...{ n: 20, mean, low: mean - half, high: mean + half },
  ...{ min: mean - 2 * half, max: mean + 2 * half },
});

function orders(lockedMs: Estimate, dirtyReads: Estimate): ComparisonData['orders'] {
  const row = (coordination: 'saga' | '2pc', difference: [Estimate, Estimate]) => {
    const none = about(0, 0);
    const quantile = { value: 80, low: 70, high: 90 };
    const rest = { failed: none, inDoubtMs: none, needPerson: none };
    return {
      ...{ coordination, crashes: [], violated: 0 },
      latencyMs: { p50: quantile, p95: quantile, p99: quantile },
      perOrder: { ...rest, lockedMs: about(100, 5), dirtyReads: about(0.01, 0.001) },
      difference: { ...rest, lockedMs: difference[0], dirtyReads: difference[1] },
    };
  };
  return {
    ...{ runs: 20, quietOrders: 1600, assumptions: {} as never },
    rows: [row('saga', [about(0, 0), about(0, 0)]), row('2pc', [lockedMs, dirtyReads])],
  };
}

const incident = (scenario: string, gain: Estimate): IncidentRow =>
  ({ scenario, policy: 'retry,timeout', gain, violated: 0, file: 'run.json' }) as IncidentRow;

/** Times of two-phase commit and of Raft, over a distance and after a crash. */
function latency(commit: Estimate, raft: Estimate) {
  const both = [
    ['Two-phase commit', commit],
    ['Raft', raft],
  ] as const;
  return {
    ...{ delays: [], losses: [], throughput: [] },
    places: (['one data centre', 'two continents'] as const).flatMap((place) =>
      both.map(([protocol, foundMs]) => ({
        ...{ protocol, place, nodes: 5, regions: [], expectedMs: foundMs.mean, foundMs },
      })),
    ),
    outages: (['crash', 'partition'] as const).flatMap((outage) =>
      both.map(([protocol, returnsMs]) => ({
        ...{ protocol, outage, returnsMs },
        answered: [{ fromMs: 0, share: about(0.5, 0.1) }],
      })),
    ),
  };
}

function elections(narrow: [number, number, number], wide: [number, number, number]) {
  const one = (id: string, [lowMs, foundMs, highMs]: readonly [number, number, number]) => ({
    ...{ id, says: `timeouts ${id}`, runs: 300, minMs: 0, maxMs: 0, curveMs: [] },
    rows: [
      {
        name: 'p50',
        publishedMs: 0,
        toleranceMs: 0,
        isWithin: true,
        ...{ lowMs, foundMs, highMs },
      },
    ],
  });
  const figure16 = [one('150-155', narrow), one('150-200', wide)];
  return { figure16, splits: [], wideArea: [], commits: [] } as unknown as NonNullable<
    ComparisonData['elections']
  >;
}

function orchestrators(central: Estimate, raft: Estimate, twoLogs = 0) {
  const row = (way: 'central' | 'raft' | '3pc', silenceMs: Estimate) => ({
    ...{ way, messagesPerOrder: about(9, 1), forcedWritesPerOrder: about(7, 1), states: 11 },
    happenings: (['crash', 'cut'] as const).map((happening) => ({
      ...{ happening, silenceMs, stopped: 0, property: null, answers: [1, 0, 1] },
      violated: happening === 'cut' && way === '3pc' ? twoLogs : 0,
    })),
  });
  const rows = [row('central', central), row('raft', raft), row('3pc', raft)];
  return { runs: 20, rows, hours: 1, networks: [] };
}

/** When the alert on failures comes, and in how many of 20 runs the one on dead nodes. */
function alerts(whole: Estimate, pieces: Estimate, deadIn: readonly [number, number]) {
  const row = (incident: string, afterMs: Estimate, fired: number) => ({
    incident,
    alerts: [
      { alert: 'RequestsFail', forMs: 120_000, fired: 20, afterMs },
      { alert: 'InstanceDown', forMs: 60_000, fired, afterMs: fired === 0 ? null : afterMs },
    ],
  });
  return {
    runs: 20,
    incidents: [
      row('dependency-down', whole, deadIn[0]),
      row('dependency-flapping', pieces, deadIn[1]),
    ],
  };
}

function duels(atOnce: [number, number], random: [number, number]) {
  const one = (backOff: string, [low, high]: readonly [number, number]) => ({
    ...{ proposers: 2, backOff, runs: 60 },
    undecided: [{ afterMs: 800, found: { count: 30, of: 60, share: 0.5, low, high } }],
  });
  return {
    ...{ script: [], costs: [] },
    duels: [one('none', atOnce), one('random', random)],
  } as unknown as NonNullable<ComparisonData['duels']>;
}

beforeAll(async () => {
  comparison = await compare({
    ...{ quick: true, frontPage: true },
    early: async (pages) => void early.push(...pages.map(({ file }) => file)),
  });
  data = comparison.data;
}, 180_000);

describe('the pages of npm start', () => {
  it('begin with the front page, to which all others lead back', () => {
    expect(comparison.pages.map(({ file }) => file)).toEqual(startPagesOf(true));
    const [, ...others] = comparison.pages;
    for (const { html } of others) expect(html).toContain('<a href="index.html">All findings</a>');
  });

  it('links only to pages that were written', async () => {
    const files = ['orders.html'];
    const html = await frontPage({ data, files, isEarly: false });
    const links = [...html.matchAll(/href="([^"#]+\.html)"/g)].map(([, file]) => file);
    expect(new Set(links)).toEqual(new Set(files));
    expect(html).toContain('npx counterpoint compare incidents');
  });

  it('are made with all studies, of which the first page does not wait', async () => {
    const studies = {
      ...{ orders: 'orders', incidents: 'incidents', latency: 'latency' },
      ...{ raft: 'elections', paxos: 'duels' },
      ...{ orchestrators: 'orchestrators', alerts: 'alerts' },
    };
    const harmful = (one: string) => incident(one, about(-0.5, 0.1));
    const found = {
      orders: orders(about(90, 9), about(0, 1)),
      incidents: incidentNames.map(harmful),
      latency: latency(about(1008, 1), about(303, 1)),
      elections: elections([250, 270, 290], [145, 150, 155]),
      duels: duels([0.3, 0.5], [0, 0.06]),
      orchestrators: orchestrators(about(520, 2), about(290, 5)),
      alerts: alerts(about(190_000, 1000), about(270_000, 1000), [20, 0]),
    };
    const cell = { figure: 'a study', what: 'x', claim: '1', source: '', found: '2' };
    const seen: string[][] = [];
    const whole = await withFrontPage(
      { early: async (pages) => void seen.push(pages.map(({ file }) => file)) },
      async ({ systems, incidents }, hooks) => {
        if (systems === undefined) {
          const [, ...pages] = comparison.pages;
          await hooks?.measured?.({ ...comparison, pages: pages.slice(0, 1) });
          return { ...comparison, pages };
        }
        const key = studies[systems[0] as keyof typeof studies] as keyof typeof found;
        const pages = [{ file: `${key}.html`, html: '<body><main></main></body>' }];
        // Each incident is a piece of its own.
        const measured = incidents?.map(harmful) ?? found[key];
        const own = { ...data, [key]: measured } as ComparisonData;
        return {
          pages,
          files: [],
          explored: [],
          data: own,
          cells: [{ ...cell, isEqual: false }],
          isEqual: false,
        };
      },
    );
    expect(seen).toEqual([['index.html', 'two-phase-commit.html']]);
    expect(whole.pages.map(({ file }) => file)).toEqual(startPagesOf(false));
    expect(whole.data).toMatchObject(found);
    expect(whole.isEqual).toBe(false);
    const html = whole.pages[0]?.html ?? '';
    for (const file of startPagesOf(false).slice(1)) expect(html).toContain(`href="${file}"`);
    expect(html).toContain('a study, x: expected 1, found 2');
    expect(html).toContain('Retries lost requests');
  });

  it('refuses a front page about some systems', async () => {
    await expect(compare({ frontPage: true, systems: ['raft'] })).rejects.toThrow('leave out');
  });

  it('gives the same bytes for the same data', async () => {
    const [front] = comparison.pages;
    const files = comparison.pages.slice(1).map(({ file }) => file);
    expect(await frontPage({ data, files, isEarly: false })).toBe(front?.html);
  });

  it.runIf(hasBrowser)(
    'can be read in light and dark, on a phone too, without a request',
    async () => {
      const whole: ComparisonData = {
        ...data,
        orders: orders(about(90, 9), about(-0.01, 0.001)) as NonNullable<ComparisonData['orders']>,
        incidents: [incident('quiet', about(0.03, 0.01)), incident('overload', about(-0.5, 0.1))],
        latency: latency(about(1008, 1), about(303, 1)),
        orchestrators: orchestrators(about(520, 2), about(290, 5)) as never,
        alerts: alerts(about(190_000, 1000), about(270_000, 1000), [20, 0]),
      };
      const html = await frontPage({ data: whole, files: startPagesOf(false), isEarly: false });
      const drawings = await drawingsSeen(html, [
        ['light', 1280],
        ['dark', 1280],
        ['light', 400],
        ['dark', 400],
      ]);
      expect(drawings).toEqual([8, 8, 8, 8]);
    },
  );
});

describe('every figure', () => {
  it('has its runs, its command, its data, and a name for those who do not see it', () => {
    const figures = (comparison.pages[0]?.html ?? '').split(/<figure[^>]*>/).slice(1);
    expect(figures.length).toBeGreaterThanOrEqual(2);
    for (const figure of figures) {
      const [shown = ''] = figure.split('</figure>');
      expect(shown).toMatch(/n = \d+ runs/);
      expect(shown).toContain('npx counterpoint ');
      expect(shown).toContain('href="data:');
      expect(shown).toContain('aria-label="');
    }
  });
});

describe('a sentence follows its data', () => {
  it('on crashes', () => {
    expect(crashFinding(data)?.says).toContain('After 6 of these crashes');
    const doubt = (data.doubt ?? []).map((row) => ({ ...row, blocked: false }));
    expect(crashFinding({ ...data, doubt })?.title).toBe(
      'No crash of the shop’s server kept the others waiting',
    );
    expect(crashFinding({ ...data, doubt: [] })).toBeUndefined();
  });

  it('on protocols', () => {
    expect(protocolFinding(data)?.says).toBe(
      'Two-phase commit waited for the server that had died. Three-phase commit let one service keep the order while another cancelled it. Paxos Commit did neither. But Paxos Commit waited while the network was split.',
    );
    const matrix = data.matrix.map((cell) => ({ ...cell, found: { ok: 20 } }));
    const calm = protocolFinding({ ...data, matrix });
    expect(calm?.title).toBe('Some protocols wait, others do not');
    expect(calm?.says).toMatch(/^No protocol let one service keep/);
    // One bad run among many counts.
    const [first, ...others] = matrix.filter(({ fault }) => fault === 'falseSuspicion');
    const one = { ...first, found: { ok: 19, violates: 1 } } as (typeof matrix)[number];
    const rest = matrix.filter(({ fault }) => fault !== 'falseSuspicion');
    expect(protocolFinding({ ...data, matrix: [one, ...others, ...rest] })?.says).toMatch(
      /^Two-phase commit let one service keep/,
    );
    expect(protocolFinding({ ...data, matrix: [] })).toBeUndefined();
  });

  it('on locks', () => {
    const told = (lockedMs: Estimate, reads: Estimate) =>
      orderFinding({ ...data, orders: orders(lockedMs, reads) as never });
    const longer = told(about(90, 9), about(-0.01, 0.001));
    expect(longer?.title).toBe('Two-phase commit locks your data longer than a saga');
    expect(longer?.says).toContain('acted on a step that was undone later');
    expect(told(about(-90, 9), about(0, 1))?.title).toContain('for less time than a saga');
    const unclear = told(about(5, 9), about(-0.01, 0.02));
    expect(unclear?.title).toContain('no measurable difference');
    expect(unclear?.says).not.toContain('undone later');
    expect(orderFinding(data)).toBeUndefined();
  });

  it('on retries', () => {
    const told = (...incidents: IncidentRow[]) => retryFinding({ ...data, incidents });
    const [good, bad, unclear] = [about(0.2, 0.02), about(-0.5, 0.1), about(0.1, 0.2)];
    const both = told(incident('dependency-flapping', good), incident('overload', bad));
    expect(both?.says).toBe(
      'Asking again saved 20 of 100 requests (95 %: 18 to 22) when the connection came and went. It lost 50 of 100 requests (95 %: 40 to 60) when too many requests arrived.',
    );
    const turned = told(incident('dependency-flapping', bad), incident('overload', good));
    expect(turned?.says).toMatch(
      /saved .* when too many requests arrived. It lost .* came and went/,
    );
    expect(told(incident('overload', bad))?.title).toBe('Retries lost requests');
    expect(told(incident('overload', unclear))?.title).toContain('no measurable difference');
    expect(told()).toBeUndefined();
  });

  it('on overload', () => {
    const told = (without: Estimate, withBreaker: Estimate) => {
      const row = (policy: string, good: Estimate) =>
        ({ scenario: 'retry-storm', policy, good }) as IncidentRow;
      const incidents = [row('none', without), row('breaker,timeout', withBreaker)];
      return stormFinding({ ...data, incidents });
    };
    const long = told(about(0.5, 0.05), about(0.75, 0.05));
    expect(long?.title).toContain('can outlast its cause');
    expect(long?.says).toContain('50 of 100 requests (95 %: 45 to 55) had no answer');
    expect(told(about(0.95, 0.02), about(0.95, 0.02))?.title).toContain('did not make');
    expect(stormFinding(data)).toBeUndefined();
  });

  it('on alerts', () => {
    const [early, late] = [about(186_000, 6000), about(270_000, 6000)];
    const told = (deadIn: readonly [number, number]) =>
      alertFinding({ ...data, alerts: alerts(early, late, deadIn) });
    expect(told([20, 0])?.title).toContain('misses the next one');
    expect(told([20, 0])?.says).toBe(
      'When the payment service was down, the alert on failed requests came after 3.1 minutes (95 %: 3.0 to 3.2). When its connection came and went, it came after 4.5 minutes (95 %: 4.4 to 4.6). The alert on servers that do not answer the monitor fired in 20 of 20 runs of the first outage, and in 0 of 20 of the second.',
    );
    expect(told([20, 3])?.title).toBe('Customers notice an outage minutes before the alert');
    expect(alertFinding(data)).toBeUndefined();
  });

  it('on elections', () => {
    const told = (narrow: [number, number, number], wide: [number, number, number]) =>
      electionFinding({ ...data, elections: elections(narrow, wide) });
    expect(told([250, 270, 290], [145, 150, 155])?.title).toContain('need longer');
    const turned = told([145, 150, 155], [250, 270, 290]);
    expect(turned?.title).toContain('sooner');
    expect(turned?.says).not.toContain('votes for itself');
    expect(told([140, 160, 290], [145, 150, 155])?.title).toContain('no measurable difference');
    expect(electionFinding(data)).toBeUndefined();
  });

  it('on distance and failures', () => {
    const told = (commit: Estimate, raft: Estimate) => {
      const one = { ...data, latency: latency(commit, raft) };
      return [distanceFinding(one)?.title, outageFinding(one)?.title];
    };
    const [long, short, unclear] = [about(1008, 1), about(303, 1), about(600, 900)];
    expect(told(long, short)).toEqual([
      expect.stringContaining('waiting for all costs more'),
      expect.stringContaining('the other waits for the old one'),
    ]);
    expect(told(short, long)).toEqual([
      expect.stringContaining('waiting for all costs less'),
      expect.stringContaining('two-phase commit answers sooner'),
    ]);
    expect(told(long, unclear)).toEqual([
      expect.stringContaining('no measurable difference'),
      expect.stringContaining('at about the same time'),
    ]);
    expect(distanceFinding(data)).toBeUndefined();
    expect(outageFinding(data)).toBeUndefined();
  });

  it('on orchestrators', () => {
    const told = (...given: Parameters<typeof orchestrators>) =>
      orchestratorFinding({ ...data, orchestrators: orchestrators(...given) });
    const [long, short] = [about(520, 10), about(210, 20)];
    const sooner = told(long, short, 3);
    expect(sooner?.title).toContain('before one has restarted');
    expect(sooner?.says).toContain('beside the others in 3 of 20 runs');
    const turned = told(short, long);
    expect(turned?.title).toContain('silent for longer than one');
    expect(turned?.says).not.toContain('cut off');
    expect(told(about(300, 99), short)?.title).toContain('no measurable difference');
    expect(orchestratorFinding(data)).toBeUndefined();
  });

  it('on proposers', () => {
    const told = (atOnce: [number, number], random: [number, number]) =>
      duelFinding({ ...data, duels: duels(atOnce, random) });
    expect(told([0.3, 0.5], [0, 0.06])?.title).toContain('a random pause helps');
    expect(told([0, 0.06], [0.3, 0.5])?.title).toContain('sooner without');
    expect(told([0.3, 0.5], [0.2, 0.4])?.title).toContain('no measurable difference');
    expect(duelFinding(data)).toBeUndefined();
  });

  it('on trust', () => {
    const last = (changed: ComparisonData) => trustSentences(changed).at(-1);
    expect(last(data)).toMatchObject({ isBad: false });
    const [first, ...others] = data.cells;
    const cells = [{ ...first, isEqual: false } as (typeof others)[number], ...others];
    expect(last({ ...data, cells })).toMatchObject({
      isBad: true,
      says: expect.stringMatching(/^1 of 182 numbers/),
    });
  });
});
