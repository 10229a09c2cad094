/** The figures of alerts as tables and sentences, the same for the terminal and the page. */
import { listed } from '../../model/data/listed.ts';
import type { Reason } from '../../monitoring/explain/reasons.ts';
import type { MappedMetric } from '../../monitoring/mapping/map-metrics.ts';
import { describeDuration } from '../../monitoring/promql/duration.ts';
import { describeLabels, metricName } from '../../monitoring/series.ts';
import type { AlertFigure, AlertFigures } from './alert-figures.ts';

export interface Table {
  readonly head: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

/** Seconds with one decimal below a minute. */
export function time(ms: number): string {
  const rounded = Math.abs(ms) < 59_950 ? Math.round(ms / 100) / 10 : Math.round(ms / 1000);
  const text =
    Math.abs(rounded) < 60 ? `${Math.abs(rounded)}s` : describeDuration(Math.abs(rounded) * 1000);
  return rounded < 0 ? `-${text}` : text;
}

/** `2m45s`, or `2m30s to 3m15s`; empty without values. */
function range(values: readonly number[], show: (value: number) => string = time): string {
  if (values.length === 0) return '';
  const [least, most] = [show(Math.min(...values)), show(Math.max(...values))];
  return least === most ? least : `${least} to ${most}`;
}

/** The name of each alert; rules with the same name are told apart by a label, or else by their position. */
export function titlesOf(alerts: readonly AlertFigure[]): readonly string[] {
  return alerts.map((one) => {
    const same = alerts.filter(({ name, rule }) => name === one.name && rule?.text !== undefined);
    const rules = [...new Map(same.map(({ rule }) => [identity(rule), rule])).values()];
    if (rules.length <= 1) return one.name;
    const label = ['severity', ...Object.keys(one.rule?.labels ?? {})].find(
      (name) => new Set(rules.map((rule) => rule?.labels[name] ?? '')).size === rules.length,
    );
    const value = label === undefined ? undefined : one.rule?.labels[label];
    return `${one.name} (${value ?? rules.findIndex((rule) => identity(rule) === identity(one.rule)) + 1})`;
  });
}

/** The same for the copies of a rule with other values of `for`. */
const identity = (rule: AlertFigure['rule']): unknown => rule?.labels;

/** Alerts that are not simulated have no row. */
export function alertTable({ alerts }: AlertFigures): Table {
  const titles = titlesOf(alerts);
  return {
    head: ['alert', 'for', 'fires in', 'after the start', 'stays after the end', 'false alarms'],
    rows: alerts.flatMap((one, index) => {
      if (one.status === 'not-simulated') return [];
      const stay = [range(one.stayMs), one.stillFiring === 0 ? '' : 'still fires at the end'];
      return [
        [
          titles[index] as string,
          one.rule === undefined ? '' : describeDuration(one.rule.forMs),
          one.status === 'error' ? 'error' : `${one.delaysMs.length} of ${one.runs}`,
          range(one.delaysMs),
          stay.filter((text) => text !== '').join(', or '),
          one.falseAlarms === 0 ? 'none' : String(one.falseAlarms),
        ],
      ];
    }),
  };
}

export interface Section {
  readonly title: string;
  readonly items: readonly string[];
}

/** Why alerts did not fire, and what else a row of the table does not show. Alerts with the same text share an item. */
export function explanations(figures: AlertFigures): readonly Section[] {
  const { alerts, mistakes, startMs, endMs } = figures;
  const titles = titlesOf(alerts);
  const section = (title: string, textOf: (one: AlertFigure) => string | false): Section => {
    const byText = new Map<string, Set<string>>();
    for (const [index, one] of alerts.entries()) {
      const text = textOf(one);
      if (text) byText.set(text, (byText.get(text) ?? new Set()).add(titles[index] as string));
    }
    return {
      title,
      items: [...byText].map(([text, names]) => `${[...names].join(', ')}: ${text}.`),
    };
  };
  const why = ({ reasons }: AlertFigure): string =>
    [
      ...reasons.map(({ text }) => text),
      ...new Set(reasons.flatMap((one) => hintFor(one, figures))),
    ].join('; ');
  const withStatus = (status: AlertFigure['status']) => (one: AlertFigure) =>
    one.status === status && why(one);
  const errors = section('Evaluation errors', withStatus('error'));
  const explained = alerts.flatMap(({ reasons }) =>
    reasons.flatMap((one) => (one.kind === 'error' ? one.rule : [])),
  );
  const others = mistakes
    .filter(({ name }) => !explained.includes(name))
    .map((one) => `${one.name} cannot be evaluated: ${one.why}.`);
  return [
    section(
      'Fired',
      (one) => one.status === 'fired' && notesOn(one, why(one), endMs - startMs).join('; '),
    ),
    section('Did not fire', withStatus('did-not-fire')),
    section('Fired without the incident', withStatus('fires-when-healthy')),
    { title: errors.title, items: [...errors.items, ...others] },
    section('Not simulated, so nothing is known', withStatus('not-simulated')),
  ].filter(({ items }) => items.length > 0);
}

function notesOn(
  { firings, flaps, delaysMs, runs }: AlertFigure,
  why: string,
  lengthMs: number,
): readonly string[] {
  const fired = firings.filter((count) => count > 0);
  const notes = [
    Math.max(...fired) > 1 &&
      (Math.max(...flaps) > 0
        ? `it flaps: it fired ${range(fired, String)} times in a run, ${range(flaps, String)} of them again after resolving`
        : `${range(fired, String)} alerts with different labels`),
    Math.min(...delaysMs) >= lengthMs && 'only after the end of the incident',
    why !== '' && `${delaysMs.length < runs ? 'in a run in which it did not,' : 'but'} ${why}`,
  ];
  return notes.filter((note) => note !== false);
}

/** The option of a built-in incident that would reach the rule. */
function hintFor(
  reason: Reason,
  { analysis, mapping, startMs, endMs }: AlertFigures,
): readonly string[] {
  const { isOwnSystem, setup } = analysis.incident;
  if (isOwnSystem) return [];
  if (reason.kind === 'pending' && reason.pendingMs >= (endMs - startMs) / 3) {
    const minutes = Math.ceil((endMs - startMs + reason.forMs - reason.pendingMs) / 60_000) + 2;
    return [`try --minutes ${minutes}`];
  }
  if (reason.kind === 'not-absent' && setup !== undefined) return ['try --incident service-down'];
  if (reason.kind !== 'threshold' || setup === undefined) return [];
  const roles = reason.metrics.map((metric) => mapping.find(({ name }) => name === metric)?.role);
  const isFalling = !reason.operator.startsWith('>');
  if (roles.includes('up'))
    return ['the service itself stays up in this incident: try --incident service-down'];
  const isLatency = reason.metrics.some(
    (metric, index) => /_(bucket|sum|max)$/.test(metric) || roles[index] === 'quantile',
  );
  const { timeoutMs, policy } = { ...setup.scenario.parameters, ...setup.parameters };
  if (isLatency)
    return String(policy).includes('timeout') && Number(timeoutMs) < 5000
      ? [`calls time out after ${time(Number(timeoutMs))}: try --set timeoutMs=10000`]
      : [];
  const isCount = /rate|increase/.test(reason.expression) && !reason.expression.includes(' / ');
  return isCount && !isFalling && reason.peak > 0 && !reason.expression.includes(':')
    ? ['try a higher --load']
    : [];
}

/** For each receiver: when the first page for the incident comes, and how many notifications with firing alerts. */
export function notificationRows({ results }: AlertFigures) {
  const all = results.flatMap((run) => [...run.notifications, ...run.healthyNotifications]);
  return [...new Set(all.map(({ receiver }) => receiver))].map((receiver) => {
    const runs = results.map(({ startMs, caused, notifications, healthyNotifications }) => {
      const own = notifications.filter((one) => one.receiver === receiver && one.atMs >= startMs);
      const first = own.find(({ firing }) => caused.some((one) => firing.includes(one)));
      return {
        delayMs: first === undefined ? [] : [first.atMs - startMs],
        pages: own.filter(({ firing }) => firing.length > 0).length,
        resolved: own.filter(({ firing }) => firing.length === 0).length,
        whenHealthy: healthyNotifications.filter(
          (one) => one.receiver === receiver && one.firing.length > 0,
        ).length,
      };
    });
    return {
      receiver,
      delaysMs: runs.flatMap(({ delayMs }) => delayMs),
      pages: runs.map(({ pages }) => pages),
      resolved: runs.map(({ resolved }) => resolved),
      pagesWhenHealthy: runs.reduce((sum, { whenHealthy }) => sum + whenHealthy, 0),
      timeIntervals: [
        ...new Set(all.flatMap((one) => (one.receiver === receiver ? one.timeIntervals : []))),
      ],
    };
  });
}

/** Without rows if several values of `for` are compared. */
export function notificationTable(figures: AlertFigures): Table & { readonly note: string } {
  const { analysis, results } = figures;
  const head = ['receiver', 'paged in', 'first page after', 'pages in a run', 'pages when healthy'];
  if ((analysis.forMs?.length ?? 0) > 1) return { head, rows: [], note: '' };
  const rows = notificationRows(figures);
  const intervals = [...new Set(rows.flatMap(({ timeIntervals }) => timeIntervals))];
  const notes = [
    rows.length === 0 && 'Nobody is notified.',
    rows.length > 0 &&
      analysis.alertmanager === undefined &&
      'Pages: grouped by alert name, with group_wait 30s, group_interval 5m and repeat_interval 4h; --alertmanager FILE applies your routes.',
    intervals.length > 0 &&
      `The time intervals ${listed(intervals)} are not applied: their routes count as active.`,
  ];
  return {
    head,
    rows: rows.map(({ receiver, delaysMs, pages, pagesWhenHealthy }) => [
      receiver,
      `${delaysMs.length} of ${results.length}`,
      range(delaysMs),
      range(pages, String),
      pagesWhenHealthy === 0 ? 'none' : String(pagesWhenHealthy),
    ]),
    note: notes.filter((note) => note !== false).join(' '),
  };
}

const roleWords: Readonly<Record<MappedMetric['role'], string>> = {
  requests: 'requests',
  started: 'started requests',
  errors: 'failed requests',
  successes: 'successful requests',
  'in-flight': 'requests in flight',
  bucket: 'response times',
  sum: 'sum of response times',
  max: 'longest response time',
  quantile: 'quantiles of response times',
  up: 'reachability',
};

export function mappingSection({ mapping }: AlertFigures): Section {
  const items = mapping.map(
    ({ name, role, convention, nodes, labelSets, statuses, bounds, unitsPerSecond }) => {
      const series = labelSets.map((labels) => describeLabels({ ...labels, [metricName]: name }));
      const unit = /response time/.test(roleWords[role])
        ? ` in ${{ 1: 's', 1000: 'ms' }[unitsPerSecond] ?? 'µs'}`
        : '';
      const status = (outcome: 'ok' | 'failed'): string =>
        statuses.map((one) => `${one.label}="${one[outcome]}"`).join(', ');
      const shown =
        bounds.length > 20 ? [...bounds.slice(0, 2), '...', ...bounds.slice(-2)] : bounds;
      const parts = [
        `${roleWords[role]} of ${listed(nodes)}${unit} (${convention})`,
        statuses.length > 0 && `success is ${status('ok')}, failure is ${status('failed')}`,
        bounds.length > 0 && `${role === 'bucket' ? 'le' : 'quantile'} ${shown.join(', ')}`,
        series.length > 1 && role !== 'up' && 'each label set gets all of the traffic',
      ];
      return `${series.join(', ')}: ${parts.filter((part) => part !== false).join('; ')}.`;
    },
  );
  return { title: 'Metric mapping (change it with --map, --status and --buckets)', items };
}

export function setupWords({
  startMs,
  endMs,
  horizonMs,
  historyMs,
  analysis,
  results,
  first,
}: AlertFigures): string {
  const { scrapeMs, evaluationMs = scrapeMs, version = 2, incident } = analysis;
  const length = Number.isFinite(endMs) ? time(endMs - startMs) : 'until the end of the run';
  const runs = results.length === 1 ? 'The run' : `Each of the ${results.length} runs`;
  const requests = first.events.reduce(
    (sum, one) => sum + (one.type === 'begin' || one.type === 'unreachable' ? one.count : 0),
    0,
  );
  const history = `${describeDuration(Math.ceil(historyMs / 60_000) * 60_000)} of ${incident.steady ? 'healthy' : 'idle'} history`;
  const phase =
    results.length === 1
      ? ', just after a scrape, which is the best case'
      : ', at another phase in each run';
  return [
    `The incident begins after ${time(startMs)} and lasts ${length}.`,
    `${runs} takes ${time(horizonMs)}, with about ${requests} requests, and follows ${history}.`,
    `Prometheus ${version} scrapes every ${describeDuration(scrapeMs)} and evaluates every ${describeDuration(evaluationMs)}${phase}.`,
  ].join(' ');
}

export const falseAlarmWords = ({ results, horizonMs }: AlertFigures): string =>
  `False alarms: alerts that fired without the incident, in ${time(results.length * horizonMs)} altogether.`;
