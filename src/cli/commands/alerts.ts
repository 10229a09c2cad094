/** `alerts`: when the alert rules of a Prometheus would have fired during an incident. */
import { dirname, isAbsolute, join } from 'node:path';
import { UserMistake } from '../../index.ts';
import { suggestion } from '../../model/data/errors.ts';
import type { Scenario } from '../../model/situation/scenario.ts';
import {
  isUnitTests,
  legalDurationMs,
  openMetrics,
  type RuleGroup,
  readRules,
  ruleFilesOf,
  runUnitTests,
  type SeriesStore,
  seriesCsv,
  seriesJsonLines,
} from '../../monitoring/index.ts';
import { actNames } from '../../patterns/incidents/control.ts';
import { refuseOwnRoutes } from '../../patterns/incidents/monitored.ts';
import { incidentSystem } from '../../patterns/incidents/system.ts';
import {
  type Acting,
  type ActingFigures,
  actingFigures,
} from '../../studies/alerts/acting-figures.ts';
import {
  type AlertFigures,
  type AlertQuestion,
  alertFigures,
} from '../../studies/alerts/alert-figures.ts';
import { alertPage } from '../../studies/alerts/alert-page.ts';
import { incidentNames, longIncident } from '../../studies/alerts/long-incident.ts';
import { shellCommand } from '../arguments/arguments.ts';
import { machinesOf, namedSystem } from '../arguments/system-argument.ts';
import { assertWritable, readText, writeText } from '../files/files.ts';
import { expandGlob } from '../files/globs.ts';
import type { ExitCode, Io } from '../io.ts';
import { alertJson, alertText, unitTestText } from '../output/alert-output.ts';
import { jsonDocument } from '../output/json-document.ts';
import { statusLine } from '../output/progress.ts';
import { counted } from '../output/words.ts';
import { confirmAlerts } from './confirm-alerts.ts';

export interface AlertArguments {
  readonly incident?: string;
  readonly scenario?: string;
  readonly set?: Readonly<Record<string, string>>;
  readonly seed?: number | string;
  readonly runs?: number;
  readonly minutes?: number;
  readonly scrape?: string;
  readonly for?: string;
  readonly detect?: string;
  readonly act?: Readonly<Record<string, string>>;
  readonly stay?: boolean;
  readonly series?: string;
  readonly out?: string;
  readonly confirm?: string;
  readonly json?: boolean;
}

const minuteMs = 60_000;

export async function alertsCommand(
  files: readonly string[],
  given: AlertArguments,
  io: Io,
): Promise<ExitCode> {
  const texts = await Promise.all(files.map((file) => readText(file, io)));
  if (texts.some(isUnitTests)) return unitTests(files, texts, given, io);
  const rules = files.flatMap((file, index) => readRules(texts[index] as string, file));
  if (!rules.some((group) => group.rules.some(({ kind }) => kind === 'alert')))
    throw new UserMistake(`${files.join(' and ')} has no alert; a rule with \`alert:\` is one`);
  const question = await questionOf(given, io);
  const acting = actingOf(given, rules, question);
  for (const path of [given.series, given.out])
    if (path !== undefined) await assertWritable(path, io);
  const line = statusLine(io, given.json === true);
  const all = question.runs * (acting === undefined ? 1 : 2);
  const from = (before: number) => (done: number) =>
    line.show(() => `${before + done} of ${counted(all, 'run')}`);
  const command = commandOf(files, given, io);
  const isActing = acting !== undefined;
  const soFar = (partly: AlertFigures): void =>
    io.soFar?.(
      given.json === true
        ? jsonDocument(alertJson(partly, question.runs, { isActing }))
        : alertText(partly, { command, asked: question.runs, isActing }, io),
    );
  let figures: AlertFigures;
  let acted: ActingFigures | undefined;
  try {
    figures = alertFigures({ ...question, progress: from(0), soFar }, rules);
    if (acting !== undefined) soFar(figures);
    if (acting !== undefined)
      acted = actingFigures({ ...question, progress: from(question.runs) }, rules, acting, figures);
  } finally {
    line.end();
  }
  if (given.series !== undefined)
    await writeText(given.series, seriesText(given.series, figures.first.series), io);
  if (given.out !== undefined) await writeText(given.out, alertPage(figures, acted, command), io);
  const confirmation =
    given.confirm === undefined
      ? undefined
      : confirmAlerts(given.confirm, files, texts, figures, question.watch?.everyMs ?? 15_000);
  const beside = { isActing, acted, confirmation };
  const asked = question.runs;
  if (given.json === true) io.out(jsonDocument(alertJson(figures, asked, beside)));
  else io.out(alertText(figures, { command, asked, page: given.out, ...beside }, io));
  return confirmation?.isEqual === false ? 70 : 0;
}

async function questionOf(given: AlertArguments, io: Io): Promise<AlertQuestion> {
  const { seed = 1, runs = 5, set, scrape = '15s' } = given;
  const everyMs = legalDurationMs(scrape, '--scrape');
  if (everyMs < 1000) throw new UserMistake(`--scrape is ${scrape}; it must be 1s or longer`);
  const forMs = given.for?.split(',').map((text) => legalDurationMs(text.trim(), '--for'));
  const common = {
    seed,
    runs,
    ...(set !== undefined && { parameters: set }),
    ...(forMs !== undefined && { forMs }),
    ...(given.detect !== undefined && { detect: given.detect }),
    watch: { everyMs },
  };
  return { ...(await situationOf(given, io)), ...common };
}

