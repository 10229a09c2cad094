/**
 * `npm run bench -- mutants`: how many mutants `fuzz` and `check` kill with default settings, and in how many CPU
 * seconds. docs/planted-bugs.md describes the method and the options.
 */
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import seedrandom from 'seedrandom';
import { Tinypool } from 'tinypool';
import type { StrategyName } from '../../../src/fuzzing/strategy.ts';
import { shuffled } from '../../../src/model/data/random-choice.ts';
import { builtInSystems } from '../../../src/patterns/registry.ts';
import { generateMutants } from './generate.ts';
import { harmlessMutants, unreachedMutants } from './harmless.ts';
import { cpuSeconds, type Outcome, type Trial } from './worker.ts';
import { zoo } from './zoo.ts';

type Row = Trial & Outcome & { readonly seconds: number };

const frozenFile = new URL('frozen.txt', import.meta.url);
const linesOf = (file: string | URL) => readFileSync(file, 'utf8').split('\n').filter(Boolean);

const stringOption = { type: 'string' } as const;
const flags = {
  set: { ...stringOption, default: 'mutants' },
  match: { ...stringOption, default: '' },
  sample: stringOption,
  from: { ...stringOption, default: '0' },
  tools: { ...stringOption, default: 'fuzz,check' },
  seeds: { ...stringOption, default: '1,2,3' },
  budget: { ...stringOption, default: '60' },
  strategies: stringOption,
  lemmas: { ...stringOption, default: 'on' },
  results: { ...stringOption, default: 'mutants.jsonl' },
  report: { type: 'boolean' },
  freeze: { type: 'boolean' },
} as const;

export async function mutants(args: readonly string[]): Promise<void> {
  const { values } = parseArgs({ args: [...args], options: flags });
  if (values.freeze) return writeFileSync(frozenFile, `${generateMutants().join('\n')}\n`);
  const harmless = harmlessMutants();
  const sample = selectMutants(values.set, values.match)
    .slice(Number(values.from))
    .slice(0, Number(values.sample ?? Infinity));
  const unreached = unreachedMutants();
  const ids = sample.filter(
    (id) => (harmless.has(id) || unreached.has(id)) === (values.set === 'harmless'),
  );
  if (values.lemmas !== 'on' && values.lemmas !== 'off')
    throw new Error(`--lemmas is "${values.lemmas}"; expected on or off`);
  const budgetSeconds = Number(values.budget);
  const strategies = values.strategies?.split(',') as StrategyName[] | undefined;
  const seeds = values.seeds.split(',').map(Number);
  const trials = new Trials(values.results, values.report !== true);
  const rows = new Map<string, Row[]>();
  for (const id of ids)
    for (const tool of values.tools.split(',') as Trial['tool'][]) {
      const trialRows: Row[] = [];
      // `check` takes no seed. A correct system must pass with every seed; a mutant counts as killed if a majority of
      // seeds kill it.
      for (const seed of tool === 'check' ? [1] : seeds) {
        const kills = trialRows.filter(isKill).length;
        if (
          values.set !== 'correct' &&
          2 * Math.max(kills, trialRows.length - kills) > seeds.length
        )
          break;
        const row = await trials.run({
          id,
          tool,
          seed,
          budgetSeconds,
          ...(strategies && { strategies }),
          ...(values.lemmas === 'off' && tool === 'fuzz' && { withoutLemmas: true }),
        });
        if (row !== undefined) trialRows.push(row);
      }
      if (trialRows.length > 0) rows.set(`${tool} ${id}`, trialRows);
    }
  await trials.close();
  const countIn = (list: ReadonlyMap<string, string>) => sample.filter((id) => list.has(id)).length;
  console.log(
    `\n${sample.length} selected: ${countIn(harmless)} harmless, ${countIn(unreached)} not tested because their system never reaches them; lemmas ${values.lemmas}; ${budgetSeconds} CPU s each`,
  );
  report(ids, rows, values.set === 'correct');
}

/**
 * The IDs in a fixed shuffled order, so that every prefix is a random sample. The `isolation` variants,
 * `incidents/acting` and `paxos/set/progress` are not counted as correct systems, since they exist to show a violation.
 */
function selectMutants(set: string, match: string): readonly string[] {
  const frozen = linesOf(frozenFile);
  const correct = builtInSystems()
    .filter(({ kind, name }) => kind === 'system' && !/\/(isolation|acting|progress)$/.test(name))
    .map(({ name }) => name);
  const ids = {
    mutants: frozen,
    harmless: frozen,
    zoo: [...zoo.keys()],
    correct,
  }[set];
  if (ids === undefined)
    throw new Error(`unknown set "${set}"; expected one of mutants, harmless, zoo, correct`);
  return shuffled(ids, seedrandom.alea('mutants')).filter((id) => new RegExp(match).test(id));
}

const isKill = ({ result }: Row): boolean => result === 'killed';

/** Runs trials in a thread, and appends each result to a file, from which an interrupted benchmark resumes. */
class Trials {
  readonly #file: string;
  readonly #recorded: Row[];
  readonly #mayRun: boolean;
  #pool: Tinypool | undefined;

  constructor(file: string, mayRun: boolean) {
    this.#file = file;
    this.#mayRun = mayRun;
    this.#recorded = existsSync(file) ? linesOf(file).map((line) => JSON.parse(line) as Row) : [];
  }

  async run(trial: Trial): Promise<Row | undefined> {
    const keyOf = ({ id, tool, seed, strategies, withoutLemmas }: Trial) =>
      [id, tool, seed, strategies, withoutLemmas].join();
    const recorded = this.#recorded.findLast((row) => keyOf(row) === keyOf(trial));
    const isFinal = recorded?.result !== 'timeout' || recorded.budgetSeconds >= trial.budgetSeconds;
    const row = (recorded && isFinal) || !this.#mayRun ? recorded : await this.#measure(trial);
    return row && isKill(row) && row.seconds > trial.budgetSeconds
      ? { ...row, result: 'timeout' }
      : row;
  }

  async #measure(trial: Trial): Promise<Row> {
    const pool = await this.#warmPool();
    const startSeconds = cpuSeconds();
    let watchdog: NodeJS.Timeout | undefined;
    // One run of a mutant can take minutes, for example in a message storm.
    const overrun = new Promise<undefined>((resolve) => {
      watchdog = setInterval(
        () => cpuSeconds() - startSeconds > trial.budgetSeconds + 2 && resolve(undefined),
        500,
      );
    });
    const running = (pool.run(trial) as Promise<Outcome>).catch(
      (error): Outcome => ({ result: 'survived', detail: `failed: ${error}` }),
    );
    const outcome = await Promise.race([running, overrun]);
    const seconds = Math.round((cpuSeconds() - startSeconds) * 100) / 100;
    clearInterval(watchdog);
    if (outcome === undefined) await this.close();
    const row: Row = {
      ...trial,
      ...(outcome ?? { result: 'timeout', detail: 'terminated' }),
      seconds,
    };
    appendFileSync(this.#file, `${JSON.stringify(row)}\n`);
    console.log(
      `${row.id}: ${row.tool}, seed ${row.seed}: ${row.result}, ${seconds} s (${row.detail})`,
    );
    return row;
  }

  /** Starts the worker and loads the sources in advance, so that loading is not charged to the first mutant. */
  async #warmPool(): Promise<Tinypool> {
    if (this.#pool !== undefined) return this.#pool;
    const [tsx, entry] = [
      import.meta.resolve('tsx/esm/api'),
      new URL('worker.ts', import.meta.url).href,
    ];
    const code = `import { register } from "${tsx}"; register(); export default await import("${entry}");`;
    const filename = `data:text/javascript,${encodeURIComponent(code)}`;
    this.#pool = new Tinypool({ filename, name: 'runTrial', minThreads: 1, maxThreads: 1 });
    await this.#pool.run({ id: '' });
    return this.#pool;
  }

  async close(): Promise<void> {
    await this.#pool?.destroy();
    this.#pool = undefined;
  }
}

function report(
  ids: readonly string[],
  rows: ReadonlyMap<string, readonly Row[]>,
  isCorrectSet: boolean,
): void {
  const allRows = [...rows.values()].flat();
  if (isCorrectSet)
    return console.log(
      `false alarms: ${allRows.filter(isKill).length} in ${allRows.length} trials, of which ${allRows.filter(({ result }) => result === 'timeout').length} ran out of time`,
    );
  const stale = new Set(allRows.filter(({ result }) => result === 'stale').map(({ id }) => id));
  for (const id of stale) console.log(`stale, the system no longer has this rule: ${id}`);
  const isKilled = (tool: string, id: string): boolean => {
    const trialRows = rows.get(`${tool} ${id}`) ?? [];
    return 2 * trialRows.filter(isKill).length > trialRows.length;
  };
  for (const tools of [['fuzz'], ['check'], ['fuzz', 'check']]) {
    const tried = ids.filter(
      (id) => !stale.has(id) && tools.every((tool) => rows.has(`${tool} ${id}`)),
    );
    if (tried.length === 0) continue;
    const missed = tried.filter((id) => !tools.some((tool) => isKilled(tool, id)));
    const kills = allRows.filter((row) => isKill(row) && tools.includes(row.tool));
    const seconds = kills.map((row) => row.seconds).sort((a, b) => a - b);
    const quantile = (share: number) => seconds[Math.ceil(share * seconds.length) - 1] ?? 'no data';
    const killed = tried.length - missed.length;
    console.log(
      `${tools.join(' or ')}: ${killed} of ${tried.length} killed (${((100 * killed) / tried.length).toFixed(1)} %); CPU s to a kill: median ${quantile(0.5)}, 95th percentile ${quantile(0.95)}`,
    );
    for (const id of missed.sort()) console.log(`  missed: ${id}`);
  }
}