/** What `--act` asks for: each rule is an alert of the files, and the system is the shop that can do it. */
function actingOf(
  { act, stay = false }: AlertArguments,
  rules: readonly RuleGroup[],
  { system, incident, parameters }: AlertQuestion,
): Acting | undefined {
  if (act === undefined) {
    if (stay) throw new UserMistake('--stay belongs to --act RULE=ACTION');
    return undefined;
  }
  if (system.name !== incidentSystem.name)
    throw new UserMistake(
      `--act is for the built-in incidents, whose shop knows what to do; in ${system.name}, send the notices of a monitor to a process of your own`,
    );
  const alerts = rules.flatMap((group) =>
    group.rules.flatMap(({ kind, name }) => (kind === 'alert' ? [name] : [])),
  );
  const acts = Object.entries(act).map(([alert, word]) => {
    if (!alerts.includes(alert))
      throw new UserMistake(
        `--act ${alert}=${word}: the files have no alert ${alert}${suggestion(alert, alerts)}`,
      );
    const known = actNames.find((name) => name === word);
    if (known === undefined)
      throw new UserMistake(
        `--act ${alert}=${word}: there is no action "${word}"${suggestion(word, actNames)}; it must be one of ${actNames.join(', ')}`,
      );
    return [alert, known] as const;
  });
  const { policy } = { ...incident.parameters, ...parameters } as { readonly policy?: string };
  refuseOwnRoutes(
    policy ?? 'none',
    acts.map(([, name]) => name),
  );
  return { acts: Object.fromEntries(acts), stays: stay };
}

/** The ending of the file says the format. */
function seriesText(file: string, store: SeriesStore): string {
  if (file.endsWith('.csv')) return seriesCsv(store);
  return file.endsWith('.jsonl') ? seriesJsonLines(store) : openMetrics(store);
}

/** A built-in incident, or the scenario of a system of the user's. */
async function situationOf({ incident, scenario, minutes }: AlertArguments, io: Io) {
  if (scenario !== undefined) return ownSituation(incident, scenario, minutes, io);
  const name = incident ?? 'dependency-down';
  if (!incidentNames.includes(name))
    throw new UserMistake(
      `there is no incident "${name}"${suggestion(name, incidentNames)}; for a system of your own, write --incident FILE.ts --scenario NAME`,
    );
  const lengthMs = (minutes ?? 10) * minuteMs;
  const long = { startMs: 10 * minuteMs, lengthMs, endMs: 20 * minuteMs + lengthMs, perSecond: 5 };
  const parameters = { ...longIncident(name, long).parameters, policy: 'timeout' };
  return {
    system: incidentSystem,
    incident: { ...longIncident(name, long), parameters },
    calm: { ...longIncident('quiet', long), parameters },
  };
}

async function ownSituation(
  typed: string | undefined,
  scenario: string,
  minutes: number | undefined,
  io: Io,
) {
  if (typed === undefined)
    throw new UserMistake(
      '--scenario belongs to a system; write --incident FILE.ts --scenario NAME',
    );
  if (minutes !== undefined)
    throw new UserMistake('--minutes is for the built-in incidents; a scenario has its own times');
  const system = machinesOf(await namedSystem(typed, io.cwd));
  const names = Object.keys(system.scenarios ?? {});
  const found: Scenario | undefined = system.scenarios?.[scenario];
  if (found === undefined)
    throw new UserMistake(
      `${system.name} has no scenario "${scenario}"${suggestion(scenario, names)}`,
    );
  const { faults = [], workload = [] } = found;
  if (faults.length === 0 && workload.every(({ fromMs = 0 }) => fromMs === 0))
    throw new UserMistake(`the scenario ${scenario} has no faults, so that no alert should fire`);
  const calm = workload.filter(({ fromMs = 0 }) => fromMs === 0);
  return {
    system,
    incident: found,
    calm: { ...found, faults: [], ...(found.workload !== undefined && { workload: calm }) },
  };
}

function commandOf(files: readonly string[], given: AlertArguments, io: Io): string {
  const { incident, scenario, set = {}, seed, runs, minutes, scrape } = given;
  const { for: forValues, detect, act = {}, stay } = given;
  const options = { incident, scenario, seed, runs, minutes, scrape, for: forValues, detect };
  const words = Object.entries(options).flatMap(([name, value]) =>
    value === undefined ? [] : [`--${name}`, String(value)],
  );
  const acts = Object.entries(act).map(([alert, word]) => `${alert}=${word}`);
  const acting = acts.length === 0 ? [] : ['--act', ...acts, ...(stay === true ? ['--stay'] : [])];
  const values = Object.entries(set).map(([name, value]) => `${name}=${value}`);
  const sets = values.length === 0 ? [] : ['--set', ...values];
  return `${io.calledAs} ${shellCommand(['alerts', ...files, ...words, ...acting, ...sets])}`;
}

/** Test files of `promtool test rules` are run as they are. */
async function unitTests(
  files: readonly string[],
  texts: readonly string[],
  given: AlertArguments,
  io: Io,
): Promise<ExitCode> {
  const results = [];
  for (const [index, file] of files.entries()) {
    const text = texts[index] as string;
    if (!isUnitTests(text))
      throw new UserMistake(
        `${file} has rules and other files have tests; give one kind at a time`,
      );
    const rules: RuleGroup[] = [];
    for (const named of ruleFilesOf(text, file))
      for (const path of await expandGlob(
        isAbsolute(named) ? named : join(dirname(file), named),
        io,
      ))
        rules.push(...readRules(await readText(path, io), path));
    results.push({ file, tests: runUnitTests(text, rules) });
  }
  if (given.json === true) io.out(jsonDocument({ results }));
  else io.out(unitTestText(results, io));
  return results.every(({ tests }) => tests.every(({ failures }) => failures.length === 0)) ? 0 : 1;
}
